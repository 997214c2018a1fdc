#include "jmap/webmail/remote_content.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "net/connector.h"
#include "net/ip_text.h"

namespace jmap {
namespace {

constexpr std::size_t kRemoteUrlBytesMax = 8192;

bool BeginsWithEscape(std::string_view text) {
  const auto is_hex = [](char c) { return std::string_view("0123456789abcdefABCDEF").contains(c); };
  return text.size() >= 3 && text[0] == '%' && is_hex(text[1]) && is_hex(text[2]);
}

// RFC 3986 §3.3 and §3.4.
std::string EscapeForUrl(std::string_view text) {
  std::string escaped;
  for (; !text.empty(); text.remove_prefix(1)) {
    const char c = text.front();
    if (mail::IsAsciiAlnum(c) || std::string_view("-._~!$&'()*+,;=:@/?").contains(c) || BeginsWithEscape(text)) {
      escaped += c;
    } else {
      escaped += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return escaped;
}

}  // namespace

std::optional<net::Url> ParseRemoteUrl(std::string_view text) {
  if (text.size() > kRemoteUrlBytesMax) return std::nullopt;
  base::Result<net::Url> url = net::ParseUrl(EscapeForUrl(mail::Trim(text.substr(0, text.find('#')))));
  if (!url || (url->scheme != "http" && url->scheme != "https")) return std::nullopt;
  if (!net::IsHostName(url->host) || net::IsIpAddress(url->host)) return std::nullopt;
  if (url->port != 0 && url->port != (url->scheme == "https" ? 443 : 80)) return std::nullopt;
  url->host = net::PlainName(url->host);
  url->port = 0;
  if (url->path.empty()) url->path = "/";
  return *std::move(url);
}

std::optional<net::Url> ResolveRemoteUrl(const net::Url& base, std::string_view location) {
  if (location.empty()) return std::nullopt;
  if (location.substr(0, location.find_first_of("/?#")).contains(':')) return ParseRemoteUrl(location);
  if (location.starts_with("//")) return ParseRemoteUrl(fmt::format("{}:{}", base.scheme, location));
  std::string_view kept = std::string_view(base.path).substr(0, base.path.find('?'));
  if (!location.starts_with('?')) kept = kept.substr(0, location.starts_with('/') ? 0 : kept.rfind('/') + 1);
  return ParseRemoteUrl(fmt::format("{}://{}{}{}", base.scheme, base.host, kept, location));
}

std::string_view RasterImageType(std::string_view content) {
  const auto has_at = [content](std::size_t offset, std::string_view mark) {
    return content.substr(std::min(offset, content.size())).starts_with(mark);
  };
  if (has_at(0, "\x89PNG\r\n\x1a\n")) return "image/png";
  if (has_at(0, "\xff\xd8\xff")) return "image/jpeg";
  if (has_at(0, "GIF87a") || has_at(0, "GIF89a")) return "image/gif";
  if (has_at(0, "RIFF") && has_at(8, "WEBP")) return "image/webp";
  if (has_at(4, "ftypavif") || has_at(4, "ftypavis")) return "image/avif";
  if (has_at(0, "BM") && has_at(6, {"\0\0\0\0", 4})) return "image/bmp";
  return has_at(0, {"\0\0\1\0", 4}) ? "image/x-icon" : "";
}

}  // namespace jmap
