#include "filter/learn/text/general_features.h"

#include <algorithm>
#include <array>
#include <bit>
#include <string>
#include <string_view>
#include <utility>

#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include "base/text.h"
#include "filter/learn/hash.h"
#include "filter/learn/text/foreign_verdicts.h"
#include "filter/learn/text/words.h"
#include "mail/ascii.h"
#include "mail/text/confusables.h"
#include "mail/text/text.h"

namespace filter::learn {
namespace {

constexpr std::size_t kGeneralWordsMax = 600;
constexpr std::size_t kGeneralEndBytes = 1500;  // Read behind those words, of a longer text.
constexpr std::size_t kGeneralSubjectWordsMax = 40;
constexpr std::size_t kGeneralTextBytesMax = 32u << 10;
constexpr std::size_t kUsualGeneralFeatures = 2000;
constexpr std::size_t kLettersMax = 24;
constexpr std::size_t kRunLetters = 4;
constexpr std::size_t kCountedHostsMax = 16;
// HTML with less is a frame around images, and the text part may say more.
constexpr std::size_t kHtmlTextBytesMin = 200;

// The same word in the subject is another feature too.
constexpr std::uint64_t kWordOfText = 0x51afd7ed558ccd00;
constexpr std::uint64_t kWordOfSubject = 0xc4ceb9fe1a85ec00;
constexpr std::uint64_t kRunOfLetters = 0x2545f4914f6cdd00;
constexpr std::uint64_t kCountOfMarkup = 0x9fb21c651e98df00;

enum class Letter : std::uint8_t { kNone, kSpaced, kUnspaced };

Letter KindOfLetter(UChar32 c) {
  if (c < 0x80) return c >= 0 && mail::IsAsciiAlpha(static_cast<char>(c)) ? Letter::kSpaced : Letter::kNone;
  if (c >= 0x4e00 && c < 0xa000) return Letter::kUnspaced;
  if ((U_GET_GC_MASK(c) & (U_GC_L_MASK | U_GC_M_MASK)) == 0) return Letter::kNone;
  const bool is_unspaced = (c >= 0xe00 && c < 0x10a0) || (c >= 0x1780 && c < 0x1800) ||  // Thai to Myanmar; Khmer.
                           (c >= 0x3000 && c < 0xa000);                                  // Kana and Han.
  return is_unspaced ? Letter::kUnspaced : Letter::kSpaced;
}

class WordCollector {
 public:
  explicit WordCollector(bool is_reply) : is_reply_(is_reply) { found_.words.reserve(kUsualGeneralFeatures); }

  void AddSubject(std::string_view subject);
  void AddText(std::string_view text);
  GeneralFeatures Take() { return std::move(found_); }

 private:
  // Returns how many bytes it has read.
  std::size_t AddWords(std::string_view text, std::uint64_t place, std::size_t words_max);
  void FollowQuotation(std::string_view line);
  // False: the chunk is not one word of ASCII, and nothing was added.
  bool AddPlainWord(std::string_view chunk);
  void AddFolded(std::string_view chunk);
  void CountWord();
  void EndStep();
  void AddChunk(std::string_view chunk);
  void EndWord();
  void AddRuns(std::size_t letters);
  bool Add(std::uint64_t hash);

  bool is_reply_;
  SeenHashes seen_;
  GeneralFeatures found_;
  std::size_t words_in_step_ = 0;
  std::size_t words_of_text_ = 0;
  bool is_in_text_ = false;
  bool is_quoted_ = false;
  std::uint64_t place_ = 0;
  std::size_t words_left_ = 0;
  std::uint64_t word_ = 0;  // Its hash so far.
  std::size_t letters_ = 0;
  std::array<std::uint16_t, kLettersMax> spelling_ = {};
  std::uint64_t word_before_ = 0;
};

std::vector<std::uint32_t> MarkupOf(const MailText& text);

}  // namespace

GeneralFeatures FindGeneralFeatures(const MailText& text) {
  const auto field_named = [&text](std::string_view name) {
    return std::ranges::find_if(text.fields,
                                [name](const auto& field) { return mail::EqualsIgnoreCase(field.name, name); });
  };
  WordCollector collector(field_named("in-reply-to") != text.fields.end());
  const auto subject = field_named("subject");
  collector.AddSubject(subject == text.fields.end() ? std::string() : mail::DecodeHeaderText(subject->body));
  // Mail clients show the HTML, so a spammer is free to fill the text part with harmless words.
  collector.AddText(text.html_text());
  if (text.html_text().size() < kHtmlTextBytesMin) collector.AddText(text.own_text());
  GeneralFeatures features = collector.Take();
  features.markup = MarkupOf(text);
  return features;
}

namespace {

std::vector<std::uint32_t> MarkupOf(const MailText& text) {
  if (text.html_bytes == 0) return {};
  std::size_t images = 0;
  std::size_t links = 0;
  std::vector<std::string_view> hosts;
  for (const Url& url : text.urls) {
    if (url.is_in_text || url.is_hidden || url.host.empty() || !url.attachment.empty()) continue;
    (url.is_image ? images : links) += 1;
    if (!url.is_image && hosts.size() < kCountedHostsMax && std::ranges::count(hosts, url.host) == 0)
      hosts.push_back(url.host);
  }
  std::vector<std::uint32_t> markup = text.markup;
  std::uint64_t which = kCountOfMarkup;
  for (const std::size_t count : {images, links, hosts.size(), text.html_bytes}) {
    const std::uint64_t magnitude = std::bit_width(count);
    markup.push_back(UpperHalf(Mix(Mix(++which, 0xe7037ed1a0b428dbu) ^ magnitude, 0x8ebc6af09c88c6e3u)));
  }
  return markup;
}

// An address, a URL, a file name or a token of a program.
bool IsNoWord(std::string_view chunk) {
  if (!mail::IsAscii(chunk)) return false;
  for (std::size_t at = 0; at < chunk.size(); ++at) {
    const char c = chunk[at];
    const bool is_inside = at > 0 && at + 1 < chunk.size() && mail::IsAsciiAlpha(chunk[at + 1]);
    if (c == '@' || c == '_' || c == '=' || mail::IsAsciiDigit(c) || (is_inside && (c == '.' || c == '/'))) return true;
  }
  return false;
}

void WordCollector::AddSubject(std::string_view subject) {
  AddWords(WithoutSpamTag(subject), kWordOfSubject, kGeneralSubjectWordsMax);
  AddWords(WithoutSpamTag(subject), kWordOfText, kGeneralSubjectWordsMax);
  found_.subject_end = found_.lead_end = static_cast<std::uint32_t>(found_.words.size());
  is_in_text_ = true;
}

void WordCollector::AddText(std::string_view text) {
  if (is_reply_) FollowQuotation(text);
  const std::size_t read = AddWords(text, kWordOfText, kGeneralWordsMax);
  AddWords(text.substr(std::max(read, text.size() - std::min(text.size(), kGeneralEndBytes))), kWordOfText,
           kGeneralEndBytes);
  EndStep();
}

std::size_t WordCollector::AddWords(std::string_view text, std::uint64_t place, std::size_t words_max) {
  static constexpr ByteSet kVisible([](char c) { return c > ' '; });
  place_ = place;
  words_left_ = words_max;
  word_before_ = 0;
  const bool may_quote = is_reply_ && is_in_text_;
  std::size_t read = 0;
  ForEachRun(text.substr(0, kGeneralTextBytesMax), kVisible, [&](std::string_view chunk) {
    const auto begin = static_cast<std::size_t>(chunk.data() - text.data());
    if (may_quote && text.substr(read, begin - read).contains('\n')) FollowQuotation(chunk);
    read = begin + chunk.size();
    if (!AddPlainWord(chunk)) AddFolded(chunk);
    return words_left_ > 0;
  });
  return read;
}

void WordCollector::FollowQuotation(std::string_view line) {
  if (line.starts_with('>') == is_quoted_) return;
  EndStep();
  is_quoted_ = !is_quoted_;
}

// Does what AddFolded() does, for most chunks and several times as fast.
bool WordCollector::AddPlainWord(std::string_view chunk) {
  if (chunk.back() == ',' || chunk.back() == '.') chunk.remove_suffix(1);
  if (chunk.size() > kLettersMax) return false;
  std::uint64_t word = place_;
  bool has_only_letters = true;
  for (std::size_t at = 0; at < chunk.size(); ++at) {
    const auto small = static_cast<std::uint8_t>(chunk[at] | 0x20);
    has_only_letters &= static_cast<std::uint8_t>(small - 'a') < 26;
    spelling_[at] = small;
    word = Mix(word ^ small, 0xe7037ed1a0b428dbu);
  }
  if (!has_only_letters) return false;
  word_ = word;
  letters_ = chunk.size();
  EndWord();
  return true;
}

// Folding turns other blanks into spaces.
void WordCollector::AddFolded(std::string_view chunk) {
  std::string folded;
  if (!mail::IsAscii(chunk)) chunk = folded = mail::FoldLetters(chunk);
  for (std::string_view rest = chunk; !rest.empty() && words_left_ > 0;) {
    if (const std::string_view piece = base::TakeUntil(&rest, ' '); !IsNoWord(piece)) AddChunk(piece);
  }
}

void WordCollector::AddChunk(std::string_view chunk) {
  const auto* const bytes = reinterpret_cast<const std::uint8_t*>(chunk.data());
  const auto size = static_cast<std::int32_t>(chunk.size());
  for (std::int32_t at = 0; at < size && words_left_ > 0;) {
    UChar32 c = 0;
    U8_NEXT(bytes, at, size, c);
    const Letter kind = KindOfLetter(c);
    if (kind == Letter::kSpaced) {
      const auto folded = static_cast<std::uint64_t>(c < 0x80 ? c | 0x20 : u_foldCase(c, U_FOLD_CASE_DEFAULT));
      if (letters_ < kLettersMax) spelling_[letters_] = static_cast<std::uint16_t>(folded);
      word_ = Mix((letters_++ == 0 ? place_ : word_) ^ folded, 0xe7037ed1a0b428dbu);
    } else {
      EndWord();
    }
    if (kind != Letter::kUnspaced) continue;
    const std::uint64_t character = Mix(place_ ^ static_cast<std::uint64_t>(c), 0x8ebc6af09c88c6e3u);
    if (word_before_ != 0) Add(Mix(character + 1, word_before_ | 1));
    word_before_ = character;
    if (words_left_ > 0) CountWord();
  }
  EndWord();
}

void WordCollector::EndWord() {
  const std::size_t letters = std::exchange(letters_, 0);
  if (letters == 0 || letters > kLettersMax || words_left_ == 0) return;
  if (Add(word_) && place_ == kWordOfText && letters >= kRunLetters) AddRuns(letters);
  if (word_before_ != 0) Add(Mix(word_ + 1, word_before_ | 1));
  word_before_ = word_;
  CountWord();
}

void WordCollector::CountWord() {
  words_left_ -= 1;
  if (!is_in_text_) return;
  if (++words_of_text_ <= GeneralFeatures::kLeadWords)
    found_.lead_end = static_cast<std::uint32_t>(found_.words.size());
  if (++words_in_step_ == GeneralFeatures::kStepWords) EndStep();
}

void WordCollector::EndStep() {
  if (std::exchange(words_in_step_, 0) == 0) return;
  found_.steps.push_back({.end = static_cast<std::uint32_t>(found_.words.size()), .is_quoted = is_quoted_});
}

// The start and the end of the word count as letters.
void WordCollector::AddRuns(std::size_t letters) {
  std::uint64_t run = 0;
  for (std::size_t at = 0; at <= letters; ++at) {
    run = run << 16 | (at < letters ? spelling_[at] : 0);
    if (at + 2 >= kRunLetters) Add(Mix(Mix(run ^ kRunOfLetters, 0xe7037ed1a0b428dbu), 0x8ebc6af09c88c6e3u));
  }
}

// False: the mail has had it.
bool WordCollector::Add(std::uint64_t hash) {
  if (seen_.Insert(UpperHalf(hash)) == 0) return false;
  found_.words.push_back(UpperHalf(hash));
  return true;
}

}  // namespace
}  // namespace filter::learn
