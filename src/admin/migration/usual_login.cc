#include "admin/migration/usual_login.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/domains.h"
#include "accounts/import/migration_row.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/tenure.h"
#include "accounts/used_address.h"
#include "mail/ascii.h"

namespace admin {
namespace {

using base::Result;

// Each of these finders returns a description of the other owner, or an empty text.
using OtherOwner = async::Task<Result<std::string>>;

std::string LatestNameOfDomain(const store::SiteTable& table, std::string domain) {
  for (std::set<std::string> seen; seen.insert(domain).second;) {
    if (std::string next = accounts::NewNameOfDomain(table, domain); !next.empty()) domain = std::move(next);
  }
  return domain;
}

// `other` has the same local part.
bool HasSameLogin(const MigrateParts& parts, std::string_view address, std::string_view other) {
  const auto domain_of = [&table = parts.mail()->site_table()](std::string_view one) {
    return LatestNameOfDomain(table, std::string(accounts::DomainOf(one)));
  };
  return parts.settings().logs_in_with_local_part || domain_of(other) == domain_of(address);
}

// A restored account is the same person under a new id.
OtherOwner FindEarlierOwnerOfLogin(const MigrateParts* parts, std::string address) {
  const Result<store::Account> own = co_await parts->mail()->FindAccount(address);
  if (!accounts::IsNotFound(own)) CO_RETURN_IF_ERROR(own);
  const store::ValueQuery query{.prefix = address.substr(0, address.rfind('@') + 1), .limit = store::kSiteRowsMax};
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<accounts::Tenures>(parts->mail(), query));
  const store::SiteTable& table = parts->mail()->site_table();
  const auto is_of_another = [&](const accounts::Tenure& tenure) {
    return !own || accounts::LatestIdOf(table, tenure.account) != own->id;
  };
  for (const auto& [former, tenures] : rows) {
    if (HasSameLogin(*parts, address, former) && std::ranges::any_of(tenures.ended, is_of_another))
      co_return "an earlier owner of " + former;
  }
  co_return std::string();
}

// Many servers accept an alias as the login of the mailbox that it leads to.
OtherOwner FindForgottenOwnerOfLogin(const MigrateParts* parts, std::string address) {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListUsedAddresses(parts->mail(), address));
  for (const auto& [former, row] : rows) {
    if (HasSameLogin(*parts, address, former))
      co_return (row.was_alias ? "the account that had the alias " : "an earlier owner of ") + former;
  }
  co_return std::string();
}

OtherOwner FindOwnerOfLocalPart(const MigrateParts* parts, std::string address) {
  constexpr std::uint32_t kComparedDomainsMax = 100'000;
  if (!parts->settings().logs_in_with_local_part) co_return std::string();
  ASSIGN_OR_CO_RETURN(const auto managed,
                      co_await accounts::ListRows<accounts::Domain>(parts->mail(), {.limit = kComparedDomainsMax}));
  std::vector<std::string> domains = *parts->accounts->configured_domains;
  for (const auto& [name, domain] : managed) domains.push_back(name);
  const std::string login = UsualLogin(*parts, address);
  for (const std::string& domain : domains) {
    const Result<store::Account> other = co_await parts->mail()->FindAccount(fmt::format("{}@{}", login, domain));
    if (accounts::IsNotFound(other)) continue;
    CO_RETURN_IF_ERROR(other);
    if (other->address != address) co_return other->address;
  }
  co_return std::string();
}

OtherOwner FindAccountListedWithLogin(const MigrateParts* parts, std::string address) {
  const auto search = [table = &parts->mail()->site_table(), login = UsualLogin(*parts, address), address] {
    std::string found;
    table->ForEach(accounts::Migration::kName, [&](std::string_view other, std::string_view bytes) {
      const auto row = base::DecodeRecord<accounts::Migration>(bytes);
      if (row && other != address && mail::EqualsIgnoreCase(row->record.login, login)) found = other;
    });
    return found;
  };
  co_return co_await parts->accounts->site->worker->Run(search);
}

}  // namespace

std::string UsualLogin(const MigrateParts& parts, const std::string& address) {
  return parts.settings().logs_in_with_local_part ? address.substr(0, address.rfind('@')) : address;
}

async::Task<Result<>> CheckUsualLoginIsOwn(const MigrateParts* parts, std::string address) {
  for (const auto find :
       {FindEarlierOwnerOfLogin, FindForgottenOwnerOfLogin, FindOwnerOfLocalPart, FindAccountListedWithLogin}) {
    ASSIGN_OR_CO_RETURN(const std::string other, co_await find(parts, address));
    if (other.empty()) continue;
    co_return base::Error(base::Errc::kExists,
                          fmt::format("the login {} could also be that of {}; if this account has mail at the old "
                                      "server, give its login with --login",
                                      UsualLogin(*parts, address), other));
  }
  co_return Result<>();
}

}  // namespace admin
