#include "filter/learn/text/urls.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "mail/ascii.h"
#include "mail/byte_search.h"
#include "mail/eight_bytes.h"

namespace filter::learn {
namespace {

constexpr std::size_t kUrlBytesMax = 1024;  // The rest is left out.
constexpr std::size_t kHostBytesMax = 255;

// Where an address begins that stands in the word; npos: none does.
std::size_t BeginOfUrl(std::string_view word) {
  std::size_t begin = word.find("://");
  if (begin == std::string_view::npos) return mail::StartsWithIgnoreCase(word, "www.") ? 0 : begin;
  while (begin > 0 && mail::IsAsciiAlnum(word[begin - 1])) --begin;
  return begin;
}

// The first '.' or ':' from `from` on that may be part of an address's beginning.
std::size_t FindMark(std::string_view text, char mark, std::size_t from) {
  const auto may_begin = [text](std::size_t at) {
    return text.substr(at).starts_with("://") || (at >= 3 && mail::StartsWithIgnoreCase(text.substr(at - 3), "www."));
  };
  std::size_t at = text.find(mark, from);
  while (at != std::string_view::npos && !may_begin(at)) at = text.find(mark, at + 1);
  return at;
}

// Browsers take any number of slashes and backslashes behind these schemes.
std::string_view BehindScheme(std::string_view url) {
  constexpr std::array<std::string_view, 4> kSchemes = {"https:", "http:", "ftp:", "//"};
  for (const std::string_view scheme : kSchemes) {
    if (!mail::StartsWithIgnoreCase(url, scheme)) continue;
    return url.substr(std::min(url.find_first_not_of("/\\", scheme.size()), url.size()));
  }
  return mail::StartsWithIgnoreCase(url, "www.") ? url : std::string_view();
}

std::string PlainHost(std::string_view host) {
  std::string plain(host);
  char* out = plain.data();
  for (std::size_t at = 0; at < host.size(); ++at) {
    auto byte = static_cast<unsigned char>(host[at]);
    if (byte == '%' && at + 2 < host.size()) {
      const char* const digits = host.data() + at + 1;
      unsigned char escaped = 0;
      const bool is_escape = std::from_chars(digits, digits + 2, escaped, 16).ptr == digits + 2;
      byte = is_escape ? escaped : '%';
      at += is_escape ? 2 : 0;
    }
    if (byte > ' ') *out++ = mail::LowerAscii(static_cast<char>(byte));
  }
  plain.resize(static_cast<std::size_t>(out - plain.data()));
  if (plain.ends_with('.')) plain.pop_back();
  return plain;
}

}  // namespace

UrlParts SplitUrl(std::string_view url) {
  url = BehindScheme(mail::Trim(url));
  std::string_view host = url.substr(0, mail::FindAnyOf<'/', '\\', '?', '#'>(url));
  UrlParts parts{.rest = url.substr(host.size())};
  if (host.contains('@')) {
    const std::size_t at = host.rfind('@');
    parts.user = host.substr(0, at);
    host.remove_prefix(at + 1);
  }
  const std::size_t colon = host.ends_with(']') || !host.contains(':') ? std::string_view::npos : host.rfind(':');
  if (colon != std::string_view::npos) parts.port = host.substr(colon + 1);
  parts.host = host.substr(0, colon);
  return parts;
}

Url MakeUrl(std::string_view url) {
  // Browsers ignore tabs and line breaks anywhere, and control characters at the beginning (URL Standard §4.4).
  std::string plain;
  if (mail::FindControl(url) < url.size()) {
    plain = {std::ranges::find_if(url, [](unsigned char c) { return c > ' '; }), url.end()};
    std::erase_if(plain, [](char c) { return c != ' ' && mail::IsSpace(c); });
    url = plain;
  }
  // The host is taken from the whole URL, and its end is kept: padding before it must not push it out of sight.
  std::string host = PlainHost(SplitUrl(url).host);
  if (host.size() > kHostBytesMax) host = host.substr(host.size() - kHostBytesMax);
  return {.url = std::string(mail::Trim(url).substr(0, kUrlBytesMax)), .host = std::move(host)};
}

bool EndsUrl(char c) {
  static constexpr auto kEnds = [] {
    std::array<bool, 256> ends{};
    for (const char end : std::string_view(" \t\r\n<>\"'`()[]{}")) ends[static_cast<unsigned char>(end)] = true;
    return ends;
  }();
  return kEnds[static_cast<unsigned char>(c)];
}

std::vector<std::string_view> FindUrls(std::string_view text) {
  std::vector<std::string_view> urls;
  std::size_t colon = FindMark(text, ':', 0);
  std::size_t dot = FindMark(text, '.', 0);
  for (std::size_t mark = 0; (mark = std::min(colon, dot)) != std::string_view::npos;) {
    std::size_t first = mark;
    std::size_t end = mark;
    while (first > 0 && !EndsUrl(text[first - 1])) --first;
    while (end < text.size() && !EndsUrl(text[end])) ++end;
    if (colon < end) colon = FindMark(text, ':', end);
    if (dot < end) dot = FindMark(text, '.', end);
    std::string_view word = text.substr(first, end - first);
    while (!word.empty() && std::string_view(".,;:!?").contains(word.back())) word.remove_suffix(1);
    const std::size_t begin = BeginOfUrl(word);
    if (begin != std::string_view::npos) urls.push_back(word.substr(begin));
  }
  return urls;
}

}  // namespace filter::learn
