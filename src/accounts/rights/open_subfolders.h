// Folders that are open to somebody from whom their parent is hidden. docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "accounts/site.h"
#include "store/sharing/access_list.h"

namespace accounts {

// Hides such folders as store::AccessList::HideLike() does, from `user` or, if that is empty, from everybody. Returns
// their names. Errors: kLimit (the list is full).
base::Result<std::vector<std::string>> HideSubfolders(const std::vector<store::Mailbox>& mailboxes,
                                                      std::string_view user, store::AccessList* list);

// Hides the account's subfolders that releases up to b5f4e977 have left open, and names them to the owner in a mail.
// The call may be interrupted and repeated. Thread: the engine's. Errors: also those of the store.
async::Task<base::Result<>> CloseOpenSubfolders(const Site* site, store::AccountId owner);

}  // namespace accounts
