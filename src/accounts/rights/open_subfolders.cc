#include "accounts/rights/open_subfolders.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/notices.h"
#include "accounts/rights/group_rights.h"
#include "base/log.h"
#include "gateway/sharing.h"
#include "store/names.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;
using store::AccessList;
using Folders = std::vector<const store::Mailbox*>;

constexpr std::string_view kClosedSubject = "Some of your folders are no longer shared";

// Hides from `user` or, if that is empty, from everybody. Returns the folders that were open. The list may become too
// long, so that the owner learns of the folders then too, but only so far that the work stays bounded.
Folders AppendHidingGrants(const std::vector<store::Mailbox>& mailboxes, std::string_view user, AccessList* list) {
  std::map<std::string_view, const store::Mailbox*> by_name;  // Parents come before their subfolders.
  for (const store::Mailbox& mailbox : mailboxes) {
    if (mailbox.exists) by_name.emplace(mailbox.name, &mailbox);
  }
  Folders closed;
  for (const auto& [name, folder] : by_name) {
    const store::Mailbox* parent = nullptr;
    for (const std::string_view above : store::ParentNames(name)) {
      if (const auto found = by_name.find(above); found != by_name.end()) parent = found->second;
    }
    if (parent == nullptr || list->grants.size() > 4 * AccessList::kGrantsMax) continue;
    std::vector<store::Grant> hiding = list->FindGrantsToHide(parent->uid_validity, folder->uid_validity);
    std::erase_if(hiding, [user](const store::Grant& grant) { return !user.empty() && grant.user != user; });
    if (!hiding.empty()) closed.push_back(folder);
    list->grants.insert(list->grants.end(), hiding.begin(), hiding.end());
  }
  return closed;
}

// A grant does not tell whether the rights of anyone cover its user, so they count for reading but not for listing.
bool IsListedToAllReaders(const AccessList& list, std::uint32_t folder, std::uint32_t inbox) {
  return std::ranges::none_of(list.grants, [&](const store::Grant& grant) {
    if (grant.uid_validity != folder && grant.uid_validity != inbox) return false;
    return store::HasAll(list.RightsOfColleague(grant.user, inbox), store::right::kRead) &&
           !store::HasAll(list.RightsOf(grant.user, folder), store::right::kLookup);
  });
}

// A folder whose name some reader of the INBOX does not know gets a mail of its own, which names nothing.
Task<Result<>> TellOfClosedFolders(const Site* site, store::AccountId owner, const AccessList* before, Folders closed) {
  constexpr std::string_view kText =
      "These folders of yours lie below a folder that is hidden from some of the\r\n"
      "people who share your mailbox. They were not hidden themselves, so those\r\n"
      "people may have read them. They are hidden now:\r\n\r\n  {}\r\n\r\n"
      "If one of them was open on purpose, share it again.\r\n";
  ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await site->mail->FindMailbox(owner, std::string(store::kInbox)));
  std::vector<std::string_view> names;
  for (const store::Mailbox* const folder : closed) {
    if (IsListedToAllReaders(*before, folder->uid_validity, inbox.uid_validity)) {
      names.push_back(folder->name);
      continue;
    }
    const std::string own = fmt::format(kText, "(the folder that has this mail)");
    CO_RETURN_IF_ERROR(co_await site->notices->PutOnceInto(folder->id, owner, own, std::string(kClosedSubject), own));
  }
  if (names.size() < closed.size()) names.emplace_back("(each other folder that has a mail with this subject)");
  const std::string text = fmt::format(kText, fmt::join(names, "\r\n  "));
  co_return co_await site->notices->PutOnce(owner, text, std::string(kClosedSubject), text);
}

}  // namespace

Result<> HideSubfolders(const std::vector<store::Mailbox>& mailboxes, std::string_view user, AccessList* list) {
  AppendHidingGrants(mailboxes, user, list);
  if (list->grants.size() <= AccessList::kGrantsMax) return {};
  return base::Error(base::Errc::kLimit, "the access list has no room to hide the subfolders of hidden folders");
}

bool IsOnSingleFolder(const store::Grant& grant) {
  return grant.uid_validity != store::kAllMailboxes && !grant.IsOnCollection();
}

// Each folder with own grants may have had another name, or a subfolder that lacked those grants.
Result<> KeepAllExclusions(AccessList* list) {
  std::set<std::uint32_t> folders;
  for (const store::Grant& grant : list->grants) {
    if (IsOnSingleFolder(grant) && grant.uid_validity != store::kDeletedMailboxes) folders.insert(grant.uid_validity);
  }
  for (const std::uint32_t folder : folders) {
    RETURN_IF_ERROR(list->KeepExclusions(store::kAllMailboxes, folder));
    RETURN_IF_ERROR(list->KeepExclusions(folder, store::kAllMailboxes));
  }
  return {};
}

std::set<std::string> FindExcludedUsers(const AccessList& list) {
  std::set<std::string> users;
  for (const store::Grant& grant : list.grants) {
    if (IsOnSingleFolder(grant) && !store::HasAll(grant.rights, store::right::kRead)) users.insert(grant.user);
  }
  return users;
}

Task<Result<>> CloseOpenSubfolders(const Site* site, store::AccountId owner) {
  ASSIGN_OR_CO_RETURN(const AccessList before, co_await gateway::ReadAccessList(site->mail, owner));
  if (before.grants.empty()) co_return Result<>();
  AccessList trial = before;
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await site->mail->ListMailboxes(owner));
  Folders closed = AppendHidingGrants(mailboxes, {}, &trial);
  if (closed.empty()) co_return Result<>();
  // The mail comes first, because after the change a repetition would find nothing to tell.
  CO_RETURN_IF_ERROR(co_await TellOfClosedFolders(site, owner, &before, std::move(closed)));
  const auto edit = [&mailboxes](std::optional<AccessList>& list) {
    return list ? HideSubfolders(mailboxes, {}, &*list) : Result<>();
  };
  const Result<> hidden = co_await gateway::UpdateRecord<AccessList>(site->mail, owner, {}, edit);
  if (hidden || hidden.error().code() != base::Errc::kLimit) co_return hidden;
  co_return co_await EndSharingOfAllFolders(site, owner, FindExcludedUsers(before));
}

Task<Result<>> EndSharingOfAllFolders(const Site* site, store::AccountId owner, std::set<std::string> users) {
  const async::TaskLock::Held no_sync = co_await site->group_sync->Take();
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await site->mail->FindAccount(owner));
  ASSIGN_OR_CO_RETURN(const auto groups, co_await ReadRow<GroupRights>(site->mail, KeyOf(owner)));
  const std::string text = fmt::format(
      "The access list of your mailbox has no room to hide all that should be\r\n"
      "hidden. So the rights on all your folders have ended for groups, for\r\n"
      "anyone, and for these people:\r\n\r\n  {}\r\n\r\n"
      "Remove some rights or folders. Then share the mailbox again, and hide\r\n"
      "each hidden folder again together with its subfolders.\r\n",
      fmt::join(users, "\r\n  "));
  CO_RETURN_IF_ERROR(co_await site->notices->PutOnce(owner, text, "Your mailbox is shared with fewer people", text));
  users.emplace(store::kAnyone);
  if (groups) users.insert(groups->members.begin(), groups->members.end());
  const auto is_ended = [&users](const store::Grant& grant) {
    return grant.uid_validity == store::kAllMailboxes && grant.rights != 0 && users.contains(grant.user);
  };
  const auto edit = [&is_ended](std::optional<AccessList>& list) {
    if (list) std::erase_if(list->grants, is_ended);
    return Result<>();
  };
  CO_RETURN_IF_ERROR(co_await gateway::ChangeRightsOfAnyone(
      site->mail, account, /*grants=*/false, gateway::UpdateRecord<AccessList>(site->mail, owner, {}, edit)));
  base::LogWarning("sharing_ended",
                   {{"account", account.address},
                    {"do", "its access list is too full to hide folders; remove some rights, and share it again"}});
  if (groups) co_return co_await Commit(site, {RemoveRow<GroupRights>(KeyOf(owner))});
  co_return Result<>();
}

}  // namespace accounts
