// What the events of an account do to its role, and to its use as an archive.
#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/domains.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/login/login_state.h"
#include "accounts/role.h"
#include "mail/address/address.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

Task<Result<bool>> IsUnlocked(gateway::Client* mail, store::AccountId id) {
  const Result<store::Account> account = co_await mail->FindAccount(id);
  if (IsNotFound(account)) co_return false;
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await mail->FindCredentials(account->address));
  co_return !LoginState::Of(credentials.password_hash).is_locked;
}

bool IsDemotion(const Role& from, const Role& to) {
  if (to.level < from.level) return true;
  if (from.level == Level::kUser || to.domains.empty()) return false;
  return from.domains.empty() || !std::ranges::includes(to.domains, from.domains);
}

Task<Result<>> DetachRole(const Site* site, AccountChange* change) {
  const std::optional<Role> role = FindRow<Role>(site->mail->site_table(), KeyOf(change->account.id));
  if (role) CO_RETURN_IF_ERROR(co_await KeepForUndelete(site, change, {PutDetached("own", *role)}));
  co_return co_await RemoveRowOfAccount<Role>(site, change);
}

Task<Result<>> ReturnRole(const Site* site, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(auto roles, co_await ListDetached<Role>(site, change));
  if (roles.empty()) co_return Result<>();
  Role& role = roles.front().second;
  const bool is_limited = !role.domains.empty();
  const std::size_t gone = std::erase_if(role.domains, [&](const std::string& domain) {
    return IsFormerDomain(site->mail->site_table(), domain) || !IsDomainAsAtRemoval(site, *change, domain);
  });
  if (gone > 0) change->Warn("its role does not come back for domains that were removed or renamed meanwhile");
  if (is_limited && role.domains.empty()) co_return Result<>();
  co_return co_await Commit(site, {PutRow(KeyOf(change->account.id), role)});
}

bool LeadsTo(const Site* site, const std::string& archive, const std::string& account) {
  const auto address = mail::Address::Parse(archive, mail::kStoredAddress);
  return address && CurrentAddress(site->mail->site_table(), site->addresses()->AccountOf(*address)) == account;
}

Task<Result<>> RenameArchive(const Site* site, AccountChange* change) {
  for (const std::string& archive : site->addresses()->ArchivesOf({})) {
    if (archive == change->old_address)
      change->Warn("mail.archive names its old address, which works only as long as that is an alias; change the key");
  }
  std::vector<store::ValueChange> changes;
  ASSIGN_OR_CO_RETURN(auto domains, co_await ListAllRows<Domain>(site->mail));
  for (auto& [name, domain] : domains) {
    if (domain.archive != change->old_address) continue;
    domain.archive = change->account.address;
    changes.push_back(PutRow(name, domain));
  }
  co_return co_await Commit(site, std::move(changes));
}

}  // namespace

Task<Result<>> CheckIsNoArchive(const Site* site, AccountChange* change) {
  const std::string& address = change->account.address;

  for (const std::string& archive : site->addresses()->ArchivesOf({})) {
    if (!LeadsTo(site, archive, address)) continue;
    CO_RETURN_IF_ERROR(change->Object(address + " is the site's archive, whose copies cannot be delivered without it",
                                      "change mail.archive in the configuration"));
  }
  ASSIGN_OR_CO_RETURN(const auto domains, co_await ListAllRows<Domain>(site->mail));
  for (const auto& [name, domain] : domains) {
    if (!LeadsTo(site, domain.archive, address)) continue;
    CO_RETURN_IF_ERROR(change->Object(
        fmt::format("{} is the archive of {}, whose copies cannot be delivered without it", address, name),
        "give the domain another archive, or none"));
  }
  co_return Result<>();
}

// Without that alias the copies would fail, or go to whoever gets the address next.
Result<> CheckIsNotFormerAddressOfArchive(const Site* site, const std::string& former) {
  const std::string current = CurrentAddress(site->mail->site_table(), former);
  if (current == former) return {};
  for (const std::string& archive : site->addresses()->ArchivesOf({})) {
    const auto address = mail::Address::Parse(archive, mail::kStoredAddress);
    if (archive != former && (!address || site->addresses()->AccountOf(*address) != former)) continue;
    return base::Error(base::Errc::kInvalid,
                       fmt::format("mail.archive reaches the archive only through its former address {}; set that key "
                                   "to {} and reload first",
                                   former, current));
  }
  return {};
}

Task<Result<>> CheckIsNotLastAdministrator(const Site* site, AccountChange* change) {
  const store::AccountId id = change->account.id;
  if (FindRow<Role>(site->mail->site_table(), KeyOf(id)).value_or(Role()).level != Level::kAdministrator)
    co_return Result<>();
  ASSIGN_OR_CO_RETURN(const bool counts, co_await IsUnlocked(site->mail, id));
  if (!counts) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const auto roles, co_await ListAllRows<Role>(site->mail));
  for (const auto& [key, role] : roles) {
    if (role.level != Level::kAdministrator || AccountOfKey(key) == id) continue;
    ASSIGN_OR_CO_RETURN(const bool remains, co_await IsUnlocked(site->mail, AccountOfKey(key)));
    if (remains) co_return Result<>();
  }
  co_return change->Object(
      change->account.address + " is the last administrator",
      "without one nobody can manage the site in the console, so give another account the role admin");
}

Task<Result<>> ChangeRole(const Site* site, Role role, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const Role old, co_await ReadRole(site->mail, change->account.id));
  if (role == old) co_return Result<>();
  const bool is_demotion = IsDemotion(old, role);
  if (is_demotion) CO_RETURN_IF_ERROR(co_await site->events->Check(Event::kDemotion, change));
  const std::string key = KeyOf(change->account.id);
  Result<> set = co_await Commit(site, {role == Role() ? RemoveRow<Role>(key) : PutRow(key, role)});
  if (!is_demotion) co_return set;
  co_return co_await site->events->RunAfter(std::move(set), Event::kDemotion, change);
}

void AddRoleHandlers(const Site* site) {
  AccountEvents* const events = site->events;
  for (const Event event : {Event::kLock, Event::kDemotion, Event::kRemoval, Event::kErasure})
    events->On("last administrator", event, std::bind_front(CheckIsNotLastAdministrator, site));
  events->On("role", Event::kRemoval, std::bind_front(DetachRole, site));
  for (const Event event : {Event::kUndelete, Event::kRestore})
    events->On("role", event, std::bind_front(ReturnRole, site));
  for (const Event event : {Event::kRemoval, Event::kErasure})
    events->On("use as an archive", event, std::bind_front(CheckIsNoArchive, site));
  events->On("archive setting", Event::kRename, std::bind_front(RenameArchive, site));
}

}  // namespace accounts
