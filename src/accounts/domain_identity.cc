#include "accounts/domain_identity.h"

#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "auth/scram_keys.h"
#include "base/bytes.h"

namespace accounts {

DomainIdentity IdentityOfDomain(const store::SiteTable& table, std::string_view domain) {
  if (const std::optional<DomainIdentity> row = FindRow<DomainIdentity>(table, domain)) return *row;
  const auto digest = auth::ScramDigest(domain);
  return {.id = base::Decoder(auth::View(digest)).U64()};
}

std::string DomainIdOf(const store::SiteTable& table, std::string_view domain) {
  return fmt::format("{:016x}", IdentityOfDomain(table, domain).id);
}

}  // namespace accounts
