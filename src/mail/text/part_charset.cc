#include "mail/text/part_charset.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

#include <unicode/ucsdet.h>

#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/eight_bytes.h"

namespace mail {
namespace {

constexpr std::size_t kSampleBytes = 4u << 10;
constexpr std::size_t kHeadBytes = 1u << 10;  // HTML §13.2.3.2, "prescan a byte stream".
constexpr std::size_t kEvidenceMin = 4;       // Fewer odd characters say nothing against a label.
constexpr std::string_view kWestern = "windows-1252";
constexpr std::string_view kUtf8 = "utf-8";

struct Choice {
  std::string charset;
  bool is_guessed = false;
};

// Of the 8-bit bytes of a sample, read as UTF-8.
struct Utf8Count {
  std::size_t characters = 0;
  std::size_t malformed = 0;
};

Utf8Count CountUtf8(std::string_view sample) {
  // A full sample may end within a character.
  const std::size_t end = std::min(sample.size(), kSampleBytes - 3);
  Utf8Count count;
  for (std::size_t at = 0; (at = FindHighByte(sample, at)) < end;) {
    const base::Utf8Character character = base::DecodeUtf8(sample.substr(at));
    ++(character.is_valid ? count.characters : count.malformed);
    at += character.size_bytes;
  }
  return count;
}

// Not UTF-16, UTF-7 or EBCDIC.
bool IsSupersetOfAscii(std::string_view charset) {
  constexpr std::string_view kProbe = "<a+b>";
  return IsKnownCharset(charset) && ToUtf8(kProbe, charset) == kProbe;
}

// Empty if there is none that a browser would follow.
std::string CharsetOfMeta(std::string_view head) {
  const std::string html = LowerAscii(head);
  for (std::size_t at = html.find("<meta"); at != std::string::npos; at = html.find("<meta", at)) {
    std::string_view tag = std::string_view(html).substr(at, html.find('>', at) - at);
    at += tag.size();
    tag.remove_prefix(std::min(tag.find("charset"), tag.size()));
    tag.remove_prefix(std::min(tag.find('='), tag.size()));
    tag.remove_prefix(std::min(tag.find_first_not_of("=\"' \t\r\n"), tag.size()));
    const std::string_view charset = WidestCharset(tag.substr(0, tag.find_first_of("\"';/ \t\r\n")));
    if (IsSupersetOfAscii(charset)) return std::string(charset);
  }
  return {};
}

// Latin letters with accents stand among those of ASCII, whereas other scripts fill whole words with 8-bit bytes.
bool HasWordsOfHighBytes(std::string_view sample) {
  std::size_t high = 0;
  std::size_t in_words = 0;
  std::size_t run = 0;
  for (std::size_t at = 0; at < sample.size(); ++at) {
    // Rules and indentations repeat one byte.
    run = IsHighByte(sample[at]) && (at == 0 || sample[at] != sample[at - 1]) ? run + 1 : 0;
    high += IsHighByte(sample[at]) ? 1 : 0;
    in_words += run >= 3 ? 1 : 0;
  }
  return in_words >= kEvidenceMin && 5 * in_words >= high;
}

// Markup and English would outvote the rest. The second byte of a character may be ASCII.
std::string WithoutAsciiWords(std::string_view sample) {
  std::string words;
  for (std::size_t at = 0; at < sample.size(); ++at) {
    if (IsHighByte(sample[at]) || (at > 0 && IsHighByte(sample[at - 1]))) {
      words += sample[at];
    } else if (!words.ends_with(' ')) {
      words += ' ';
    }
  }
  return words;
}

// Empty if the detector is not sure.
std::string DetectCharset(std::string_view sample) {
  constexpr std::int32_t kConfidenceOfAnyValidBytes = 10;
  static constexpr auto kDetected = std::to_array<std::string_view>(
      {"KOI8-R", "windows-1251", "ISO-8859-5", "ISO-8859-7", "windows-1253", "ISO-8859-8-I", "windows-1255",
       "ISO-8859-6", "windows-1256", "Shift_JIS", "EUC-JP", "GB18030", "Big5", "EUC-KR"});
  if (!HasWordsOfHighBytes(sample)) return {};
  const std::string words = WithoutAsciiWords(sample);
  UErrorCode error = U_ZERO_ERROR;
  const icu::LocalUCharsetDetectorPointer detector(ucsdet_open(&error));
  ucsdet_setText(detector.getAlias(), words.data(), static_cast<std::int32_t>(words.size()), &error);
  std::int32_t count = 0;
  const UCharsetMatch** const matches = ucsdet_detectAll(detector.getAlias(), &count, &error);
  if (U_FAILURE(error)) return {};
  // The best comes first.
  for (const UCharsetMatch* const match : std::span(matches, static_cast<std::size_t>(count))) {
    if (ucsdet_getConfidence(match, &error) <= kConfidenceOfAnyValidBytes) break;
    const std::string_view name = ucsdet_getName(match, &error);
    if (std::ranges::find(kDetected, name) != kDetected.end()) return std::string(WidestCharset(name));
  }
  return {};
}

// Whether much of the sample is malformed in that charset, for which ICU substitutes U+FFFD or U+001A.
bool ContradictsCharset(std::string_view sample, std::string_view charset) {
  const std::string text = ToUtf8(sample, charset);
  auto malformed = static_cast<std::size_t>(std::ranges::count(text, '\x1a'));
  for (std::size_t at = 0; (at = text.find("\ufffd", at)) != std::string::npos; ++at) ++malformed;
  return malformed >= kEvidenceMin && std::cmp_greater_equal(8 * malformed, std::ranges::count_if(sample, IsHighByte));
}

// For a sample that is no UTF-8. `label` is known, or empty.
Choice ChooseLegacyCharset(const std::string& label, std::string_view sample, const Utf8Count& count) {
  const bool says_utf8 = label == kUtf8;
  // Programs write Latin-1 as the label of any text, and all bytes are valid in it.
  if (!label.empty() && !says_utf8 && label != kWestern && !ContradictsCharset(sample, label)) return {label};
  if (std::string detected = DetectCharset(sample); !detected.empty()) return {std::move(detected), true};
  const bool is_western = label.empty() || (says_utf8 && count.characters == 0 && count.malformed >= kEvidenceMin);
  return is_western ? Choice{std::string(kWestern), true} : Choice{label};
}

Choice ChooseCharset(const std::string& label, std::string_view sample, std::string_view head) {
  if (label == kUtf8 && IsValidUtf8(sample)) return {label};
  const bool is_labelled = IsKnownCharset(label);
  if (is_labelled && label != kWestern && !IsSupersetOfAscii(label)) return {label};
  const Utf8Count count = CountUtf8(sample);
  if (count.characters > 4 * count.malformed) {
    if (!is_labelled || label == kUtf8) return {count.malformed == 0 ? label : std::string(kUtf8)};
    // A few characters of another script may be valid UTF-8 by chance.
    if (label == kWestern || count.characters >= 2 * kEvidenceMin) return {std::string(kUtf8), true};
  }
  return ChooseLegacyCharset(is_labelled ? label : CharsetOfMeta(head), sample, count);
}

// Empty if there is no mark. Spam puts that of UTF-16 before ASCII, which mail clients then show as it is labelled.
std::string_view CharsetOfMark(std::string_view start, std::string_view label) {
  if (start.starts_with(kByteOrderMark)) return kUtf8;
  const bool is_wide = (start.starts_with("\xff\xfe") || start.starts_with("\xfe\xff")) &&
                       std::cmp_greater(32 * std::ranges::count(start, '\0'), start.size());
  return is_wide && !label.starts_with("utf-32") ? "utf-16" : "";
}

}  // namespace

std::string_view WidestCharset(std::string_view charset) {
  // As browsers read these labels (WHATWG Encoding §4.2).
  static constexpr auto kSupersets = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"utf8", kUtf8},
      {"latin1", kWestern},
      {"iso-8859-1", kWestern},
      {"iso-8859-9", "windows-1254"},
      {"iso-8859-8-i", "iso-8859-8"},
      {"gb2312", "gb18030"},
      {"gbk", "gb18030"},
      {"euc-kr", "windows-949"},
      {"tis-620", "windows-874"},
  });
  for (const auto& [label, superset] : kSupersets) {
    if (EqualsIgnoreCase(charset, label)) return superset;
  }
  return charset;
}

PartConverter::PartConverter(std::string_view label, bool is_html)
    : label_(LowerAscii(WidestCharset(label))), is_html_(is_html), converter_(std::in_place, label_) {}

std::string PartConverter::Add(std::string_view bytes) {
  if (has_chosen_) return converter_->Add(bytes);
  if (is_html_) head_ += bytes.substr(0, kHeadBytes - head_.size());
  const std::size_t ascii = sample_.empty() ? FindHighByte(bytes) : 0;
  std::string text = converter_->Add(bytes.substr(0, ascii));
  has_passed_bytes_ = has_passed_bytes_ || ascii > 0;
  const std::string_view sampled = bytes.substr(ascii, kSampleBytes - sample_.size());
  sample_ += sampled;
  if (sample_.size() < kSampleBytes) return text;
  text += Choose();
  text += converter_->Add(bytes.substr(ascii + sampled.size()));
  return text;
}

std::string PartConverter::Finish() {
  std::string text = sample_.empty() ? std::string() : Choose();
  text += converter_->Finish();
  return text;
}

// Gives the text of the sample.
std::string PartConverter::Choose() {
  const std::string_view marked = has_passed_bytes_ ? std::string_view() : CharsetOfMark(sample_, label_);
  const Choice choice = marked.empty() ? ChooseCharset(label_, sample_, head_) : Choice{std::string(marked)};
  if (choice.charset != label_) converter_.emplace(choice.charset);
  has_chosen_ = true;
  is_guessed_ = choice.is_guessed;
  return converter_->Add(std::exchange(sample_, {}));
}

}  // namespace mail
