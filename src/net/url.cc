#include "net/url.h"

#include <string>
#include <string_view>

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

namespace net {

std::string Url::Authority() const {
  const std::string name = host.contains(':') ? '[' + host + ']' : host;
  return port == 0 ? name : name + ':' + std::to_string(port);
}

base::Result<Url> ParseUrl(std::string_view text) {
  const auto parsed = boost::urls::parse_uri(text);
  if (parsed && parsed->has_userinfo()) {
    return base::Error(base::Errc::kInvalid, "a user or a password does not belong into the URL");
  }
  // A port beyond 65535 is read as 0.
  if (!parsed || !parsed->has_authority() || (parsed->has_port() && parsed->port_number() == 0)) {
    return base::Error(base::Errc::kInvalid, "it is not a URL of the form scheme://host:port/path");
  }
  Url url{.host = std::string(parsed->encoded_host_address()), .port = parsed->port_number()};
  for (const char c : parsed->scheme()) url.scheme += static_cast<char>(c | ' ');
  url.path = parsed->encoded_resource();
  if (!url.path.empty() && !url.path.starts_with('/')) url.path.insert(0, "/");
  return url;
}

}  // namespace net
