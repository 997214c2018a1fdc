#include "mailboxes/emails/change_folder.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "mailboxes/reach.h"

namespace mailboxes {
namespace {

using async::Task;
using base::Result;
using store::MailboxChange;
using Action = store::MailboxChange::Action;

// After the change of a folder in another account.
Task<void> CarrySubscriptions(const AccountView* view, MailboxChange change, std::optional<bool> is_subscribed) {
  Mailboxes* const user = view->user();
  const bool renames = !change.new_name.empty();
  const bool destroys = change.action == Action::kDestroy || change.action == Action::kDestroyWithMail;
  std::vector<const ViewedFolder*> left;
  if (const ViewedFolder* const folder = view->FindPath(change.name); folder != nullptr && (renames || destroys))
    left.push_back(folder);
  if (renames) {
    for (const ViewedFolder& below : FoldersBelow(*view, change.name)) left.push_back(&below);
  }
  for (const ViewedFolder* const folder : left) {
    if (!folder->is_subscribed) continue;
    if (renames)
      base::Ignore(
          co_await user->Subscribe(view->NameOf(change.new_name + folder->path.substr(change.name.size())), true));
    base::Ignore(co_await user->Subscribe(view->NameOf(folder->path), false));
  }
  if (is_subscribed)
    base::Ignore(co_await user->Subscribe(view->NameOf(renames ? change.new_name : change.name), *is_subscribed));
}

}  // namespace

Task<Result<>> ChangeFolder(const AccountView* view, MailboxChange change) {
  const gateway::AccountAccess account = Reach(view->user(), view->account().id);
  const std::optional<bool> is_subscribed =
      account.is_owner() ? std::nullopt : std::exchange(change.is_subscribed, std::nullopt);
  const bool updates = change.action == Action::kUpdate;
  if (updates && change.new_name.empty() && !change.use && !change.sort_order && !change.is_subscribed)
    co_return is_subscribed ? co_await view->user()->Subscribe(view->NameOf(change.name), *is_subscribed) : Result<>();
  const ViewedFolder* const folder = change.action == Action::kCreate ? nullptr : view->FindPath(change.name);
  // The store's answer would tell whether a hidden folder has that name.
  if (folder != nullptr && folder->is_placeholder && !account.is_owner())
    co_return base::Error(base::Errc::kDenied, "you have no rights on this mailbox");
  CO_RETURN_IF_ERROR(co_await account.Change(change));
  if (!updates && folder != nullptr && !folder->is_placeholder) co_await DropMetadata(account, folder->uid_validity);
  if (!account.is_owner()) co_await CarrySubscriptions(view, std::move(change), is_subscribed);
  co_return Result<>();
}

std::span<const ViewedFolder> FoldersBelow(const AccountView& view, const std::string& path) {
  const std::span<const ViewedFolder> all = view.folders();
  // '0' is the character after the slash.
  return {std::ranges::lower_bound(all, path + '/', {}, &ViewedFolder::path),
          std::ranges::lower_bound(all, path + '0', {}, &ViewedFolder::path)};
}

}  // namespace mailboxes
