#include "filter/decoder/found_links.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"
#include "filter/learn/text/link_list.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

constexpr std::size_t kLinkUrlBytesMax = 1024;

std::string LinesOf(char kind, learn::LinkList links) {
  std::string lines;
  for (const learn::Url& link : links.Take()) lines += fmt::format("{}{} {}\n", kind, link.host, link.url);
  return lines;
}

std::string_view TakeLine(std::string_view* text) {
  const std::string_view line = text->substr(0, text->find('\n'));
  text->remove_prefix(std::min(line.size() + 1, text->size()));
  return line;
}

// "login.example.test/a": cameras open that as a link too.
bool IsLinkWithoutScheme(std::string_view code) {
  const std::string_view host = code.substr(0, code.find_first_of("/?#"));
  const auto is_small_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_of_host = [&](char c) { return is_small_letter(c) || mail::IsAsciiDigit(c) || c == '-' || c == '.'; };
  const std::size_t dot = host.rfind('.');
  return dot != std::string_view::npos && dot > 0 && host.size() - dot > 2 && std::ranges::all_of(host, is_of_host) &&
         std::ranges::all_of(host.substr(dot + 1), is_small_letter) && std::ranges::none_of(code, mail::IsSpace);
}

}  // namespace

std::string LinesOfAnnotations(std::string_view table) {
  constexpr std::string_view kType = " Annotation ";
  learn::LinkList links;
  while (!table.empty()) {
    const std::string_view row = TakeLine(&table);
    if (const std::size_t at = row.find(kType); at != std::string_view::npos) links.Add(row.substr(at + kType.size()));
  }
  return LinesOf('h', std::move(links));
}

std::string LinesOfText(std::string_view text) {
  learn::LinkList links;
  while (!text.empty()) {
    const std::string_view page = text.substr(0, text.find('\f'));
    for (const std::string_view url : learn::FindUrls(page)) links.Add(url);
    text.remove_prefix(std::min(page.size() + 1, text.size()));
  }
  return LinesOf('t', std::move(links));
}

std::string LinesOfQrCodes(std::span<const std::string> codes) {
  learn::LinkList links;
  for (const std::string& content : codes) {
    const std::string_view code = mail::Trim(content);
    if (!learn::SplitUrl(code).host.empty()) {
      links.Add(code);
    } else if (IsLinkWithoutScheme(code)) {
      links.Add("https://" + std::string(code));
    } else {
      for (const std::string_view url : learn::FindUrls(code)) links.Add(url);
    }
  }
  return LinesOf('h', std::move(links));
}

std::vector<learn::Url> ParseLinkLines(std::string_view lines) {
  std::vector<learn::Url> links;
  // A line without its end was cut when its writer was stopped.
  lines = lines.substr(0, lines.substr(0, kLinkLinesBytesMax).rfind('\n') + 1);
  while (!lines.empty() && links.size() < 3 * learn::LinkList::kLinksMax) {
    const std::string_view line = TakeLine(&lines);
    const std::size_t space = line.find(' ');
    if (space == std::string_view::npos || space < 2 || space > 1 + learn::LinkList::kHostBytesMax) continue;
    learn::Url& link = links.emplace_back();
    link.url = mail::ToUtf8(base::CutText(line.substr(space + 1), kLinkUrlBytesMax), {});
    link.host = mail::ToUtf8(line.substr(1, space - 1), {});
    link.is_in_text = line.front() == 't';
  }
  return links;
}

}  // namespace filter::decoder
