#include "accounts/rights/open_subfolders.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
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

std::optional<std::uint32_t> FindNearestParent(const FoldersByName& folders, std::string_view name) {
  std::optional<std::uint32_t> nearest;
  for (const std::string_view parent : store::ParentNames(name)) {
    if (const auto found = folders.find(parent); found != folders.end()) nearest = found->second;
  }
  return nearest;
}

std::string DescribeClosedFolders(const std::vector<std::string>& names) {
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
  FoldersByName folders;
  for (const store::Mailbox& mailbox : mailboxes) {
    if (mailbox.exists) folders.emplace(mailbox.name, mailbox.uid_validity);
  }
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
  return closed;
}

async::Task<Result<>> CloseOpenSubfolders(const Site* site, store::AccountId owner) {
  ASSIGN_OR_CO_RETURN(store::AccessList trial, co_await gateway::ReadAccessList(site->mail, owner));
  if (trial.grants.empty()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await site->mail->ListMailboxes(owner));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> closed, HideSubfolders(mailboxes, {}, &trial));
  if (closed.empty()) co_return Result<>();
  // The mail comes first, because after the change a repetition would find nothing to tell.
  const std::string text = DescribeClosedFolders(closed);
  CO_RETURN_IF_ERROR(co_await site->notices->PutOnce(owner, text, "Some of your folders are no longer shared", text));
  const auto edit = [&mailboxes](std::optional<store::AccessList>& list) -> Result<> {
    if (list) RETURN_IF_ERROR(HideSubfolders(mailboxes, {}, &*list));
    return {};
  };
  co_return co_await gateway::UpdateRecord<store::AccessList>(site->mail, owner, {}, edit);
}

}  // namespace accounts
