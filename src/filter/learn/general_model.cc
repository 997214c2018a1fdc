#include "filter/learn/general_model.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <span>
#include <utility>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "filter/learn/general_model_data.h"
#include "filter/learn/hash.h"
#include "filter/learn/words.h"
#include "mail/ascii.h"
#include "mail/text.h"

namespace filter::learn {
namespace {

using base::Errc;
using base::Error;

constexpr std::string_view kMagic = "PHgenml1";
constexpr std::size_t kWordsMax = 400;
constexpr std::size_t kMarksMax = 200;
constexpr std::size_t kWordBytesMin = 3;
constexpr std::size_t kWordBytesMax = 24;

constexpr std::size_t kSharesBytesMax = 2048;
constexpr std::size_t kSubjectWordsMax = 50;
constexpr std::size_t kShares = 5;
// A word gives two, and one of the subject four.
constexpr std::size_t kFeaturesMax = 2 * kWordsMax + 4 * kSubjectWordsMax + kMarksMax + 2 * kShares + 1;

// What a feature is hashed with, so that the same word elsewhere is another feature.
enum Place : std::uint64_t {
  kText = 0x51afd7ed558ccd00,
  kSubject = 0xc4ceb9fe1a85ec00,
  kMark = 0x2545f4914f6cdd00,
  kShare = 0x94d049bb13311100,
};

class Collector {
 public:
  void Add(std::uint64_t hash) {
    hashes_[count_] = UpperHalf(hash);
    count_ += seen_.Insert(UpperHalf(hash));
  }
  void AddWords(std::string_view text, Place place, std::size_t words_max);
  // How much of a text is of one sort, as capitals or digits.
  void AddShares(std::string_view text, Place place);

  std::span<const std::uint32_t> hashes() const { return std::span(hashes_).first(count_); }

 private:
  SeenHashes seen_;
  std::array<std::uint32_t, kFeaturesMax> hashes_;
  std::size_t count_ = 0;
};

// Marks that depend on what a mail program or a sender chose by himself, as sizes and colours, are left out.
bool IsGeneralMark(std::string_view mark);

}  // namespace

const GeneralModel& GeneralModel::BuiltIn() {
  static const GeneralModel model = [] {
    std::string text;
    for (const std::string_view line : kGeneralModelData) text += line;
    const auto bytes = base::DecodeBase64(text);
    CHECK(bytes.has_value());
    auto read = Read(*bytes);
    CHECK(read.has_value());
    return *std::move(read);
  }();
  return model;
}

GeneralModel::GeneralModel(std::vector<std::int8_t> weights, double step, double offset)
    : weights_(std::move(weights)), step_(step), offset_(offset) {
  CHECK(weights_.size() == std::size_t{1} << kBits);
}

double GeneralModel::Score(const GeneralFeatures& features) const {
  int sum = 0;
  for (const std::uint32_t hash : features.hashes) sum += weights_[hash >> (32 - kBits)];
  return step_ * sum / std::sqrt(static_cast<double>(features.hashes.size() + 1));
}

std::string GeneralModel::Write() const {
  std::string bytes(kMagic);
  base::Encoder out(bytes);
  out.U64(base::LoadLe<std::uint64_t>(&step_));
  out.U64(base::LoadLe<std::uint64_t>(&offset_));
  std::size_t expected = 0;
  for (std::size_t at = 0; at < weights_.size(); ++at) {
    if (weights_[at] == 0) continue;
    out.Varint(at - expected);
    out.U8(static_cast<std::uint8_t>(weights_[at]));
    expected = at + 1;
  }
  out.U32(base::Crc32c(base::AsBytes(bytes)));
  return bytes;
}

base::Result<GeneralModel> GeneralModel::Read(std::string_view bytes) {
  if (!bytes.starts_with(kMagic)) return Error(Errc::kCorrupt, "this is no general model");
  const std::size_t body = bytes.size() - sizeof(std::uint32_t);
  if (bytes.size() < kMagic.size() + 20 ||
      base::Crc32c(base::AsBytes(bytes.substr(0, body))) != base::LoadLe<std::uint32_t>(bytes.data() + body)) {
    return Error(Errc::kCorrupt, "the general model is damaged: its checksum is another");
  }
  base::Decoder in(bytes.substr(kMagic.size(), body - kMagic.size()));
  double step = 0;
  double offset = 0;
  base::StoreLe(&step, in.U64());
  base::StoreLe(&offset, in.U64());
  std::vector<std::int8_t> weights(std::size_t{1} << kBits);
  for (std::size_t at = 0; !in.AtEnd(); ++at) {
    const std::uint64_t gap = in.Varint();
    const std::uint8_t weight = in.U8();
    if (!in.ok() || at >= weights.size() || gap >= weights.size() - at) {
      return Error(Errc::kCorrupt, "the general model is damaged: it has more weights than it can");
    }
    at += gap;
    weights[at] = static_cast<std::int8_t>(weight);
  }
  if (!std::isfinite(step) || !std::isfinite(offset))
    return Error(Errc::kCorrupt, "the general model is damaged: its scale is no number");
  return GeneralModel(std::move(weights), step, offset);
}

GeneralFeatures FindGeneralFeatures(const MailText& text) {
  GeneralFeatures out;
  Collector collector;
  for (const mail::HeaderField& field : text.fields) {
    if (!mail::EqualsIgnoreCase(field.name, "subject")) continue;
    const std::string subject = mail::DecodeHeaderText(field.body);
    collector.AddWords(subject, kSubject, kSubjectWordsMax);
    collector.AddWords(subject, kText, kSubjectWordsMax);
    collector.AddShares(subject, kSubject);
    break;
  }
  collector.AddWords(text.text, kText, kWordsMax);
  collector.AddShares(text.text, kText);
  if (!text.hidden.empty()) collector.Add(HashText("hidden text", kMark));
  std::string_view marks = text.marks;
  for (std::size_t count = 0; count < kMarksMax && !marks.empty(); ++count) {
    const std::string_view mark = marks.substr(0, marks.find('\n'));
    if (IsGeneralMark(mark)) collector.Add(HashPiece(mark, marks, kMark));
    marks.remove_prefix(std::min(mark.size() + 1, marks.size()));
  }
  out.hashes.assign(collector.hashes().begin(), collector.hashes().end());
  return out;
}

namespace {

// Words of letters alone, and pairs of them. What has digits, dots or an @ at its side is a number, a name or an
// address.
void Collector::AddWords(std::string_view text, Place place, std::size_t words_max) {
  static constexpr ByteSet kLetters([](char c) { return IsLetter(c) || c == '\''; });
  static constexpr std::array<bool, 256> kJoins = [] {
    std::array<bool, 256> joins = {};
    for (const unsigned char c : std::string_view("0123456789@_/=:.")) joins[c] = true;
    return joins;
  }();
  const auto byte_at = [text](std::size_t at) -> unsigned char { return at < text.size() ? text[at] : ' '; };
  std::uint64_t before = 0;
  ForEachRun(text, kLetters, [&](std::string_view word) {
    const auto begin = static_cast<std::size_t>(word.data() - text.data());
    const std::size_t end = begin + word.size();
    if (word.size() < kWordBytesMin || word.size() > kWordBytesMax || kJoins[byte_at(begin - 1)]) return true;
    const bool ends_sentence = byte_at(end) == '.' && !mail::IsAsciiAlpha(static_cast<char>(byte_at(end + 1)));
    if (kJoins[byte_at(end)] && !ends_sentence) return true;
    const std::uint64_t hash = HashPiece<Case::kLower>(word, text, place);
    Add(hash);
    if (before != 0) Add(Mix(hash + 1, before | 1));
    before = hash;
    return --words_max > 0;
  });
}

void Collector::AddShares(std::string_view text, Place place) {
  static constexpr std::array<ByteSet, kShares> kSorts = {
      ByteSet([](char) { return false; }), ByteSet([](char c) { return c >= 'A' && c <= 'Z'; }),
      ByteSet([](char c) { return c >= '0' && c <= '9'; }),
      ByteSet([](char c) { return c == '!' || c == '$' || c == '%'; }),
      ByteSet([](char c) { return c == '>' || c == '|'; })};
  text = text.substr(0, kSharesBytesMax);
  std::array<int, kShares> counts = {};
  for (std::size_t at = 0; at < text.size(); at += ByteSet::kBlockBytes) {
    for (std::size_t sort = 0; sort < kShares; ++sort) counts[sort] += std::popcount(kSorts[sort].FindIn(text, at));
  }
  for (std::size_t sort = 0; sort < kShares; ++sort) {
    // Each set has the bytes above ASCII, and the first one nothing else.
    const auto count = static_cast<std::size_t>(counts[sort] - (sort == 0 ? 0 : counts[0]));
    // 0: none; then by powers of two, from less than 1/128 on.
    const std::uint64_t share = count == 0 ? 0 : 1 + std::bit_width(count * 128 / text.size());
    Add(Mix(place + sort * 16 + share, kShare | 1));
  }
}

bool IsGeneralMark(std::string_view mark) {
  constexpr std::array<std::string_view, 6> kGeneral = {
      "part:", "encoding:", "disposition:", "file:", "tag:", "hides:"};
  return std::ranges::any_of(kGeneral, [mark](std::string_view prefix) { return mark.starts_with(prefix); });
}

}  // namespace
}  // namespace filter::learn
