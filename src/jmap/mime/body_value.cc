#include "jmap/mime/body_value.h"

#include <algorithm>

#include "base/utf8.h"
#include "jmap/mime/body_parts.h"
#include "jmap/mime/mail_text.h"
#include "mail/ascii.h"
#include "mail/header/parameters.h"
#include "mail/mime/transfer_decoder.h"

namespace jmap {
namespace {

bool HasUnknownEncoding(const mail::MimePart& part) {
  const std::string_view charset = mail::ValueOfParameter(part.parameters, "charset");
  return !mail::IsKnownTransferEncoding(part.transfer_encoding) || (!charset.empty() && !IsReadableCharset(charset));
}

// The position after the tag that begins at `begin`; npos if it does not end.
std::size_t FindEndOfTag(std::string_view html, std::size_t begin) {
  for (std::size_t at = begin; at < html.size(); ++at) {
    if (html[at] == '>') return at + 1;
    if (html[at] != '=') continue;
    while (at + 1 < html.size() && mail::IsSpace(html[at + 1])) ++at;
    if (at + 1 == html.size() || (html[at + 1] != '"' && html[at + 1] != '\'')) continue;
    at = std::min(html.find(html[at + 1], at + 2), html.size());
  }
  return std::string_view::npos;
}

std::string_view WithoutOpenTag(std::string_view html) {
  for (std::size_t begin = html.find('<'); begin != std::string_view::npos;) {
    const char next = begin + 1 < html.size() ? html[begin + 1] : '/';
    const bool is_tag = mail::IsAsciiAlpha(next) || next == '/' || next == '!' || next == '?';
    const std::size_t end = is_tag ? FindEndOfTag(html, begin) : begin + 1;
    if (end == std::string_view::npos) return html.substr(0, begin);
    begin = html.find('<', end);
  }
  return html;
}

}  // namespace

BodyValue::BodyValue(const mail::MimePart& part, std::uint64_t bytes_max)
    : bytes_max_(bytes_max),
      is_html_(part.subtype == "html"),
      has_unknown_encoding_(HasUnknownEncoding(part)),
      converter_(mail::ValueOfParameter(part.parameters, "charset"), is_html_) {}

void BodyValue::Add(std::string_view bytes) {
  if (!is_full()) Append(converter_.Add(bytes));
}

json::object BodyValue::Finish() {
  if (!is_full()) Append(converter_.Finish());
  std::string_view value = text_;
  const bool is_truncated = bytes_max_ != 0 && value.size() > bytes_max_;
  if (is_truncated) value = base::CutText(value, bytes_max_);
  if (is_truncated && is_html_) value = WithoutOpenTag(value);
  json::object object(3);
  object.emplace("value", value);
  object.emplace("isEncodingProblem", has_unknown_encoding_ || converter_.has_found_malformed());
  object.emplace("isTruncated", is_truncated);
  return object;
}

void BodyValue::Append(std::string_view text) {
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    text_ += text.substr(0, end);
    // Some programs encode the CR of each line, and then end the line with CRLF again.
    while (text_.ends_with('\r')) text_.pop_back();
    text_ += '\n';
    text.remove_prefix(end + 1);
  }
  text_ += text;
}

}  // namespace jmap
