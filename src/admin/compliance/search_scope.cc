#include "admin/compliance/search_scope.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domain/rename.h"
#include "accounts/lifecycle/removal.h"
#include "mail/address/archive_shard.h"
#include "mail/address/removed_address.h"

namespace admin {
namespace {

using async::Task;
using base::Result;
using SearchedAccounts = std::vector<SearchedAccount>;

// An order is one of these and then an address, or the key of a removal. Removed accounts come last, so one that is
// removed during a search is still found.
constexpr char kOrderOfLive = 'a';
constexpr char kOrderOfRemoved = 'b';
constexpr std::uint32_t kScopeRowsAtOnce = 1000;

Task<Result<SearchedAccounts>> ListLiveAccounts(gateway::Client* mail, const SearchScope* scope, std::string after,
                                                std::uint32_t limit) {
  SearchedAccounts found;
  const auto add = [&found](const store::Account& account) {
    found.push_back({.id = account.id, .address = account.address, .order = kOrderOfLive + account.address});
  };
  if (scope->addresses.empty() || !scope->domains.empty()) {
    const store::AccountQuery query{.after = after, .limit = limit, .domains = scope->domains};
    ASSIGN_OR_CO_RETURN(const auto listed, co_await mail->SearchAccounts(query));
    for (const store::ListedAccount& one : listed) add(one.account);
  }
  for (const std::string& address : scope->addresses) {
    if (address <= after || mail::IsRemovedAddress(address) || mail::IsShardAddress(address)) continue;
    const Result<store::Account> account = co_await mail->FindAccount(address);
    if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
    if (account) add(*account);
  }
  std::ranges::sort(found, {}, &SearchedAccount::order);
  found.erase(std::ranges::unique(found, {}, &SearchedAccount::id).begin(), found.end());
  found.resize(std::min<std::size_t>(found.size(), limit));
  co_return found;
}

bool IsRemovalInScope(const store::SiteTable& table, const SearchScope& scope, const accounts::Removal& removal) {
  const auto is_its_domain = [&](std::string_view name) {
    return accounts::DomainIdOf(table, name) == removal.domain_id;
  };
  if (scope.addresses.empty() && scope.domains.empty()) return true;
  if (std::ranges::any_of(scope.domains, is_its_domain)) return true;
  const std::string current = accounts::AddressToReturnTo(table, removal);
  return std::ranges::any_of(scope.addresses, [&](const std::string& address) {
    return (address == current || address == removal.address) &&
           (!scope.is_confined || is_its_domain(accounts::DomainOf(address)));
  });
}

Task<Result<SearchedAccounts>> ListRemovedAccounts(gateway::Client* mail, const SearchScope* scope, std::string after) {
  SearchedAccounts found;
  for (store::ValueQuery query{.after = std::move(after), .limit = kScopeRowsAtOnce}; found.empty();) {
    ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<accounts::Removal>(mail, query));
    if (rows.empty()) break;
    for (const auto& [key, removal] : rows) {
      if (!IsRemovalInScope(mail->site_table(), *scope, removal)) continue;
      found.push_back({accounts::AccountOfKey(key), accounts::AddressToReturnTo(mail->site_table(), removal), true,
                       kOrderOfRemoved + key});
    }
    query.after = rows.back().first;
  }
  co_return found;
}

// Returns the end of a sentence with the new address of the scope's one account, or an empty text. A caller who is
// confined to domains must not learn an address in another one.
std::string DescribeRename(const store::SiteTable& table, const SearchScope& scope) {
  if (scope.addresses.empty()) return {};
  const std::string& former = scope.addresses.front();
  const std::string current = accounts::CurrentAddress(table, accounts::AddressAfterDomainRename(table, former));
  const bool is_hidden = scope.is_confined && accounts::DomainOf(current) != accounts::DomainOf(former);
  return current == former || is_hidden ? "" : "; it has been renamed to " + current;
}

}  // namespace

Task<Result<SearchedAccounts>> SearchScope::List(gateway::Client* mail, std::string after, std::uint32_t limit) const {
  if (after.starts_with(kOrderOfRemoved)) co_return co_await ListRemovedAccounts(mail, this, after.substr(1));
  ASSIGN_OR_CO_RETURN(SearchedAccounts live, co_await ListLiveAccounts(mail, this, after.erase(0, 1), limit));
  if (!live.empty()) co_return live;
  co_return co_await ListRemovedAccounts(mail, this, {});
}

Task<Result<SearchedAccounts>> SearchScope::ListAll(gateway::Client* mail) const {
  SearchedAccounts all;
  for (;;) {
    ASSIGN_OR_CO_RETURN(const SearchedAccounts some,
                        co_await List(mail, all.empty() ? std::string() : all.back().order, kScopeRowsAtOnce));
    if (some.empty()) co_return all;
    all.insert(all.end(), some.begin(), some.end());
  }
}

Task<Result<std::uint64_t>> SearchScope::Count(gateway::Client* mail) const {
  std::uint64_t count = 0;
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const SearchedAccounts some, co_await List(mail, after, kScopeRowsAtOnce));
    if (some.empty()) co_return count;
    count += some.size();
    after = some.back().order;
  }
}

Task<Result<>> SearchScope::CheckEachHasAccounts(gateway::Client* mail) const {
  std::vector<std::pair<std::string, SearchScope>> parts;
  for (const std::string& address : addresses)
    parts.emplace_back(address, SearchScope{.addresses = {address}, .is_confined = is_confined});
  for (const std::string& domain : domains) parts.emplace_back("in " + domain, SearchScope{.domains = {domain}});
  for (const auto& [name, part] : parts) {
    ASSIGN_OR_CO_RETURN(const SearchedAccounts first, co_await part.List(mail, {}, 1));
    if (first.empty())
      co_return base::Error(base::Errc::kNotFound,
                            "there is no account " + name + DescribeRename(mail->site_table(), part));
  }
  co_return Result<>();
}

}  // namespace admin
