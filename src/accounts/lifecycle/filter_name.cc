#include "accounts/lifecycle/filter_name.h"

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "accounts/account_events.h"
#include "accounts/lifecycle/removal.h"
#include "base/random.h"
#include "mail/address/spam_trap.h"
#include "mail/digest.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

store::ValueChange PutUnusedFilterName(std::string_view address, store::AccountId given_up_by) {
  return PutRow(mail::HexDigestOf(address), FilterName{.name = base::RandomHex(8), .given_up_by = given_up_by});
}

// One batch changes both rows. `to` is empty if the account is gone for good.
Task<Result<>> MoveFilterName(const Site* site, store::AccountId id, std::string from, std::string to) {
  // The classifier recognises the spam traps by this name.
  if (from == mail::kSpamTrapAccount) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const auto row, co_await ReadRow<FilterName>(site->mail, mail::HexDigestOf(from)));
  if (row && row->given_up_by == id) co_return Result<>();
  std::vector<store::ValueChange> changes{PutUnusedFilterName(from, id)};
  if (!to.empty()) changes.push_back(PutRow(mail::HexDigestOf(to), FilterName{.name = row ? row->name : from}));
  co_return co_await Commit(site, std::move(changes));
}

Task<Result<>> RenameFilterName(const Site* site, const AccountChange* change) {
  return MoveFilterName(site, change->account.id, change->old_address, change->account.address);
}

Task<Result<>> DetachFilterName(const Site* site, const AccountChange* change) {
  const store::AccountId id = change->account.id;
  const std::string to = change->is_undoable ? RemovedAddressOf(id) : std::string();
  co_return co_await MoveFilterName(site, id, change->account.address, to);
}

Task<Result<>> RestoreFilterName(const Site* site, const AccountChange* change) {
  const std::string key = mail::HexDigestOf(RemovedAddressOf(change->account.id));
  ASSIGN_OR_CO_RETURN(const auto row, co_await ReadRow<FilterName>(site->mail, key));
  if (!row) co_return Result<>();
  co_return co_await Commit(site,
                            {PutRow(mail::HexDigestOf(change->account.address), *row), RemoveRow<FilterName>(key)});
}

Task<Result<>> PurgeFilterName(const Site* site, const AccountChange* change) {
  const std::string key = mail::HexDigestOf(RemovedAddressOf(change->account.id));
  if (!site->mail->site_table().Find(FilterName::kName, key)) co_return Result<>();
  co_return co_await Commit(site, {RemoveRow<FilterName>(key)});
}

}  // namespace

std::string FindFilterName(const store::SiteTable& table, std::string_view address) {
  if (!table.MayHave(FilterName::kName)) return std::string(address);
  std::optional<FilterName> row = FindRow<FilterName>(table, mail::HexDigestOf(address));
  return row ? std::move(row->name) : std::string(address);
}

Task<Result<>> RetireFilterNameIfFree(const Site* site, std::string address) {
  const Result<store::Account> owner = co_await site->mail->FindAccount(address);
  if (owner || address == mail::kSpamTrapAccount) co_return Result<>();
  if (!IsNotFound(owner)) co_return base::Error(owner.error());
  co_return co_await Commit(site, {PutUnusedFilterName(address, {})});
}

void AddFilterNameHandlers(const Site* site) {
  site->events->On("filter data", Event::kRename, std::bind_front(RenameFilterName, site));
  site->events->On("filter data", Event::kRemoval, std::bind_front(DetachFilterName, site));
  site->events->On("filter data", Event::kUndelete, std::bind_front(RestoreFilterName, site));
  site->events->On("filter data", Event::kPurge, std::bind_front(PurgeFilterName, site));
}

}  // namespace accounts
