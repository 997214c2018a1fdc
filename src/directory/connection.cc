#include "directory/connection.h"

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "directory/ldap_connection.h"
#include "directory/sql_connection.h"
#include "mail/address.h"
#include "mail/ascii.h"

namespace directory {

base::Result<std::unique_ptr<Connection>> Connect(const Settings* settings, net::SocketBreaker* breaker) {
  return settings->IsLdap() ? ConnectToLdap(settings, breaker) : ConnectToSql(settings, breaker);
}

std::optional<std::string> CanonicalAddress(std::string_view text) {
  const auto address = mail::Address::Parse(mail::Trim(text), {.utf8 = true});
  return address ? std::optional(address->CanonicalKey()) : std::nullopt;
}

std::optional<std::uint64_t> ParseQuota(std::string_view text) {
  text = mail::Trim(text);
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const std::string_view unit = mail::Trim(text.substr(static_cast<std::size_t>(end - text.data())));
  if (error != std::errc() || number == UINT64_MAX) return std::nullopt;
  if (unit.empty() || mail::LowerAscii(unit.front()) == 's') return number;
  const std::size_t power = std::string_view("bkmgt").find(mail::LowerAscii(unit.front()));
  if (power == std::string_view::npos || number > UINT64_MAX >> (10 * power)) return std::nullopt;
  return number << (10 * power);
}

}  // namespace directory
