#include "jmap/mime/draft_content.h"

#include <algorithm>
#include <array>
#include <utility>

#include "mail/eight_bytes.h"

namespace jmap {
namespace {

// RFC 2045 §6.4: a multipart is 8bit if one of its parts is.
ContentEncoding EncodingOf(const DraftPart& part) {
  if (part.parts.empty()) return part.encoding;
  const auto is_8bit = [](const DraftPart& child) {
    return EncodingOf(child) == ContentEncoding::k8Bit || mail::FindHighByte(child.fields) < child.fields.size();
  };
  return std::ranges::any_of(part.parts, is_8bit) ? ContentEncoding::k8Bit : ContentEncoding::k7Bit;
}

void AppendSegments(const DraftPart& part, std::vector<DraftSegment>* segments) {
  static constexpr std::array<std::string_view, 4> kNames = {"7bit", "8bit", "quoted-printable", "base64"};
  std::string& header = segments->back().text;
  header += part.fields;
  if (const ContentEncoding encoding = EncodingOf(part); encoding != ContentEncoding::k7Bit) {
    header.append("Content-Transfer-Encoding: ").append(kNames[std::to_underlying(encoding)]).append("\r\n");
  }
  header += "\r\n";
  if (part.parts.empty()) {
    segments->back().content = &part;
    segments->emplace_back();
    return;
  }
  for (const DraftPart& child : part.parts) {
    segments->back().text += "--" + part.boundary + "\r\n";
    AppendSegments(child, segments);
    segments->back().text += "\r\n";
  }
  segments->back().text += "--" + part.boundary + "--\r\n";
}

// In lines of 76 characters.
std::uint64_t Base64BytesOf(std::uint64_t bytes) {
  return (bytes + 2) / 3 * 4 + (bytes + 56) / 57 * 2;
}

}  // namespace

std::string ContentEncoder::Add(std::string_view bytes) {
  std::string out;
  if (encoding_ == ContentEncoding::kBase64) {
    base64_.Append(bytes, out);
    return out;
  }
  line_ends_.Append(bytes, out);
  return EncodeLines(std::move(out));
}

// A message ends with a line break. Quoted-printable can add one that is no part of the text.
std::string ContentEncoder::Finish() {
  std::string out;
  if (encoding_ == ContentEncoding::kBase64) {
    base64_.Finish(out);
    return out;
  }
  line_ends_.FinishAsItIs(out);
  out = EncodeLines(std::move(out));
  quoted_printable_.Finish(out);
  if (ends_message_ && is_line_open_) out += encoding_ == ContentEncoding::kQuotedPrintable ? "=\r\n" : "\r\n";
  return out;
}

// Each CR in `lines` is followed by LF, there or in the next call.
std::string ContentEncoder::EncodeLines(std::string lines) {
  if (!lines.empty()) is_line_open_ = !lines.ends_with('\n');
  if (encoding_ != ContentEncoding::kQuotedPrintable) return lines;
  std::erase(lines, '\r');
  std::string out;
  for (std::string_view rest = lines; !rest.empty();) {
    const std::size_t end = rest.find('\n');
    quoted_printable_.Append(rest.substr(0, end), end == std::string_view::npos ? "" : "\r\n", out);
    rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
  }
  return out;
}

ContentSurvey::ContentSurvey(const DraftPart& part, std::uint64_t content_bytes)
    : kind_(part.kind),
      content_bytes_(content_bytes),
      fits_lines_(part.kind != ContentKind::kBytes),
      plain_(ContentEncoding::k8Bit, part.ends_message),
      quoted_(ContentEncoding::kQuotedPrintable, part.ends_message) {
  const bool lacks_last_line_end = !part.value.empty() && !part.value.ends_with('\n');
  if (kind_ == ContentKind::kText && part.ends_message && lacks_last_line_end) fits_lines_ = false;
}

void ContentSurvey::Add(std::string_view bytes) {
  if (fits_lines_) AddLines(plain_.Add(bytes));
  if (kind_ == ContentKind::kText) quoted_bytes_ += quoted_.Add(bytes).size();
}

ContentSurvey::Choice ContentSurvey::Finish() {
  AddLines(plain_.Finish());
  long_line_.Add("\r\n");  // That of the delimiter ends the last line.
  const bool fits = fits_lines_ && !long_line_.found();
  if (fits && is_ascii_) return {ContentEncoding::k7Bit, plain_bytes_};
  if (kind_ == ContentKind::kText) return {ContentEncoding::kQuotedPrintable, quoted_bytes_ + quoted_.Finish().size()};
  if (fits) return {ContentEncoding::k8Bit, plain_bytes_};
  return {ContentEncoding::kBase64, Base64BytesOf(content_bytes_)};
}

void ContentSurvey::AddLines(std::string_view lines) {
  plain_bytes_ += lines.size();
  long_line_.Add(lines);
  is_ascii_ = is_ascii_ && mail::FindHighByte(lines) == lines.size();
  fits_lines_ = fits_lines_ && !long_line_.found() && !lines.contains('\0');
}

std::vector<DraftPart*> ContentPartsOf(DraftPart* root) {
  if (root->parts.empty()) return {root};
  std::vector<DraftPart*> parts;
  for (DraftPart& child : root->parts) std::ranges::copy(ContentPartsOf(&child), std::back_inserter(parts));
  return parts;
}

std::vector<DraftSegment> SegmentsOf(const DraftPart& root) {
  std::vector<DraftSegment> segments(1);
  AppendSegments(root, &segments);
  return segments;
}

}  // namespace jmap
