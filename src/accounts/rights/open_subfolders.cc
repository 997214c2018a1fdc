#include "accounts/rights/open_subfolders.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/notices.h"
#include "gateway/sharing.h"
#include "store/names.h"

namespace accounts {
namespace {

using base::Result;

// The UIDVALIDITY of each folder by its name, so parents come before their subfolders.
using FoldersByName = std::map<std::string, std::uint32_t, std::less<>>;

FoldersByName IndexByName(const std::vector<store::Mailbox>& mailboxes) {
  FoldersByName folders;
  for (const store::Mailbox& mailbox : mailboxes) {
    if (mailbox.exists) folders.emplace(mailbox.name, mailbox.uid_validity);
  }
  return folders;
}

std::optional<std::uint32_t> FindNearestParent(const FoldersByName& folders, std::string_view name) {
  std::optional<std::uint32_t> nearest;
  for (const std::string_view parent : store::ParentNames(name)) {
    if (const auto found = folders.find(parent); found != folders.end()) nearest = found->second;
  }
  return nearest;
}

// A user from whom folders are hidden may get rights on all folders only later: after an undelete, those of a group
// come back last. Returns a grant that stands in for those, for each such user.
std::vector<store::Grant> AddStandInGrants(store::AccessList* list) {
  std::vector<store::Grant> added;
  const std::vector<store::Grant> before = list->grants;
  for (const store::Grant& grant : before) {
    if (grant.rights != 0 || list->RightsOf(grant.user, store::kAllMailboxes) != 0) continue;
    if (grant.user == store::kAnyone || list->IsExceptionToAnyone(grant)) continue;
    added.push_back({grant.user, store::kAllMailboxes, store::right::kRead});
    list->grants.push_back(added.back());
  }
  return added;
}

std::set<std::string> UsersWithRight(const store::AccessList& list, std::uint32_t uid_validity, store::Rights right) {
  std::set<std::string> users;
  for (const store::Grant& grant : list.GrantsOn(uid_validity)) {
    if (store::HasAll(grant.rights, right)) users.insert(grant.user);
  }
  return users;
}

// Returns those of the names that everybody who reads the INBOX can list.
std::vector<std::string> NamesKnownToInboxReaders(const store::AccessList& list, const FoldersByName& folders,
                                                  std::vector<std::string> names) {
  const auto inbox = folders.find(store::kInbox);
  const std::set<std::string> readers =
      UsersWithRight(list, inbox == folders.end() ? store::kAllMailboxes : inbox->second, store::right::kRead);
  std::erase_if(names, [&](const std::string& name) {
    const std::uint32_t folder = folders.at(name);
    // This user may read the INBOX as one of a domain or a group.
    const auto hides = [folder](const store::Grant& grant) {
      return grant.uid_validity == folder && !store::HasAll(grant.rights, store::right::kLookup);
    };
    return std::ranges::any_of(list.grants, hides) ||
           !std::ranges::includes(UsersWithRight(list, folder, store::right::kLookup), readers);
  });
  return names;
}

std::string DescribeClosedFolders(std::vector<std::string> names, bool has_more) {
  if (has_more) names.emplace_back("(folders whose names not all readers of your INBOX may know)");
  return fmt::format(
      "These folders of yours lie below a folder that is hidden from some of the\r\n"
      "people who share your mailbox. They were not hidden themselves, so those\r\n"
      "people may have read them. They are hidden now:\r\n\r\n  {}\r\n\r\n"
      "If one of them was open on purpose, share it again.\r\n",
      fmt::join(names, "\r\n  "));
}

}  // namespace

Result<std::vector<std::string>> HideSubfolders(const std::vector<store::Mailbox>& mailboxes, std::string_view user,
                                                store::AccessList* list) {
  const FoldersByName folders = IndexByName(mailboxes);
  const std::vector<store::Grant> stand_ins = AddStandInGrants(list);
  std::vector<std::string> closed;
  for (const auto& [name, uid_validity] : folders) {
    const std::optional<std::uint32_t> parent = FindNearestParent(folders, name);
    if (!parent) continue;
    // Hiding only appends grants.
    const std::size_t count = list->grants.size();
    RETURN_IF_ERROR(list->HideLike(*parent, uid_validity));
    const auto is_of_another = [user](const store::Grant& grant) { return !user.empty() && grant.user != user; };
    const auto added = list->grants.begin() + static_cast<std::ptrdiff_t>(count);
    list->grants.erase(std::remove_if(added, list->grants.end(), is_of_another), list->grants.end());
    if (list->grants.size() > count) closed.push_back(name);
  }
  for (const store::Grant& grant : stand_ins) std::erase(list->grants, grant);
  return closed;
}

async::Task<Result<>> CloseOpenSubfolders(const Site* site, store::AccountId owner) {
  ASSIGN_OR_CO_RETURN(const store::AccessList before, co_await gateway::ReadAccessList(site->mail, owner));
  if (before.grants.empty()) co_return Result<>();
  store::AccessList trial = before;
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await site->mail->ListMailboxes(owner));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> closed, HideSubfolders(mailboxes, {}, &trial));
  if (closed.empty()) co_return Result<>();
  // The mail comes first, because after the change a repetition would find nothing to tell.
  const std::vector<std::string> named = NamesKnownToInboxReaders(before, IndexByName(mailboxes), closed);
  const std::string text = DescribeClosedFolders(named, named.size() < closed.size());
  CO_RETURN_IF_ERROR(co_await site->notices->PutOnce(owner, text, "Some of your folders are no longer shared", text));
  const auto edit = [&mailboxes](std::optional<store::AccessList>& list) -> Result<> {
    if (list) RETURN_IF_ERROR(HideSubfolders(mailboxes, {}, &*list));
    return {};
  };
  co_return co_await gateway::UpdateRecord<store::AccessList>(site->mail, owner, {}, edit);
}

}  // namespace accounts
