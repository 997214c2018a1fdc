#include "accounts/lifecycle/removal.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domains.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/placement_check.h"
#include "accounts/lifecycle/uid_validities.h"
#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "accounts/tenure.h"
#include "base/log.h"
#include "mail/address/removed_address.h"

namespace accounts {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Task<Result<Removal>> PlanRemoval(const Site* site, const AccountChange* change) {
  const store::Account& account = change->account;
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(account.address));
  Removal row{.address = account.address,
              .domain_id = DomainIdOf(site->mail->site_table(), DomainOf(account.address)),
              .removed_at = site->clock->WallNow(),
              .is_replaced = change->is_replaced,
              .was_locked = LoginState::Of(credentials.password_hash).is_locked,
              .quota_bytes = account.own_quota.bytes,
              .quota_mails = account.own_quota.mails};
  ASSIGN_OR_CO_RETURN(row.role, co_await ReadRole(site->mail, account.id));
  ASSIGN_OR_CO_RETURN(const bool is_archive, co_await IsOrWasArchive(site, account));
  if (is_archive) row.role = {.level = Level::kAdministrator};
  co_return row;
}

// A former address has led to the account since the rename, and a removal frees it too.
Task<Result<>> EndAllTenures(const Site* site, store::Account account) {
  const Result<Profile> stored = co_await ReadProfile(site->mail, account);
  if (!IsNotFound(stored)) CO_RETURN_IF_ERROR(stored);
  const Profile profile = stored.value_or(Profile());
  for (const std::string& former : profile.former_addresses) {
    if (CurrentAddress(site->mail->site_table(), former) == account.address)
      CO_RETURN_IF_ERROR(co_await EndTenure(site, account.id, former));
  }
  co_return co_await EndTenure(site, account.id, account.address);
}

// The address is freed last, so that its next owner finds nothing to inherit.
Task<Result<>> FinishRemoval(const Site* site, Removal row, AccountChange* change) {
  const store::Account account = change->account;
  const std::string reserved = RemovedAddressOf(account.id);
  change->is_undoable = true;
  change->is_replaced = row.is_replaced;
  if (account.address != reserved) {
    row.address = account.address;
    CO_RETURN_IF_ERROR(co_await EndAllTenures(site, account));
    CO_RETURN_IF_ERROR(
        co_await site->events->RunAfter(co_await SetLockOf(site, account.address, true), Event::kRemoval, change));
    CO_RETURN_IF_ERROR(co_await RecordUidValidities(site, account));
    CO_RETURN_IF_ERROR(co_await site->mail->RenameAccount(account, reserved));
  }
  CO_RETURN_IF_ERROR(co_await EndTenure(site, account.id, row.address));
  // Otherwise it could count as a full account, which no listing would name.
  CO_RETURN_IF_ERROR(co_await site->mail->SetQuota(reserved, {.bytes = 0, .mails = 0}));
  row.step = Removal::Step::kRemoved;
  co_return co_await Commit(site, {PutRow(KeyOf(account.id), row)});
}

// The lock is lifted last, so that nobody logs in before all restrictions are back.
Task<Result<>> FinishUndelete(const Site* site, store::Account account, Removal row, AccountChange* change) {
  const std::string reserved = RemovedAddressOf(account.id);
  if (account.address == reserved) {
    Result<> renamed = co_await CheckNothingIsHidden(site, row.new_address, account.id, {});
    if (renamed) renamed = co_await site->mail->RenameAccount(account, row.new_address);
    if (!renamed && renamed.error().code() == Errc::kExists) {
      row.step = Removal::Step::kRemoved;
      CO_RETURN_IF_ERROR(co_await Commit(site, {PutRow(KeyOf(account.id), row)}));
    }
    CO_RETURN_IF_ERROR(renamed);
    account.address = row.new_address;
  }
  account.own_quota = {.bytes = row.quota_bytes, .mails = row.quota_mails};
  CO_RETURN_IF_ERROR(co_await site->mail->SetQuota(account.address, account.own_quota));
  change->account = account;
  change->old_address = row.address;
  CO_RETURN_IF_ERROR(co_await site->events->Run(Event::kUndelete, change));
  CO_RETURN_IF_ERROR(co_await ForgetDetached(site, account.id));
  CO_RETURN_IF_ERROR(co_await SetLockOf(site, account.address, row.was_locked));
  co_return co_await Commit(site, {RemoveRow<Removal>(KeyOf(account.id)), RemoveRow<store::Placement>(reserved)});
}

Task<Result<>> RemoveRowsOfRemoval(const Site* site, store::AccountId id) {
  if (!site->mail->site_table().Find(Removal::kName, KeyOf(id))) co_return Result<>();
  co_return co_await Commit(site, {RemoveRow<Removal>(KeyOf(id)), RemoveRow<store::Placement>(RemovedAddressOf(id))});
}

Task<Result<Removal>> ReadSettledRemoval(const Site* site, store::AccountId id) {
  CO_RETURN_IF_ERROR(co_await ResumeRemoval(site, id));
  ASSIGN_OR_CO_RETURN(std::optional<Removal> row, co_await ReadRow<Removal>(site->mail, KeyOf(id)));
  if (!row) co_return Error(Errc::kNotFound, "this account has just been purged or undeleted");
  co_return *std::move(row);
}

}  // namespace

Task<Result<>> SetLockOf(const Site* site, std::string address, bool is_locked) {
  CO_RETURN_IF_ERROR(co_await EditLogin(site->mail, std::move(address), [is_locked](LoginState* state, std::string*) {
    state->is_locked = is_locked;
    return Result<>();
  }));
  co_return Result<>();
}

std::string RemovedAddressOf(store::AccountId account) {
  return fmt::format("{}@{}", KeyOf(account), mail::kRemovedDomain);
}

std::string OwnAddressOf(const store::SiteTable& table, const store::Account& account) {
  const auto row = mail::IsRemovedAddress(account.address) ? FindRow<Removal>(table, KeyOf(account.id)) : std::nullopt;
  return row ? row->address : account.address;
}

std::string AddressToReturnTo(const store::SiteTable& table, const Removal& row) {
  if (row.new_address.empty()) return row.address;
  const std::string domain(DomainOf(row.new_address));
  if (DomainIdOf(table, domain) != row.domain_id) return row.address;
  return row.address.substr(0, row.address.rfind('@') + 1) + domain;
}

bool IsDomainAsAtRemoval(const Site* site, const AccountChange& change, std::string_view domain) {
  const store::SiteTable& table = site->mail->site_table();
  const std::optional<Removal> row = FindRow<Removal>(table, KeyOf(change.account.id));
  if (!row && !change.purged) return false;
  if (!site->addresses()->IsLocalDomain(domain) && !IsFormerDomain(table, domain)) return false;
  return IdentityOfDomain(table, domain).since <= (change.purged ? change.purged->removed_at : row->removed_at);
}

Task<Result<>> SetAccountAside(const Site* site, AccountChange* change) {
  const store::AccountId id = change->account.id;
  ASSIGN_OR_CO_RETURN(std::optional<Removal> row, co_await ReadRow<Removal>(site->mail, KeyOf(id)));
  if (row && row->step == Removal::Step::kUndeleting) {
    CO_RETURN_IF_ERROR(co_await ResumeRemoval(site, id));
    row.reset();
  }
  ASSIGN_OR_CO_RETURN(change->account, co_await site->mail->FindAccount(id));
  if (!row) {
    ASSIGN_OR_CO_RETURN(row, co_await PlanRemoval(site, change));
    CO_RETURN_IF_ERROR(
        co_await Commit(site, {PutRow(KeyOf(id), *row), PutRow(RemovedAddressOf(id), store::Placement{id})}));
  }
  co_return co_await FinishRemoval(site, *std::move(row), change);
}

Task<Result<>> DeleteAccount(const Site* site, AccountChange* change) {
  // By its id, because the caller may have waited for the lock while the address passed to another account.
  ASSIGN_OR_CO_RETURN(change->account, co_await site->mail->FindAccount(change->account.id));
  const std::string address = change->account.address;
  if (mail::IsRemovedAddress(address)) co_return co_await PurgeAccount(site, change->account.id, change);
  CO_RETURN_IF_ERROR(co_await site->events->Check(Event::kPurge, change));
  CO_RETURN_IF_ERROR(co_await EndAllTenures(site, change->account));
  ASSIGN_OR_CO_RETURN(store::Credentials credentials, co_await site->mail->FindCredentials(address));
  LoginState state = LoginState::Of(credentials.password_hash);
  change->was_locked = std::exchange(state.is_locked, true);
  credentials.password_hash = state.ToStored();
  const Result<> locked = co_await site->mail->SetCredentials(address, credentials);
  const bool is_full = !locked && locked.error().code() == Errc::kNoSpace;
  change->is_undoable = false;
  CO_RETURN_IF_ERROR(co_await site->events->RunAfter(is_full ? Result<>() : locked, Event::kRemoval, change));
  CO_RETURN_IF_ERROR(co_await site->events->Run(Event::kPurge, change));
  CO_RETURN_IF_ERROR(co_await site->mail->RemoveAccount(address));
  if (is_full) {
    // Without the lock a session may have begun meanwhile. The handlers that need the account fail.
    AccountChange late{.account = change->account};
    base::Ignore(co_await site->events->Run(Event::kRemoval, &late));
  }
  CO_RETURN_IF_ERROR(co_await EndAllTenures(site, change->account));
  co_return co_await RemoveRowsOfRemoval(site, change->account.id);
}

Task<Result<>> UndeleteAccount(const Site* site, store::AccountId id, std::string to, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await site->mail->FindAccount(id));
  ASSIGN_OR_CO_RETURN(std::optional<Removal> begun, co_await ReadRow<Removal>(site->mail, KeyOf(id)));
  if (begun && begun->step == Removal::Step::kUndeleting && begun->new_address == to)
    co_return co_await FinishUndelete(site, std::move(account), *std::move(begun), change);
  ASSIGN_OR_CO_RETURN(Removal row, co_await ReadSettledRemoval(site, id));
  account.address = RemovedAddressOf(id);
  const Result<store::Account> other = co_await site->mail->FindAccount(to);
  if (other) co_return Error(Errc::kExists, fmt::format("the account {} exists", to));
  if (!IsNotFound(other)) co_return Error(other.error());
  row.step = Removal::Step::kUndeleting;
  row.new_address = to;
  std::vector<store::ValueChange> changes{PutRow(KeyOf(id), row)};
  if (site->mail->PartitionOf(to) != store::PartitionOf(id)) changes.push_back(PutRow(to, store::Placement{id}));
  CO_RETURN_IF_ERROR(co_await Commit(site, std::move(changes)));
  co_return co_await FinishUndelete(site, std::move(account), std::move(row), change);
}

Task<Result<>> PurgeAccount(const Site* site, store::AccountId id, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const Removal row, co_await ReadSettledRemoval(site, id));
  change->account = {.id = id, .address = row.address};
  CO_RETURN_IF_ERROR(co_await site->events->Check(Event::kPurge, change));
  CO_RETURN_IF_ERROR(co_await site->events->Run(Event::kPurge, change));
  const Result<> removed = co_await site->mail->RemoveAccount(RemovedAddressOf(id));
  if (!IsNotFound(removed)) CO_RETURN_IF_ERROR(removed);
  // A leader whose site table is behind looks in the wrong partition, and finds nothing either.
  if (!removed && !IsNotFound(co_await site->mail->FindAccount(id)))
    co_return Error(Errc::kBusy, "the leader of this account has not heard of its removal yet");
  base::LogInfo("account_purged", {{"account", row.address}, {"id", KeyOf(id)}});
  co_return co_await RemoveRowsOfRemoval(site, id);
}

Task<Result<>> ResumeRemoval(const Site* site, store::AccountId id) {
  ASSIGN_OR_CO_RETURN(std::optional<Removal> row, co_await ReadRow<Removal>(site->mail, KeyOf(id)));
  if (!row || row->step == Removal::Step::kRemoved) co_return Result<>();
  const Result<store::Account> account = co_await site->mail->FindAccount(id);
  if (IsNotFound(account)) co_return co_await RemoveRowsOfRemoval(site, id);
  CO_RETURN_IF_ERROR(account);
  AccountChange change{.account = *account};
  if (row->step == Removal::Step::kRemoving) co_return co_await FinishRemoval(site, *std::move(row), &change);
  co_return co_await FinishUndelete(site, *account, *std::move(row), &change);
}

}  // namespace accounts
