// Creates, updates or deletes a folder of a viewed account.
#pragma once

#include <span>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "mailboxes/emails/account_view.h"
#include "store/sharing/mailbox_change.h"

namespace mailboxes {

// The names of the change are paths within the account, and its subscription is the user's. That to a folder of another
// account is kept in the user's own: where it comes with more and cannot be written, the rest still succeeds. The view
// is not refreshed, and outlives the task. Errors: those of store::SharedMail::Change.
async::Task<base::Result<>> ChangeFolder(const AccountView* view, store::MailboxChange change);

// Those that move with the folder at `path`. It takes logarithmic time, since one call may change thousands of folders.
std::span<const ViewedFolder> FoldersBelow(const AccountView& view, const std::string& path);

}  // namespace mailboxes
