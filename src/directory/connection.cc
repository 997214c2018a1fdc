#include "directory/connection.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/size.h"
#include "directory/ldap_connection.h"
#include "directory/sql_connection.h"
#include "mail/address/address.h"
#include "mail/ascii.h"

namespace directory {

base::Result<std::unique_ptr<Connection>> Connect(const Settings* settings, const Endpoint& endpoint,
                                                  const base::Clock* clock, net::SocketBreaker* breaker) {
  return settings->IsLdap() ? ConnectToLdap(settings, endpoint, clock, breaker)
                            : ConnectToSql(settings, endpoint, breaker);
}

std::optional<std::string> CanonicalAddress(std::string_view text) {
  const auto address = mail::Address::Parse(mail::Trim(text), {.utf8 = true});
  return address ? std::optional(address->CanonicalKey()) : std::nullopt;
}

std::optional<std::uint64_t> ParseQuota(std::string_view text) {
  text = mail::Trim(text);
  // Only the first letter of a unit counts, as in "500 megabytes". Courier ends its bytes with an S.
  const auto unit = std::ranges::find_if(text, mail::IsAsciiAlpha);
  const bool has_unit = unit != text.end() && mail::LowerAscii(*unit) != 's';
  const base::Result<std::uint64_t> bytes = base::ParseSize(std::string_view(text.begin(), unit + (has_unit ? 1 : 0)));
  return bytes && *bytes != UINT64_MAX ? std::optional(*bytes) : std::nullopt;
}

}  // namespace directory
