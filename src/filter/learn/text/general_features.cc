#include "filter/learn/text/general_features.h"

#include <algorithm>
#include <array>
#include <bit>
#include <string>
#include <string_view>
#include <utility>

#include <unicode/uchar.h>
#include <unicode/utf8.h>

#include "filter/learn/hash.h"
#include "filter/learn/text/foreign_verdicts.h"
#include "mail/ascii.h"
#include "mail/text/text.h"

namespace filter::learn {
namespace {

constexpr std::size_t kGeneralWordsMax = 300;
constexpr std::size_t kGeneralSubjectWordsMax = 40;
constexpr std::size_t kGeneralTextBytesMax = 16u << 10;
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

enum class Letter : std::uint8_t { kNone, kIgnored, kSpaced, kUnspaced };

Letter KindOfLetter(UChar32 c) {
  if (c < 0x80) return c >= 0 && mail::IsAsciiAlpha(static_cast<char>(c)) ? Letter::kSpaced : Letter::kNone;
  if (u_hasBinaryProperty(c, UCHAR_DEFAULT_IGNORABLE_CODE_POINT) != 0) return Letter::kIgnored;
  if ((U_GET_GC_MASK(c) & (U_GC_L_MASK | U_GC_M_MASK)) == 0) return Letter::kNone;
  const bool is_unspaced = (c >= 0xe00 && c < 0x10a0) || (c >= 0x1780 && c < 0x1800) ||  // Thai to Myanmar; Khmer.
                           (c >= 0x3000 && c < 0xa000);                                  // Kana and Han.
  return is_unspaced ? Letter::kUnspaced : Letter::kSpaced;
}

class WordCollector {
 public:
  void AddWords(std::string_view text, std::uint64_t place, std::size_t words_max);
  std::vector<std::uint32_t> Take() { return std::move(hashes_); }

 private:
  void AddChunk(std::string_view chunk);
  void EndWord();
  void AddRuns(std::size_t letters);
  bool Add(std::uint64_t hash);

  SeenHashes seen_;
  std::vector<std::uint32_t> hashes_;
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
  WordCollector collector;
  for (const mail::HeaderField& field : text.fields) {
    if (!mail::EqualsIgnoreCase(field.name, "subject")) continue;
    const std::string subject = mail::DecodeHeaderText(field.body);
    collector.AddWords(WithoutSpamTag(subject), kWordOfSubject, kGeneralSubjectWordsMax);
    collector.AddWords(WithoutSpamTag(subject), kWordOfText, kGeneralSubjectWordsMax);
    break;
  }
  // Mail clients show the HTML, so a spammer is free to fill the text part with harmless words.
  collector.AddWords(text.html_text(), kWordOfText, kGeneralWordsMax);
  if (text.html_text().size() < kHtmlTextBytesMin) collector.AddWords(text.own_text(), kWordOfText, kGeneralWordsMax);
  return {.words = collector.Take(), .markup = MarkupOf(text)};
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

void WordCollector::AddWords(std::string_view text, std::uint64_t place, std::size_t words_max) {
  place_ = place;
  words_left_ = words_max;
  word_before_ = 0;
  text = text.substr(0, kGeneralTextBytesMax);
  while (!text.empty() && words_left_ > 0) {
    const std::string_view chunk(text.begin(), std::ranges::find_if(text, mail::IsSpace));
    if (!IsNoWord(chunk)) AddChunk(chunk);
    text.remove_prefix(std::min(chunk.size() + 1, text.size()));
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
    } else if (kind != Letter::kIgnored) {
      EndWord();
    }
    if (kind != Letter::kUnspaced) continue;
    const std::uint64_t character = Mix(place_ ^ static_cast<std::uint64_t>(c), 0x8ebc6af09c88c6e3u);
    if (word_before_ != 0) Add(Mix(character + 1, word_before_ | 1));
    word_before_ = character;
    words_left_ -= words_left_ > 0 ? 1 : 0;
  }
  EndWord();
}

void WordCollector::EndWord() {
  const std::size_t letters = std::exchange(letters_, 0);
  if (letters == 0 || letters > kLettersMax || words_left_ == 0) return;
  if (Add(word_) && place_ == kWordOfText && letters >= kRunLetters) AddRuns(letters);
  if (word_before_ != 0) Add(Mix(word_ + 1, word_before_ | 1));
  word_before_ = word_;
  words_left_ -= 1;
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
  hashes_.push_back(UpperHalf(hash));
  return true;
}

}  // namespace
}  // namespace filter::learn
