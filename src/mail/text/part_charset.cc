#include "mail/text/part_charset.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "mail/ascii.h"

namespace mail {
namespace {

constexpr std::size_t kHeadBytes = 1u << 10;  // HTML §13.2.3.2, "prescan a byte stream".
constexpr std::string_view kWestern = "windows-1252";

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

}  // namespace

std::string_view WidestCharset(std::string_view charset) {
  // As browsers read these labels (WHATWG Encoding §4.2).
  static constexpr auto kSupersets = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"utf8", "utf-8"},
      {"ascii", "us-ascii"},
      {"ansi_x3.4-1968", "us-ascii"},  // The C locale's name of ASCII, with which cron labels any output.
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

PartConverter::PartConverter(std::string_view label, bool is_html) : label_(WidestCharset(label)), is_html_(is_html) {}

std::string PartConverter::Add(std::string_view bytes) {
  if (converter_) return converter_->Add(bytes);
  if (head_.empty() && bytes.size() >= kHeadBytes) return Begin(bytes);
  head_ += bytes;
  return head_.size() < kHeadBytes ? std::string() : Begin(std::exchange(head_, {}));
}

std::string PartConverter::Finish() {
  std::string text = converter_ ? std::string() : Begin(head_);
  text += converter_->Finish();
  return text;
}

// Chooses the converter by the first bytes of the text, and returns their text.
std::string PartConverter::Begin(std::string_view bytes) {
  const std::string_view head = bytes.substr(0, kHeadBytes);
  if (const ByteOrderMark mark = ByteOrderMarkOf(head); mark.size_bytes > 0)
    return converter_.emplace(mark.charset).Add(bytes.substr(mark.size_bytes));
  return converter_.emplace(is_html_ && !IsKnownCharset(label_) ? CharsetOfMeta(head) : label_).Add(bytes);
}

}  // namespace mail
