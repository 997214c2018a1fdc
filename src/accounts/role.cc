#include "accounts/role.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/rights/search_right.h"
#include "mail/address/address.h"
#include "mail/address/archive_shard.h"
#include "mail/text/typed_text.h"

namespace accounts {

base::Result<Role> Role::Parse(std::string_view level_name, std::vector<std::string> domains) {
  const auto invalid = [](std::string text) { return base::Error(base::Errc::kInvalid, std::move(text)); };
  const auto* const found = std::ranges::find(kLevelNames, level_name);
  if (found == kLevelNames.end())
    return invalid(fmt::format("the role must be one of {}", fmt::join(kLevelNames, ", ")));
  Role role{.level = static_cast<Level>(found - kLevelNames.begin()), .domains = std::move(domains)};
  if (role.level == Level::kDomainAdministrator && role.domains.empty())
    return invalid("the role domain-admin needs at least one domain");
  if ((role.level == Level::kUser || role.level == Level::kAdministrator) && !role.domains.empty()) {
    return invalid("only the roles domain-admin and helpdesk take domains");
  }
  if (role.domains.size() > kDomainsMax) return invalid(fmt::format("a role has at most {} domains", kDomainsMax));
  for (std::string& domain : role.domains) {
    ASSIGN_OR_RETURN(domain, mail::CanonicalDomain(mail::TypedAddress(domain), {.utf8 = true}));
  }
  std::ranges::sort(role.domains);
  role.domains.erase(std::ranges::unique(role.domains).begin(), role.domains.end());
  return role;
}

bool Role::HasDomain(std::string_view domain) const {
  return level != Level::kUser && (domains.empty() || std::ranges::count(domains, domain) > 0);
}

bool Role::Covers(std::string_view address, const Role& other) const {
  if (!HasDomain(DomainOf(address)) || other.level > level) return false;
  if (other.level == Level::kUser || domains.empty()) return true;
  return !other.domains.empty() && std::ranges::includes(domains, other.domains);
}

async::Task<base::Result<Role>> ReadRole(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const std::optional<Role> role, co_await ReadRow<Role>(mail, KeyOf(account)));
  co_return role.value_or(Role());
}

async::Task<base::Result<bool>> IsOrWasArchive(const Site* site, store::Account account) {
  if (mail::IsShardAddress(account.address)) co_return true;
  for (std::string& archive : site->addresses()->ArchivesOf({})) {
    if (CurrentAddress(site->mail->site_table(), std::move(archive)) == account.address) co_return true;
  }
  ASSIGN_OR_CO_RETURN(const std::optional<ArchiveMark> mark,
                      co_await gateway::ReadRecord<ArchiveMark>(site->mail, account.id));
  co_return mark.has_value();
}

async::Task<base::Result<bool>> MayManage(const Site* site, Role role, store::Account account) {
  if (role.level == Level::kAdministrator) co_return true;
  ASSIGN_OR_CO_RETURN(const bool is_archive, co_await IsOrWasArchive(site, account));
  ASSIGN_OR_CO_RETURN(const Role other, co_await ReadRole(site->mail, account.id));
  ASSIGN_OR_CO_RETURN(const auto search_right, co_await ReadRow<SearchRight>(site->mail, KeyOf(account.id)));
  co_return !is_archive && !search_right && role.Covers(account.address, other);
}

}  // namespace accounts
