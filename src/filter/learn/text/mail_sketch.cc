#include "filter/learn/text/mail_sketch.h"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "filter/learn/hash.h"
#include "filter/learn/text/words.h"
#include "mail/ascii.h"
#include "mail/outside_mark.h"
#include "mail/text/confusables.h"
#include "mail/text/text.h"

namespace filter::learn {
namespace {

constexpr std::size_t kTermsMax = 200;
constexpr std::size_t kTermsOfShortText = 32;  // Fewer leave most buckets of a sketch empty.
constexpr std::size_t kTermsWithUrlsMax = 64;
constexpr std::size_t kTermsMin = 6;
constexpr std::size_t kSketchedBytesMax = 8u << 10;  // Of the text.
constexpr std::size_t kPieceBytesMax = 256;          // Of a header field or a URL.

// Added to the seed, so that a word is another term in each place, and none is a feature of the classifier.
enum TermPlace : std::uint64_t {
  kInText = 0x3c6ef372fe94f800,
  kInSubject = 0xa54ff53a5f1d3600,
  kInSender = 0x510e527fade68200,
  kInUrl = 0x9b05688c2b3e6c00,
};

// The hashes of the different terms of a mail.
class Terms {
 public:
  explicit Terms(std::uint64_t seed) : seed_(seed) { hashes_.reserve(kTermsMax); }

  void AddText(std::string_view text, TermPlace place);
  void AddUrl(std::string_view url);
  // Replaces each term by three that depend on it and on `salt`, which fills more buckets of the sketch.
  void Triple(std::string_view salt);

  const std::vector<std::uint32_t>& hashes() const { return hashes_; }

 private:
  bool AddCharacterRuns(std::string_view word, TermPlace place);
  void AddWord(std::string_view word, TermPlace place);
  void Add(std::uint64_t hash);

  std::uint64_t seed_;
  SeenHashes seen_;
  std::vector<std::uint32_t> hashes_;
};

std::string DecodedField(const MailText& text, std::string_view name);

}  // namespace

Sketch SketchOfMail(const MailText& text, std::uint64_t seed) {
  Terms terms(seed);
  terms.AddText(mail::WithoutDisguise(std::string_view(text.text).substr(0, kSketchedBytesMax)), kInText);
  if (terms.hashes().size() >= kTermsOfShortText) return SketchOf(terms.hashes());

  const std::string from = DecodedField(text, "From");
  const std::string_view name = mail::Trim(std::string_view(from).substr(0, from.find('<')));
  terms.AddText(mail::AfterOutsideTag(DecodedField(text, "Subject")), kInSubject);
  terms.AddText(name, kInSender);
  // A reported mail is sketched without its attachments, and must still resemble its copies.
  const std::span urls(text.urls.begin(), std::ranges::find_if_not(text.urls, &std::string::empty, &Url::attachment));
  for (const Url& url : urls) {
    if (terms.hashes().size() < kTermsWithUrlsMax) terms.AddUrl(std::string_view(url.url).substr(0, kPieceBytesMax));
  }
  const std::size_t count = terms.hashes().size();
  if (count < kTermsMin) return {};
  // Many people write the same few words ("Photo", "Sent from my phone"). Without a link, such mails are alike only
  // if their senders have the same name.
  const bool is_commonplace = urls.empty() && count < kTermsOfShortText / 2;
  const std::string_view sender = name.empty() ? std::string_view(from) : name;
  if (count < kTermsOfShortText) terms.Triple(is_commonplace ? sender : std::string_view());
  return SketchOf(terms.hashes());
}

namespace {

void Terms::AddText(std::string_view text, TermPlace place) {
  static constexpr ByteSet kVisible([](char c) { return c > ' '; });
  ForEachRun(text, kVisible, [&](std::string_view chunk) {
    if (chunk.contains("://")) return true;
    ForEachWord(chunk, kTermsMax, [&](std::string_view word) {
      if (!AddCharacterRuns(word, place)) AddWord(word, place);
    });
    return hashes_.size() < kTermsMax;
  });
}

void Terms::AddUrl(std::string_view url) {
  static constexpr ByteSet kAlphanumeric([](char c) { return IsLetter(c) || (c >= '0' && c <= '9'); });
  ForEachRun(url, kAlphanumeric, [&](std::string_view word) {
    AddWord(word, kInUrl);
    return hashes_.size() < kTermsWithUrlsMax;
  });
}

void Terms::Triple(std::string_view salt) {
  const std::uint64_t key = HashText(salt, seed_);
  std::vector<std::uint32_t> tripled;
  for (const std::uint64_t hash : hashes_) {
    for (const std::uint64_t copy : {1u, 2u, 3u}) {
      tripled.push_back(UpperHalf(Mix((hash << 2 | copy) ^ key, 0x8ebc6af09c88c6e3u)));
    }
  }
  hashes_ = std::move(tripled);
}

// Characters of Chinese, Japanese and Thai take three bytes of UTF-8. Those that start with 0xe2 are punctuation and
// symbols. False: the word has no three such characters in a row.
bool Terms::AddCharacterRuns(std::string_view word, TermPlace place) {
  constexpr std::size_t kRunBytes = 9;
  const auto starts_character = [word](std::size_t at) { return (word[at] & 0xf0) == 0xe0 && word[at] != '\xe2'; };
  bool has_run = false;
  for (std::size_t at = 0; at + kRunBytes <= word.size() && hashes_.size() < kTermsMax; ++at) {
    if (!starts_character(at) || !starts_character(at + 3) || !starts_character(at + 6)) continue;
    Add(HashText(word.substr(at, kRunBytes), seed_ + place));
    has_run = true;
  }
  return has_run;
}

void Terms::AddWord(std::string_view word, TermPlace place) {
  const bool varies = std::ranges::any_of(word, [](char c) { return (c >= '0' && c <= '9') || c == '@'; });
  if (!varies) Add(HashText<Case::kLower>(word, seed_ + place));
}

void Terms::Add(std::uint64_t hash) {
  if (hashes_.size() < kTermsMax && seen_.Insert(UpperHalf(hash)) == 1) hashes_.push_back(UpperHalf(hash));
}

std::string DecodedField(const MailText& text, std::string_view name) {
  const auto field = std::ranges::find_if(
      text.fields, [name](const mail::HeaderField& one) { return mail::EqualsIgnoreCase(one.name, name); });
  if (field == text.fields.end()) return {};
  return mail::WithoutDisguise(mail::DecodeHeaderText(field->body.substr(0, 4 * kPieceBytesMax)))
      .substr(0, kPieceBytesMax);
}

}  // namespace
}  // namespace filter::learn
