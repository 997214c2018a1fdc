#include "filter/learn/text/attached_format.h"

#include <algorithm>
#include <array>
#include <string>

#include "mail/ascii.h"
#include "mail/mime/file_name.h"
#include "mail/text/charset.h"

namespace filter::learn {
namespace {

AttachedFormat RasterFormatOf(std::string_view begin);
AttachedFormat TextFormatOf(std::string_view begin);
AttachedFormat FormatByEnding(std::string_view name);

}  // namespace

AttachedFormat FormatByContent(std::string_view begin) {
  begin = begin.substr(0, kSniffedBytes);
  if (const AttachedFormat raster = RasterFormatOf(begin); raster != AttachedFormat::kOther) return raster;
  // Viewers accept the header anywhere in the first 1,024 bytes.
  return begin.contains("%PDF-") ? AttachedFormat::kPdf : TextFormatOf(begin);
}

AttachedFormat FormatOf(std::string_view begin, std::string_view name, std::string_view type) {
  if (const AttachedFormat named = FormatByEnding(name); named != AttachedFormat::kOther) return named;
  const AttachedFormat sniffed = FormatByContent(begin);
  // A page or an invitation cannot escape by mentioning "%PDF-".
  const AttachedFormat marked_up = sniffed == AttachedFormat::kPdf ? TextFormatOf(begin) : AttachedFormat::kOther;
  if (marked_up != AttachedFormat::kOther) return marked_up;
  if (sniffed != AttachedFormat::kOther) return sniffed;
  if (type == "text/html" || type == "application/xhtml+xml") return AttachedFormat::kHtml;
  if (type == "image/svg+xml") return AttachedFormat::kSvg;
  return type == "text/calendar" || type == "application/ics" ? AttachedFormat::kCalendar : AttachedFormat::kOther;
}

namespace {

AttachedFormat RasterFormatOf(std::string_view begin) {
  using namespace std::string_view_literals;
  if (begin.starts_with("\x89PNG\r\n\x1a\n")) return AttachedFormat::kPng;
  if (begin.starts_with("\xff\xd8\xff")) return AttachedFormat::kJpeg;
  if (begin.starts_with("GIF87a") || begin.starts_with("GIF89a")) return AttachedFormat::kGif;
  if (begin.size() < 18) return AttachedFormat::kOther;
  if (begin.starts_with("RIFF") && begin.substr(8, 4) == "WEBP") return AttachedFormat::kWebp;
  // Text may begin with "BM" too. At offset 14 a bitmap has the size of its header, which is less than 256.
  return begin.starts_with("BM") && begin.substr(15, 3) == "\0\0\0"sv ? AttachedFormat::kBmp : AttachedFormat::kOther;
}

// Where the first start tag of that name is in lower-case markup, or npos.
std::size_t FindStartTag(std::string_view markup, std::string_view name) {
  for (std::size_t at = markup.find('<'); at != std::string_view::npos; at = markup.find('<', at + 1)) {
    if (!markup.substr(at + 1).starts_with(name)) continue;
    const std::string_view next = markup.substr(at + 1 + name.size(), 1);
    if (next == ">" || next == "/" || (!next.empty() && mail::IsSpace(next.front()))) return at;
  }
  return std::string_view::npos;
}

AttachedFormat TextFormatOf(std::string_view begin) {
  std::string lower = mail::LowerAscii(begin.substr(0, kSniffedBytes));
  if (lower.starts_with("\xff\xfe") || lower.starts_with("\xfe\xff")) std::erase(lower.erase(0, 2), '\0');  // UTF-16.
  if (lower.starts_with(mail::kByteOrderMark)) lower.erase(0, mail::kByteOrderMark.size());
  const std::string_view text = mail::Trim(lower);
  if (text.starts_with("begin:vcalendar")) return AttachedFormat::kCalendar;
  if (!text.starts_with('<')) return AttachedFormat::kOther;
  constexpr std::array<std::string_view, 9> kOfPages = {"!doctype html", "html", "head",   "body", "meta",
                                                        "script",        "form", "iframe", "a"};
  // Other XML, such as an electronic invoice, may have elements of these names.
  const bool is_xml = text.starts_with("<?xml");
  std::size_t page = FindStartTag(text, "html");
  for (const std::string_view name : kOfPages) page = is_xml ? page : std::min(page, FindStartTag(text, name));
  if (FindStartTag(text, "svg") < page) return AttachedFormat::kSvg;
  return page == std::string_view::npos ? AttachedFormat::kOther : AttachedFormat::kHtml;
}

AttachedFormat FormatByEnding(std::string_view name) {
  const std::string ending = mail::FileNameEnding(name);
  constexpr std::array<std::string_view, 6> kOfPages = {"htm", "html", "shtm", "shtml", "xht", "xhtml"};
  if (std::ranges::count(kOfPages, ending) > 0) return AttachedFormat::kHtml;
  if (ending == "svg") return AttachedFormat::kSvg;
  return ending == "ics" || ending == "vcs" ? AttachedFormat::kCalendar : AttachedFormat::kOther;
}

}  // namespace
}  // namespace filter::learn
