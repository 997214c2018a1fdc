#include "accounts/domain/domain_identity.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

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

std::vector<std::string> NamesOfDomain(const store::SiteTable& table, std::string_view domain) {
  std::vector<std::string> names{std::string(domain)};
  const std::optional<DomainIdentity> row = FindRow<DomainIdentity>(table, domain);
  if (row && !row->other_name.empty()) names.push_back(row->other_name);
  std::ranges::sort(names);
  return names;
}

// A domain may get an earlier name again.
std::set<std::string> EarlierAndPresentNames(const store::SiteTable& table, std::string_view domain) {
  std::set<std::string> names;
  for (std::string name : NamesOfDomain(table, domain)) {
    while (!name.empty() && names.insert(name).second) name = IdentityOfDomain(table, name).former_name;
  }
  return names;
}

}  // namespace accounts
