#include "accounts/lifecycle/placeholder_grants.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/rights/group_rights.h"
#include "accounts/rights/open_subfolders.h"
#include "gateway/sharing.h"
#include "mail/address/removed_address.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;
using store::AccessList;

// An empty detached access list under this key and the owner's id says that no placeholder could be left.
constexpr std::string_view kUnguardedKey = "/unguarded/";

Task<Result<>> NoteUnguarded(const Site* site, store::AccountId owner, store::AccountId user) {
  const std::string key = std::string(kUnguardedKey) + KeyOf(owner);
  CO_RETURN_IF_ERROR(co_await site->mail->ChangeValues(user, {PutDetached(key, AccessList())}));
  co_return Result<>();
}

// Removes the grants of `user` from the list, and returns them.
AccessList ExtractGrants(const std::string& user, AccessList* list) {
  AccessList extracted;
  for (const store::Grant& grant : list->grants) {
    if (grant.user == user) extracted.grants.push_back(grant);
  }
  std::erase_if(list->grants, [&user](const store::Grant& grant) { return grant.user == user; });
  return extracted;
}

// `on_all` has the user's rights on all folders, from whichever source.
Result<> PutPlaceholder(store::AccountId user, const AccessList& grants, store::Rights on_all, AccessList* list) {
  if (std::ranges::none_of(grants.grants, IsOnSingleFolder)) return {};
  const std::string placeholder = RemovedAddressOf(user);
  if (on_all != 0) RETURN_IF_ERROR(list->Put({placeholder, store::kAllMailboxes, on_all}));
  for (const store::Grant& grant : grants.grants) {
    if (IsOnSingleFolder(grant)) RETURN_IF_ERROR(list->Put({placeholder, grant.uid_validity, grant.rights}));
  }
  return {};
}

}  // namespace

Task<Result<>> ReplaceByPlaceholder(const Site* site, store::AccountId owner, store::Account user) {
  if (site->mail->AllNodesHaveVersion(kVersionWithPlaceholders)) {
    const auto replace = [&user](std::optional<AccessList>& list) -> Result<> {
      if (!list) return {};
      const store::Rights on_all = list->RightsOf(user.address, store::kAllMailboxes);
      return PutPlaceholder(user.id, ExtractGrants(user.address, &*list), on_all, &*list);
    };
    const Result<> replaced = co_await gateway::UpdateRecord<AccessList>(site->mail, owner, {}, replace);
    if (replaced || replaced.error().code() != base::Errc::kLimit) co_return replaced;
  }
  CO_RETURN_IF_ERROR(co_await NoteUnguarded(site, owner, user.id));
  co_return co_await gateway::RevokeRights(site->mail, owner, user.address);
}

Task<Result<>> AddPlaceholder(const Site* site, store::AccountId owner, store::AccountId user, AccessList detached,
                              bool may_be_in_group) {
  if (!site->mail->AllNodesHaveVersion(kVersionWithPlaceholders)) co_return co_await NoteUnguarded(site, owner, user);
  const std::string placeholder = RemovedAddressOf(user);
  for (store::Grant& grant : detached.grants) grant.user = placeholder;
  store::Rights on_all = detached.RightsOf(placeholder, store::kAllMailboxes);
  const bool assumes_group = on_all == 0 && may_be_in_group;
  if (assumes_group) on_all = store::right::kAll;
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await site->mail->ListMailboxes(owner));
  const auto add = [&](std::optional<AccessList>& list) -> Result<> {
    if (!list) list.emplace();
    if (std::ranges::count(list->grants, placeholder, &store::Grant::user) > 0) return {};
    // The assumed rights would cover up a folder that only the lack of a grant hides.
    if (assumes_group) RETURN_IF_ERROR(KeepAllExclusions(&detached));
    RETURN_IF_ERROR(PutPlaceholder(user, detached, on_all, &*list));
    return HideSubfolders(folders, placeholder, &*list);
  };
  const Result<> added = co_await gateway::UpdateRecord<AccessList>(site->mail, owner, {}, add);
  if (added || added.error().code() != base::Errc::kLimit) co_return added;
  co_return co_await NoteUnguarded(site, owner, user);
}

Task<Result<bool>> LacksPlaceholder(const Site* site, const AccountChange* change, store::AccountId owner) {
  if (change->purged) co_return true;
  ASSIGN_OR_CO_RETURN(const auto notes,
                      co_await ListDetached<AccessList>(site, change, std::string(kUnguardedKey) + KeyOf(owner)));
  co_return !notes.empty();
}

Result<AccessList> TakePlaceholder(store::AccountId user, AccessList detached, AccessList* list) {
  const std::string placeholder = RemovedAddressOf(user);
  for (store::Grant& grant : detached.grants) grant.user = placeholder;
  const AccessList kept = ExtractGrants(placeholder, list);
  if (kept.grants.empty()) {
    RETURN_IF_ERROR(KeepAllExclusions(&detached));
    return detached;
  }
  std::erase_if(detached.grants, IsOnSingleFolder);
  for (const store::Grant& grant : kept.grants) {
    if (IsOnSingleFolder(grant)) detached.grants.push_back(grant);
  }
  return detached;
}

Task<Result<>> DropPlaceholders(const Site* site, const AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const auto held, co_await ListDetached<AccessList>(site, change, std::string(kHeldKey)));
  for (const auto& [owner, grants] : held) {
    const Result<> dropped =
        co_await gateway::RevokeRights(site->mail, AccountOfKey(owner), RemovedAddressOf(change->account.id));
    if (!IsNotFound(dropped)) CO_RETURN_IF_ERROR(dropped);
  }
  co_return Result<>();
}

Task<Result<>> AddPlaceholdersOfRemoved(const Site* site, store::AccountId account) {
  const store::SiteTable& table = site->mail->site_table();
  if (!table.Find(Removal::kName, KeyOf(account))) co_return Result<>();
  const async::TaskLock::Held no_undelete = co_await site->changes->Take();
  AccountChange change;
  ASSIGN_OR_CO_RETURN(change.account, co_await site->mail->FindAccount(account));
  if (!mail::IsRemovedAddress(change.account.address)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const auto held, co_await ListDetached<AccessList>(site, &change, std::string(kHeldKey)));
  for (const auto& [key, grants] : held) {
    const Result<store::Account> owner = co_await site->mail->FindAccount(AccountOfKey(key));
    if (IsNotFound(owner)) continue;
    CO_RETURN_IF_ERROR(owner);
    // The groups of a removed owner are detached.
    const bool has_groups = mail::IsRemovedAddress(owner->address) || table.Find(GroupRights::kName, key);
    CO_RETURN_IF_ERROR(co_await AddPlaceholder(site, owner->id, account, grants, has_groups));
  }
  co_return Result<>();
}

}  // namespace accounts
