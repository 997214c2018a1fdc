#include "net/url.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <string>
#include <string_view>

namespace net {

std::string Url::Authority() const {
  const std::string name = host.contains(':') ? '[' + host + ']' : host;
  return port == 0 ? name : name + ':' + std::to_string(port);
}

base::Result<Url> ParseUrl(std::string_view text) {
  const base::Error invalid(base::Errc::kInvalid, "it is not a URL of the form scheme://host:port/path");
  const std::size_t colon = text.find("://");
  const auto is_odd = [](unsigned char c) { return c <= ' ' || c > '~'; };
  if (colon == 0 || colon == std::string_view::npos || std::ranges::any_of(text, is_odd)) return base::Error(invalid);
  Url url;
  for (const char c : text.substr(0, colon)) url.scheme += static_cast<char>(c | ' ');
  text.remove_prefix(colon + 3);
  std::string_view host = text.substr(0, text.find('/'));
  url.path = text.substr(host.size());
  if (host.contains('@')) return base::Error(base::Errc::kInvalid, "a user or a password does not belong into the URL");
  if (const std::size_t at = host.rfind(':'); at != std::string_view::npos && !host.ends_with(']')) {
    const auto [end, error] = std::from_chars(host.data() + at + 1, host.data() + host.size(), url.port);
    if (error != std::errc() || end != host.data() + host.size() || url.port == 0) return base::Error(invalid);
    host = host.substr(0, at);
  }
  url.host = host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
  return url;
}

}  // namespace net
