// Reads the messages of many Emails, with one call for several messages of a folder.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "async/asio.h"
#include "async/turn.h"
#include "base/result.h"
#include "mailboxes/emails/account_view.h"
#include "mailboxes/read/message_reader.h"

namespace mailboxes {

// Those of some Emails that are read from one folder.
struct FolderGroup {
  const ViewedFolder* folder = nullptr;
  std::vector<std::uint32_t> uids{};     // Ascending.
  std::vector<std::size_t> positions{};  // Of each of them among the Emails.
};
// Each Email, of which none may be given twice, is read from its first copy.
std::vector<FolderGroup> GroupByFolder(const AccountView& view, std::span<const Email> emails);

// Whether reading has failed only because that message or folder is damaged, gone or closed to the user by now.
bool IsUnreadable(const base::Error& error);

// Calls `visit` for each Email, in any order, with a reader that mostly has `part` already. Those that are unreadable,
// here or in `visit`, are passed over. All arguments outlive the task. Errors: the store's, and those of `visit`.
using EmailVisitor = std::function<async::Task<base::Result<>>(std::size_t position, MessageReader* reader)>;
async::Task<base::Result<>> ReadEach(const AccountView* view, std::span<const Email> emails, store::MailPart part,
                                     async::Turn* turn, EmailVisitor visit);

}  // namespace mailboxes
