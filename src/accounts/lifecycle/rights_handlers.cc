// What the events of an account do to its rights on other accounts, and to the rights of others on it.
#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/domains.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/lifecycle/placeholder_grants.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/rights/anyone_rights.h"
#include "accounts/rights/group_rights.h"
#include "accounts/rights/open_subfolders.h"
#include "gateway/sharing.h"
#include "mail/address/removed_address.h"
#include "store/sharing/access_list.h"
#include "store/sharing/user_view.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;
using store::AccessList;

// ---- Renaming. rename.cc has given the new address the old one's rights. ----

Task<Result<>> CopySeenMark(gateway::Client* mail, store::MailboxId mailbox, std::string from, std::string to) {
  constexpr std::uint32_t kMarkedAtOnce = 1000;
  const store::Flags mark{.system = 0, .keywords = {std::move(to)}};
  for (std::uint32_t first = 1;;) {
    ASSIGN_OR_CO_RETURN(const auto states, co_await mail->ListStates(mailbox, first, UINT32_MAX, kMarkedAtOnce));
    if (states.empty()) co_return Result<>();
    std::vector<std::uint32_t> seen;
    for (const store::MessageState& state : states) {
      if (std::ranges::count(state.flags.keywords, from) > 0) seen.push_back(state.uid);
    }
    if (!seen.empty())
      CO_RETURN_IF_ERROR(co_await mail->StoreFlags(mailbox, std::move(seen), store::FlagsChange::kAdd, mark));
    first = states.back().uid + 1;
  }
}

// What a user has read in a shared mailbox is marked by the user's address. This acts as the owner, because a grant to
// anyone covers only one of the two addresses while their domain is being renamed.
Task<Result<>> CopySeenMarks(gateway::Client* mail, store::AccountId owner, const AccountChange* change) {
  const std::string from = store::UserView(change->old_address).seen_mark();
  const std::string to = store::UserView(change->account.address).seen_mark();
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await mail->ListMailboxes(owner));
  ASSIGN_OR_CO_RETURN(const AccessList list, co_await gateway::ReadAccessList(mail, owner));
  for (const store::Mailbox& listed : mailboxes) {
    const store::Rights rights = list.RightsOfColleague(change->old_address, listed.uid_validity);
    if (!listed.exists || !store::HasAll(rights, store::right::kSeen)) continue;
    ASSIGN_OR_CO_RETURN(const store::Mailbox mailbox, co_await mail->MailboxState(listed.id));
    if (std::ranges::count(mailbox.keywords, from) == 0) continue;
    // A mailbox that has as many readers as it may have must not stop the rename.
    const Result<> copied = co_await CopySeenMark(mail, mailbox.id, from, to);
    if (!copied && copied.error().code() != base::Errc::kLimit) co_return copied;
  }
  co_return Result<>();
}

Task<Result<>> RenameHeldRights(const Site* site, const AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(site->mail, change->account.id));
  for (const store::Account& owner : owners) {
    CO_RETURN_IF_ERROR(co_await CopySeenMarks(site->mail, owner.id, change));
    CO_RETURN_IF_ERROR(co_await gateway::RevokeRights(site->mail, owner.id, change->old_address));
  }
  const std::string_view old_domain = DomainOf(change->old_address);
  if (old_domain == DomainOf(change->account.address)) co_return Result<>();
  // These may follow to the domain's new name.
  const std::vector<store::AccountId> left_behind = gateway::OpenAccountsOf(*site->mail, old_domain);
  for (const store::AccountId owner : left_behind) {
    const Result<> copied = co_await CopySeenMarks(site->mail, owner, change);
    if (!IsNotFound(copied)) CO_RETURN_IF_ERROR(copied);
  }
  co_return Result<>();
}

// Those of another user to this account's mailboxes, whose names have its address.
Task<Result<>> MoveSubscriptions(gateway::Client* mail, const AccountChange* change, const AccessList* list,
                                 std::string user) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(std::move(user)));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> names, co_await mail->ListMailboxes(account.id));
  const std::string old_prefix = gateway::PrefixOfShared(change->old_address, *list);
  const std::string new_prefix = gateway::PrefixOfShared(change->account.address, *list);
  for (const store::Mailbox& one : names) {
    if (!one.subscribed || one.exists || !one.name.starts_with(old_prefix)) continue;
    CO_RETURN_IF_ERROR(co_await mail->Subscribe(account.id, new_prefix + one.name.substr(old_prefix.size()), true));
    CO_RETURN_IF_ERROR(co_await mail->Subscribe(account.id, one.name, false));
  }
  CO_RETURN_IF_ERROR(
      co_await mail->ChangeValues(account.id, {RemoveRow<gateway::SharingAccount>(change->old_address)}));
  co_return Result<>();
}

Task<Result<>> RenameGivenRights(const Site* site, AccountChange* change) {
  CO_RETURN_IF_ERROR(co_await CarryGrantsToAnyone(site, change));
  if (const std::string_view left = DomainOf(change->old_address); left != DomainOf(change->account.address))
    co_await ForgetOpenAccount(site, change->account.id, std::string(left));
  ASSIGN_OR_CO_RETURN(const AccessList list, co_await gateway::ReadAccessList(site->mail, change->account.id));
  ASSIGN_OR_CO_RETURN(const std::set<std::string> users, co_await UsersOf(site, list));
  for (const std::string& user : users) {
    const Result<> moved = co_await MoveSubscriptions(site->mail, change, &list, user);
    if (!IsNotFound(moved)) CO_RETURN_IF_ERROR(moved);
  }
  co_return Result<>();
}

// Without `to` the member is taken out.
Task<Result<>> ReplaceGroupMember(const Site* site, std::string from, std::optional<std::string> to) {
  std::vector<store::ValueChange> changes;
  ASSIGN_OR_CO_RETURN(auto rows, co_await ListAllRows<GroupRights>(site->mail));
  for (auto& [key, row] : rows) {
    const bool was_member = std::erase(row.members, from) > 0;
    // The next account with this address has not been introduced.
    const bool was_covered = std::ranges::count(row.members, DomainGranteeOf(from)) > 0 && !row.introduced.empty();
    if (!was_member && !was_covered) continue;
    if (was_member && to) row.members.push_back(*to);
    row.introduced.clear();
    changes.push_back(PutRow(key, row));
  }
  co_return co_await Commit(site, std::move(changes));
}

Task<Result<>> RenameGroupMember(const Site* site, const AccountChange* change) {
  return ReplaceGroupMember(site, change->old_address, change->account.address);
}

// ---- Removing. Grants are remembered by the id of the other account, whose address may change hands. ----
// Those to anyone are remembered by the account's own id.

constexpr std::string_view kOwnGroupsKey = "own";

store::ValueChange PutDetachedGrants(std::string_view side, store::AccountId other, const AccessList& grants) {
  return PutDetached(std::string(side) + KeyOf(other), grants);
}

// What a group has given comes back with the membership, and must not become a personal grant.
AccessList PersonalGrants(const Site* site, store::AccountId owner, AccessList list, const std::string& user) {
  const auto groups = FindRow<GroupRights>(site->mail->site_table(), KeyOf(owner));
  const bool is_member = groups && std::ranges::count(groups->members, user) > 0;
  std::erase_if(list.grants, [&](const store::Grant& grant) {
    return grant.user != user || (is_member && grant.uid_validity == store::kAllMailboxes);
  });
  return list;
}

Task<Result<>> DetachHeldRights(const Site* site, AccountChange* change) {
  const store::Account& user = change->account;
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(site->mail, user.id));
  for (const store::Account& owner : owners) {
    ASSIGN_OR_CO_RETURN(AccessList list, co_await gateway::ReadAccessList(site->mail, owner.id));
    if (const AccessList held = PersonalGrants(site, owner.id, std::move(list), user.address); !held.grants.empty())
      CO_RETURN_IF_ERROR(co_await KeepForUndelete(site, change, {PutDetachedGrants(kHeldKey, owner.id, held)}));
    CO_RETURN_IF_ERROR(co_await (change->is_undoable ? ReplaceByPlaceholder(site, owner.id, user)
                                                     : gateway::RevokeRights(site->mail, owner.id, user.address)));
  }
  co_return Result<>();
}

Task<Result<>> DetachGivenRights(const Site* site, AccountChange* change) {
  const store::AccountId owner = change->account.id;
  ASSIGN_OR_CO_RETURN(const AccessList list, co_await gateway::ReadAccessList(site->mail, owner));
  std::vector<store::ValueChange> detached;
  std::set<std::string> named;
  for (const store::Grant& grant : list.grants) named.insert(grant.user);
  for (const std::string& address : named) {
    Result<store::Account> user = change->account;
    if (address != store::kAnyone) user = co_await site->mail->FindAccount(address);
    if (!IsNotFound(user)) CO_RETURN_IF_ERROR(user);
    if (const AccessList given = PersonalGrants(site, owner, list, address); user && !given.grants.empty())
      detached.push_back(PutDetachedGrants(kGivenKey, user->id, given));
  }
  CO_RETURN_IF_ERROR(co_await KeepForUndelete(site, change, std::move(detached)));
  co_await ForgetOpenAccount(site, owner, std::string(DomainOf(change->account.address)));
  if (!change->is_undoable) co_return Result<>();
  co_return co_await gateway::UpdateRecord<AccessList>(site->mail, owner, {}, [](std::optional<AccessList>& stored) {
    if (stored)
      std::erase_if(stored->grants, [](const store::Grant& one) { return !mail::IsRemovedAddress(one.user); });
    return Result<>();
  });
}

Result<> PutGrantsOfUser(const std::string& user, const AccessList& detached, AccessList* list) {
  for (const store::Grant& grant : detached.grants)
    RETURN_IF_ERROR(list->Put({user, grant.uid_validity, grant.rights}));
  return {};
}

Task<Result<>> StoreGrantsOfUser(gateway::Client* mail, store::AccountId owner, std::string user,
                                 const AccessList* detached) {
  co_return co_await gateway::UpdateRecord<AccessList>(mail, owner, {}, [&](std::optional<AccessList>& list) {
    if (!list) list.emplace();
    return PutGrantsOfUser(user, *detached, &*list);
  });
}

// Puts the grants of a user who is back in the place of the placeholder. Without one, the owner's new `folders` have
// inherited nothing.
Result<> PutGrantsOfReturnedUser(const store::Account& user, const AccessList& detached,
                                 const std::vector<store::Mailbox>& folders, AccessList* list) {
  ASSIGN_OR_RETURN(const AccessList grants, TakePlaceholder(user.id, detached, list));
  RETURN_IF_ERROR(PutGrantsOfUser(user.address, grants, list));
  return HideSubfolders(folders, user.address, list);
}

Task<Result<>> ReturnGrantsToAnyone(const Site* site, AccountChange* change, const AccessList* detached) {
  if (!IsBackInItsDomain(site, *change)) {
    change->Warn("its folders are not shared with anyone again, because it is in another domain now");
    co_return Result<>();
  }
  const Result<> returned = co_await gateway::ChangeRightsOfAnyone(
      site->mail, change->account, /*grants=*/true,
      StoreGrantsOfUser(site->mail, change->account.id, std::string(store::kAnyone), detached));
  if (returned || returned.error().code() != base::Errc::kLimit) co_return returned;
  change->Warn("its folders are not shared with anyone again: " + returned.error().message());
  co_return Result<>();
}

Task<Result<>> GrantAgain(const Site* site, store::Account owner, store::Account user, const AccessList* detached,
                          bool was_user_away) {
  gateway::Client* const mail = site->mail;
  CO_RETURN_IF_ERROR(co_await gateway::IntroduceOwner(mail, owner.address, user.address));
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> folders, co_await mail->ListMailboxes(owner.id));
  const auto put = [&](std::optional<AccessList>& list) {
    if (!list) list.emplace();
    return was_user_away ? PutGrantsOfReturnedUser(user, *detached, folders, &*list)
                         : PutGrantsOfUser(user.address, *detached, &*list);
  };
  Result<> stored = co_await gateway::UpdateRecord<AccessList>(mail, owner.id, {}, put);
  // Rights from a group or as anyone would come back without their exceptions.
  if (!stored && stored.error().code() == base::Errc::kLimit && !FindExcludedUsers(*detached).empty()) {
    std::vector<store::ValueChange> waiting_groups{{.name = DetachedNameOf<GroupRights>(kOwnGroupsKey)}};
    CO_RETURN_IF_ERROR(co_await mail->ChangeValues(owner.id, std::move(waiting_groups)));
    CO_RETURN_IF_ERROR(co_await EndSharingOfAllFolders(site, owner.id, {user.address}));
    stored = co_await gateway::RevokeRights(mail, owner.id, RemovedAddressOf(user.id));
  }
  CO_RETURN_IF_ERROR(stored);
  co_return co_await gateway::AdjustSubscriptions(mail, std::move(owner), std::move(user.address), std::move(folders));
}

// The user is back, and the grants wait for the undelete of the owner.
Task<Result<>> LeaveWithRemovedOwner(const Site* site, const AccountChange* change, store::AccountId owner,
                                     const AccessList* detached) {
  gateway::Client* const mail = site->mail;
  const store::Account& user = change->account;
  ASSIGN_OR_CO_RETURN(AccessList list, co_await gateway::ReadAccessListWithPlaceholders(mail, owner));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await mail->ListMailboxes(owner));
  // What does not fit is closed by the owner's undelete.
  if (!PutGrantsOfReturnedUser(user, *detached, folders, &list)) {
    list = *detached;
  } else {
    std::erase_if(list.grants, [&user](const store::Grant& grant) { return grant.user != user.address; });
  }
  CO_RETURN_IF_ERROR(co_await mail->ChangeValues(owner, {PutDetachedGrants(kGivenKey, user.id, list)}));
  // A repeated undelete would find no placeholder, and replace these grants by the older ones.
  if (!change->purged)
    CO_RETURN_IF_ERROR(co_await mail->ChangeValues(user.id, {PutDetachedGrants(kHeldKey, owner, list)}));
  co_return co_await gateway::RevokeRights(mail, owner, RemovedAddressOf(user.id));
}

// The owner is back, and the grants wait for the undelete of the user.
Task<Result<>> LeaveWithRemovedUser(const Site* site, const AccountChange* change, store::AccountId user,
                                    const AccessList* detached) {
  const store::AccountId owner = change->account.id;
  CO_RETURN_IF_ERROR(co_await site->mail->ChangeValues(user, {PutDetachedGrants(kHeldKey, owner, *detached)}));
  ASSIGN_OR_CO_RETURN(const auto groups, co_await ListDetached<GroupRights>(site, change));
  co_return co_await AddPlaceholder(site, owner, user, *detached, /*may_be_in_group=*/!groups.empty());
}

Task<Result<>> ReturnGrants(const Site* site, bool is_held, const AccountChange* change, const store::Account& other,
                            const AccessList* grants) {
  const store::Account& account = change->account;
  if (!mail::IsRemovedAddress(other.address))
    return GrantAgain(site, is_held ? other : account, is_held ? account : other, grants, is_held);
  return is_held ? LeaveWithRemovedOwner(site, change, other.id, grants)
                 : LeaveWithRemovedUser(site, change, other.id, grants);
}

// Returns grants that hide each folder of the owner, or none if only personal grants can open a folder.
Task<Result<AccessList>> PlanHidingFromGroups(const Site* site, store::Account owner) {
  ASSIGN_OR_CO_RETURN(const AccessList list, co_await gateway::ReadAccessList(site->mail, owner.id));
  if (!mail::IsRemovedAddress(owner.address) && !site->mail->site_table().Find(GroupRights::kName, KeyOf(owner.id)) &&
      !list.HasGrantToAnyone())
    co_return AccessList();
  AccessList hidden{.grants = {{.user = {}, .uid_validity = store::kDeletedMailboxes, .rights = 0}}};
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await site->mail->ListMailboxes(owner.id));
  for (const store::Mailbox& folder : folders) {
    if (folder.exists) hidden.grants.push_back({.user = {}, .uid_validity = folder.uid_validity, .rights = 0});
  }
  co_return hidden;
}

// Returns the grants that a returning user gets back. Without a placeholder, mail that was to be hidden from that user
// may be in any folder now. So if the grants had not opened all folders, they then open none.
Task<Result<AccessList>> LimitUnguardedGrants(const Site* site, AccountChange* change, store::Account owner,
                                              AccessList grants) {
  ASSIGN_OR_CO_RETURN(const bool is_unguarded, co_await LacksPlaceholder(site, change, owner.id));
  if (!is_unguarded) co_return grants;
  if (KeepAllExclusions(&grants) && FindExcludedUsers(grants).empty()) co_return grants;
  std::erase_if(grants.grants, [](const store::Grant& one) {
    return !one.IsOnCollection() && (!IsOnSingleFolder(one) || store::HasAll(one.rights, store::right::kRead));
  });
  ASSIGN_OR_CO_RETURN(const AccessList hidden, co_await PlanHidingFromGroups(site, owner));
  grants.grants.insert(grants.grants.end(), hidden.grants.begin(), hidden.grants.end());
  change->Warn("it has no rights on the folders of " + OwnAddressOf(site->mail->site_table(), owner) +
               " any more, because they may have got mail that was to be hidden from it; `posthorn acl grant` with "
               "--folder opens each");
  co_return grants;
}

// A grant on a single folder may restrict what a group or anyone has, and those grants come back by themselves. So if
// the other account has been purged, the next two hide what might have been restricted.

Task<Result<>> HideFoldersOfPurgedOwner(const Site* site, AccountChange* change, store::AccountId purged) {
  ASSIGN_OR_CO_RETURN(const bool has_ended, co_await EndGroupRightsOfTombstones(site, purged));
  if (has_ended)
    change->Warn("it had own rights on folders of a purged account, whose groups get no rights back from a restore");
  const store::SiteTable& table = site->mail->site_table();
  const Result<store::Account> owner = co_await site->mail->FindAccount(LatestIdOf(table, purged));
  if (IsNotFound(owner)) co_return Result<>();
  CO_RETURN_IF_ERROR(owner);
  // The restore has given the folders other UIDVALIDITYs, so any of them may be the restricted one.
  ASSIGN_OR_CO_RETURN(const AccessList hidden, co_await PlanHidingFromGroups(site, *owner));
  if (hidden.grants.empty()) co_return Result<>();
  change->Warn("the folders of " + OwnAddressOf(table, *owner) +
               " are hidden from it, because that account was restored meanwhile; `posthorn acl grant` with --folder "
               "opens each");
  co_return co_await ReturnGrants(site, /*is_held=*/true, change, *owner, &hidden);
}

Task<Result<>> HideFoldersFromPurgedUser(const Site* site, AccountChange* change, store::AccountId purged,
                                         AccessList hidden) {
  ASSIGN_OR_CO_RETURN(const auto groups, co_await ListDetached<GroupRights>(site, change));
  ASSIGN_OR_CO_RETURN(const auto to_anyone, co_await ListDetached<AccessList>(
                                                site, change, std::string(kGivenKey) + KeyOf(change->account.id)));
  if (groups.empty() && to_anyone.empty()) co_return Result<>();
  const store::SiteTable& table = site->mail->site_table();
  const store::AccountId id = LatestIdOf(table, purged);
  const Result<store::Account> user = co_await site->mail->FindAccount(id);
  if (IsNotFound(user))
    co_return co_await AddRightToTombstone(site, id, PutDetachedGrants(kHeldKey, change->account.id, hidden));
  CO_RETURN_IF_ERROR(user);
  change->Warn("the folders on which " + OwnAddressOf(table, *user) +
               " had own rights are hidden from that account, because it was restored meanwhile");
  co_return co_await ReturnGrants(site, /*is_held=*/false, change, *user, &hidden);
}

AccessList HidingSingleFolders(const AccessList& grants) {
  AccessList hidden;
  for (const store::Grant& grant : grants.grants) {
    if (IsOnSingleFolder(grant)) hidden.grants.push_back({.user = {}, .uid_validity = grant.uid_validity, .rights = 0});
  }
  return hidden;
}

Task<Result<>> ReturnRights(const Site* site, std::string_view side, AccountChange* change) {
  const bool is_held = side == kHeldKey;
  ASSIGN_OR_CO_RETURN(const auto all, co_await ListDetached<AccessList>(site, change, std::string(side)));
  const AccessList* to_anyone = nullptr;
  for (const auto& [key, grants] : all) {
    const store::AccountId id = AccountOfKey(key);
    if (id == change->account.id) {
      to_anyone = &grants;
      continue;
    }
    const Result<store::Account> other = co_await site->mail->FindAccount(id);
    if (!IsNotFound(other)) {
      CO_RETURN_IF_ERROR(other);
      Result<AccessList> returned = grants;
      if (is_held) returned = co_await LimitUnguardedGrants(site, change, *other, grants);
      CO_RETURN_IF_ERROR(returned);
      CO_RETURN_IF_ERROR(co_await ReturnGrants(site, is_held, change, *other, &*returned));
      continue;
    }
    const AccessList hidden = HidingSingleFolders(grants);
    if (hidden.grants.empty()) continue;
    if (is_held) {
      CO_RETURN_IF_ERROR(co_await HideFoldersOfPurgedOwner(site, change, id));
    } else {
      CO_RETURN_IF_ERROR(co_await HideFoldersFromPurgedUser(site, change, id, hidden));
    }
  }
  // Last, so that the exceptions are in force by then.
  if (to_anyone != nullptr) co_return co_await ReturnGrantsToAnyone(site, change, to_anyone);
  co_return Result<>();
}

Task<Result<>> DetachGroupRights(const Site* site, AccountChange* change) {
  // Their handlers may have failed, and only the rows that go below tell a group's grants from personal ones.
  if (change->is_undoable && site->mail->site_table().MayHave(GroupRights::kName)) {
    CO_RETURN_IF_ERROR(co_await DetachHeldRights(site, change));
    CO_RETURN_IF_ERROR(co_await DetachGivenRights(site, change));
  }
  if (auto row = FindRow<GroupRights>(site->mail->site_table(), KeyOf(change->account.id))) {
    row->members.clear();
    row->introduced.clear();
    CO_RETURN_IF_ERROR(co_await KeepForUndelete(site, change, {PutDetached(kOwnGroupsKey, *row)}));
    CO_RETURN_IF_ERROR(co_await RemoveRowOfAccount<GroupRights>(site, change));
  }
  co_return co_await ReplaceGroupMember(site, change->account.address, std::nullopt);
}

// The next SyncGroupRights() makes the grants.
Task<Result<>> ReturnGroupRights(const Site* site, AccountChange* change) {
  const std::string key = KeyOf(change->account.id);
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListDetached<GroupRights>(site, change));
  if (rows.empty() || site->mail->site_table().Find(GroupRights::kName, key)) co_return Result<>();
  GroupRights row = rows.front().second;
  row.owner = change->account.id;
  // The name of a domain that was removed or renamed meanwhile may be somebody else's.
  const std::size_t lost = std::erase_if(row.groups, [&](const auto& group) {
    const std::string_view domain = DomainOf(group.first);
    return IsFormerDomain(site->mail->site_table(), domain) || !IsDomainAsAtRemoval(site, *change, domain);
  });
  if (lost > 0)
    change->Warn("the groups of domains that were removed or renamed meanwhile do not get their rights back");
  co_return co_await Commit(site, {PutRow(key, row)});
}

// The migration at an upgrade closes no folders of a removed account. They are closed after the groups are back,
// because a full access list ends the rights of those too.
Task<Result<>> ReturnGroupRightsAndCloseFolders(const Site* site, AccountChange* change) {
  CO_RETURN_IF_ERROR(co_await ReturnGroupRights(site, change));
  co_return co_await CloseOpenSubfolders(site, change->account.id);
}

}  // namespace

void AddRightsHandlers(const Site* site) {
  AccountEvents* const events = site->events;
  events->On("rights held", Event::kRename, std::bind_front(RenameHeldRights, site));
  events->On("rights held", Event::kRemoval, std::bind_front(DetachHeldRights, site));
  events->On("rights held", Event::kPurge, std::bind_front(DropPlaceholders, site));
  events->On("rights given", Event::kRename, std::bind_front(RenameGivenRights, site));
  events->On("rights given", Event::kRemoval, std::bind_front(DetachGivenRights, site));
  events->On("group rights", Event::kRename, std::bind_front(RenameGroupMember, site));
  events->On("group rights", Event::kRemoval, std::bind_front(DetachGroupRights, site));
  for (const Event event : {Event::kUndelete, Event::kRestore}) {
    events->On("rights held", event, std::bind_front(ReturnRights, site, kHeldKey));
    events->On("rights given", event, std::bind_front(ReturnRights, site, kGivenKey));
    events->On("group rights", event, std::bind_front(ReturnGroupRightsAndCloseFolders, site));
  }
}

}  // namespace accounts
