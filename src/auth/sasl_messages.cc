#include "auth/sasl_messages.h"

#include <algorithm>
#include <cstddef>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "base/hex.h"
#include "mail/ascii.h"

namespace auth {
namespace {

using base::Errc;
using base::Error;
using base::Result;

// Of pairs that each end with ^A. Empty: there is no such key.
std::string_view ValueOfKey(std::string_view pairs, std::string_view key_and_sign) {
  for (const auto pair : std::views::split(pairs, '\x01')) {
    const std::string_view text(pair);
    if (text.starts_with(key_and_sign)) return text.substr(key_and_sign.size());
  }
  return {};
}

Result<BearerCredentials> WithToken(std::string address, std::string_view pairs) {
  constexpr std::string_view kScheme = "Bearer ";
  const std::string_view field = ValueOfKey(pairs, "auth=");
  const std::string_view token =
      mail::StartsWithIgnoreCase(field, kScheme) ? mail::Trim(field.substr(kScheme.size())) : "";
  if (token.empty() || !std::ranges::all_of(token, [](char c) { return c > ' ' && c < 0x7f; })) {
    return Error(Errc::kInvalid, "the message has no auth=Bearer TOKEN");
  }
  return BearerCredentials{.address = std::move(address), .token = std::string(token)};
}

}  // namespace

Result<PlainCredentials> ParsePlain(std::string_view message) {
  const Error malformed(Errc::kInvalid, "the PLAIN message is not authzid NUL authcid NUL password");
  const std::size_t first = message.find('\0');
  if (first == std::string_view::npos) return Error(malformed);
  const std::size_t second = message.find('\0', first + 1);
  if (second == std::string_view::npos) return Error(malformed);
  const std::string_view authzid = message.substr(0, first);
  const std::string_view authcid = message.substr(first + 1, second - first - 1);
  const std::string_view password = message.substr(second + 1);
  if (authcid.empty() || password.empty() || password.contains('\0')) return Error(malformed);
  return PlainCredentials{.address = std::string(authcid),
                          .password = std::string(password),
                          .acts_as = std::string(authzid == authcid ? std::string_view() : authzid)};
}

Result<BearerCredentials> ParseOauthBearer(std::string_view message) {
  std::string_view header = message.substr(0, message.find('\x01'));
  const std::string_view pairs = message.substr(header.size());
  if (!header.starts_with("n,") && !header.starts_with("y,")) {
    return Error(Errc::kInvalid, "the OAUTHBEARER message has no GS2 header, or asks for channel binding");
  }
  header.remove_prefix(2);
  header = header.substr(0, header.find(','));
  // RFC 5801 §4: "=2C" and "=3D". Some clients follow the example of RFC 7628 §4.3, which has "user=".
  const std::string_view name = header.substr(std::min(header.find('='), header.size()));
  return WithToken(base::UnescapeHex(name.substr(name.empty() ? 0 : 1), '='), pairs);
}

Result<BearerCredentials> ParseXoauth2(std::string_view message) {
  return WithToken(std::string(ValueOfKey(message, "user=")), message);
}

}  // namespace auth
