#include "filter/learn/text/features.h"

#include <algorithm>
#include <string>

#include "filter/learn/hash.h"
#include "filter/learn/text/domains.h"
#include "filter/learn/text/foreign_verdicts.h"
#include "filter/learn/text/words.h"
#include "mail/ascii.h"
#include "mail/text/confusables.h"
#include "mail/text/text.h"

namespace filter::learn {
namespace {

constexpr std::size_t kFieldWordsMax = 60;
constexpr std::size_t kTextWordsMax = 600;
constexpr std::size_t kWordedTextBytesMax = 12u << 10;
constexpr std::size_t kHiddenWordsMax = 100;
constexpr std::size_t kLinkWordsMax = 200;
constexpr std::size_t kLinkBytesMax = 256;
constexpr std::size_t kMarksMax = 300;
constexpr std::size_t kWordBytesMax = 40;
constexpr std::size_t kTitleBytesMax = 120;        // Of each of its two fields.
constexpr std::size_t kShapedFieldBytesMax = 400;  // Of each field.
constexpr std::size_t kShapedTextBytesMax = 2000;
constexpr std::size_t kShapeBytesMax = 7;

// What a feature is hashed with, so that the same word elsewhere is another feature. Field names are hashed instead.
// Places are added to the seed, and those of lower case and shapes lie far from the rest: seeds that differ in their
// lowest bits alone make the same hash of words that differ so in their first letter.
enum Place : std::uint64_t {
  kText = 1,
  kHidden,
  kLink,
  kMark,
  kFact,
  kFieldName,
  kFieldOrder,
  kLower = 0x51afd7ed558ccd00,
  kWordShape = 0xc4ceb9fe1a85ec00,
  kChunkShape = 0x2545f4914f6cdd00,
  kDomain = 0x94d049bb13311100,
};

// Where each group begins while features are found. Each has a place more, for what is written and not kept.
constexpr std::array<std::size_t, kGroups + 1> kRooms = [] {
  std::array<std::size_t, kGroups + 1> rooms = {};
  for (std::size_t group = 0; group < kGroups; ++group) {
    rooms[group + 1] = rooms[group] + kGroupRules[group].count_max + 1;
  }
  return rooms;
}();

class Finder {
 public:
  explicit Finder(std::uint64_t seed) : seed_(seed) {}

  void TakeHeader(const MailText& text);
  void TakeBody(const MailText& text);
  FoundFeatures Finish() const;

 private:
  void TakeField(Group group, std::string_view body, std::uint64_t name);
  void TakeTitle(std::string_view title);
  void TakeText(std::string_view text);
  void TakeLowerWord(std::string_view word, std::string_view text);
  void TakeCharacterPairs(std::string_view word, std::string_view text);
  void TakeShapes(std::string_view text);
  void TakeLinks(const std::vector<Url>& urls);
  void TakeMarks(std::string_view marks);
  // Adds the word to `words_` too, and returns its hash.
  std::uint64_t AddWord(Group group, std::string_view word, std::string_view text, std::uint64_t place);
  void AddShape(Group group, std::string_view piece, std::uint64_t place);
  // 1 if it was kept, else 0.
  std::size_t Add(Group group, std::uint64_t hash);

  std::uint64_t seed_;
  SeenHashes seen_;
  std::array<std::size_t, kGroups> counts_ = {};
  std::array<std::uint32_t, kRooms.back()> hashes_;
  std::size_t word_count_ = 0;
  std::array<std::uint64_t, kRooms.back()> words_;
  std::string shape_;
};

Group GroupOfField(std::string_view name);

}  // namespace

FoundFeatures FindFeatures(const MailText& text, std::uint64_t seed) {
  Finder finder(seed);
  finder.TakeHeader(text);
  finder.TakeBody(text);
  return finder.Finish();
}

std::vector<std::uint32_t> OwnFeaturesOf(std::span<const std::uint64_t> words, std::string_view user,
                                         std::uint64_t seed) {
  const std::uint64_t of_user = HashText(user, seed) | 1;
  std::vector<std::uint32_t> own(words.size());
  std::ranges::transform(words, own.begin(), [of_user](std::uint64_t word) { return UpperHalf(Mix(word, of_user)); });
  return own;
}

void AddFacts(std::span<const std::string_view> facts, std::uint64_t seed, Features* features) {
  for (const std::string_view fact : facts) {
    const std::uint32_t hash = UpperHalf(HashText(fact, seed + kFact));
    const std::span<const std::uint32_t> known = features->Of(kFacts);
    if (known.size() == kGroupRules[kFacts].count_max || std::ranges::find(known, hash) != known.end()) continue;
    features->hashes.insert(features->hashes.begin() + features->begins[kFacts + 1], hash);
    for (std::size_t group = kFacts + 1; group <= kGroups; ++group) features->begins[group] += 1;
  }
}

namespace {

void Finder::TakeHeader(const MailText& text) {
  std::uint64_t before = 0;
  for (const mail::HeaderField& field : text.fields) {
    if (IsVerdictField(field.name)) continue;
    const std::uint64_t name = HashText<Case::kLower>(field.name, seed_);
    const Group group = GroupOfField(field.name);
    const bool is_encoded = group == kSubjectWords || field.body.contains("=?");
    const std::string decoded = is_encoded ? mail::WithoutDisguise(mail::DecodeHeaderText(field.body)) : std::string();
    const std::string_view body = group == kSubjectWords ? WithoutSpamTag(decoded) : is_encoded ? decoded : field.body;
    TakeField(group, body, name);
    if (group == kSubjectWords || mail::EqualsIgnoreCase(field.name, "from")) TakeTitle(body);
    if (group == kSubjectWords) {
      ForEachWord(body, kFieldWordsMax, [&](std::string_view word) { TakeLowerWord(word, body); });
    }
    Add(kFieldNames, HashText(field.name, seed_ + kFieldName));
    Add(kFieldNames, Mix(name ^ (before * 3), kFieldOrder * 0x9e3779b97f4a7c15u));
    before = name;
  }
  for (const std::uint32_t tie : FindDomainTies(text)) Add(kDomains, Mix(tie + 1, (seed_ + kDomain) | 1) << 16);
}

void Finder::TakeField(Group group, std::string_view body, std::uint64_t name) {
  ForEachWord(body, kFieldWordsMax, [&](std::string_view word) { AddWord(group, word, body, name); });
  FindShape(body.substr(0, kShapedFieldBytesMax), &shape_);
  ForEachChunk(shape_, [&](std::string_view chunk) { AddShape(kFieldShapes, chunk, name + kChunkShape); });
}

void Finder::TakeTitle(std::string_view title) {
  title = title.substr(0, kTitleBytesMax);
  for (std::size_t at = 0; at + 4 <= title.size(); ++at) {
    Add(kTitleBytes, HashPiece(title.substr(at, 4), title, ~seed_));
  }
}

void Finder::TakeBody(const MailText& text) {
  const std::string read = mail::WithoutDisguise(std::string_view(text.text).substr(0, kWordedTextBytesMax));
  TakeText(read);
  ForEachWord(text.hidden, kHiddenWordsMax,
              [&](std::string_view word) { AddWord(kTextWords, word, text.hidden, kHidden); });
  TakeShapes(read);
  TakeLinks(text.urls);
  TakeMarks(text.marks);
}

void Finder::TakeText(std::string_view text) {
  ForEachWord(text, kTextWordsMax, [&](std::string_view word) {
    AddWord(kTextWords, word, text, kText);
    TakeLowerWord(word, text);
  });
}

[[gnu::always_inline]] inline void Finder::TakeLowerWord(std::string_view word, std::string_view text) {
  Add(kLowerWords, HashPiece<Case::kLower>(word.substr(0, kWordBytesMax), text, seed_ + kLower));
  if (mail::IsHighByte(word.front()) || mail::IsHighByte(word.back())) TakeCharacterPairs(word, text);
}

// Chinese, Japanese and Thai have no spaces, and three bytes of UTF-8 for a character.
void Finder::TakeCharacterPairs(std::string_view word, std::string_view text) {
  const auto begins_three = [word](std::size_t at) { return (word[at] & 0xf0) == 0xe0; };
  for (std::size_t at = 0; at + 6 <= word.size(); ++at) {
    if (begins_three(at) && begins_three(at + 3)) Add(kLowerWords, HashPiece(word.substr(at, 6), text, seed_ + kLower));
  }
}

void Finder::TakeShapes(std::string_view text) {
  FindShape(text.substr(0, kShapedTextBytesMax), &shape_);
  ForEachWord(shape_, kTextWordsMax, [&](std::string_view word) { AddShape(kWordShapes, word, kWordShape); });
  ForEachChunk(shape_, [&](std::string_view chunk) { AddShape(kChunkShapes, chunk, kChunkShape); });
}

void Finder::TakeLinks(const std::vector<Url>& urls) {
  std::uint64_t before = 0;
  std::size_t words_left = kLinkWordsMax;
  for (const Url& url : urls) {
    if (words_left == 0) return;
    if (url.is_in_text) continue;
    const std::string_view link = std::string_view(url.url).substr(0, kLinkBytesMax);
    ForEachWord(link, words_left, [&](std::string_view word) {
      const std::uint64_t hash = AddWord(kLinkWords, word, link, kLink);
      if (before != 0) Add(kLinkWords, Mix(hash + 1, before | 1));
      before = hash;
      words_left -= 1;
    });
  }
}

void Finder::TakeMarks(std::string_view marks) {
  for (std::size_t count = 0; count < kMarksMax && !marks.empty(); ++count) {
    const std::size_t end = std::min(marks.find('\n'), marks.size() - 1);
    Add(kMarks, HashPiece(marks.substr(0, end + 1), marks, seed_ + kMark));
    marks.remove_prefix(end + 1);
  }
}

FoundFeatures Finder::Finish() const {
  FoundFeatures found;
  Features& all = found.all;
  for (std::size_t group = 0; group < kGroups; ++group) {
    all.begins[group + 1] = static_cast<std::uint16_t>(all.begins[group] + counts_[group]);
  }
  all.hashes.reserve(all.begins.back() + kGroupRules[kFacts].count_max);
  for (std::size_t group = 0; group < kGroups; ++group) {
    all.hashes.insert(all.hashes.end(), &hashes_[kRooms[group]], &hashes_[kRooms[group] + counts_[group]]);
  }
  found.words.assign(words_.begin(), words_.begin() + word_count_);
  return found;
}

inline std::uint64_t Finder::AddWord(Group group, std::string_view word, std::string_view text, std::uint64_t place) {
  const std::uint64_t hash = HashPiece(word.substr(0, kWordBytesMax), text, seed_ + place);
  words_[word_count_] = hash;
  word_count_ += Add(group, hash);
  return hash;
}

inline void Finder::AddShape(Group group, std::string_view piece, std::uint64_t place) {
  Add(group, HashPiece(piece.substr(0, kShapeBytesMax), shape_, seed_ + place));
}

inline std::size_t Finder::Add(Group group, std::uint64_t hash) {
  const std::uint32_t half = UpperHalf(hash);
  std::size_t& count = counts_[group];
  const std::size_t kept = seen_.Insert(half) & (count < kGroupRules[group].count_max ? 1 : 0);
  hashes_[kRooms[group] + count] = half;
  count += kept;
  return kept;
}

Group GroupOfField(std::string_view name) {
  constexpr std::array<std::string_view, 6> kOfSender = {"from",   "return-path", "reply-to",
                                                         "sender", "message-id",  "errors-to"};
  const auto is = [name](std::string_view other) { return mail::EqualsIgnoreCase(name, other); };
  if (is("received") || is("x-received")) return kRouteWords;
  if (is("subject")) return kSubjectWords;
  return std::ranges::any_of(kOfSender, is) ? kSenderWords : kFieldWords;
}

}  // namespace
}  // namespace filter::learn
