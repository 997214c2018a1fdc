#include "mailboxes/emails/change_folder.h"

#include <optional>
#include <utility>

#include "mailboxes/reach.h"
#include "store/names.h"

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
  for (const ViewedFolder& folder : view->folders()) {
    const bool has_left =
        folder.path == change.name ? renames || destroys : renames && store::IsBelow(folder.path, change.name);
    if (!has_left || !folder.is_subscribed) continue;
    if (renames)
      base::Ignore(
          co_await user->Subscribe(view->NameOf(change.new_name + folder.path.substr(change.name.size())), true));
    base::Ignore(co_await user->Subscribe(view->NameOf(folder.path), false));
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

}  // namespace mailboxes
