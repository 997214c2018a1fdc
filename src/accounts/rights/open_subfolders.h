// Folders that are open to somebody from whom their parent is hidden. docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <string>

#include "accounts/site.h"

namespace accounts {

// Hides those folders of the account as store::AccessList::HideLike() does, and names them to the owner in a mail. With
// a `user`, which is a canonical address, only that user's rights change. It may be interrupted and
// repeated. Thread: the engine's. Errors: those of the store, and kLimit (the access list is full).
async::Task<base::Result<>> CloseOpenSubfolders(const Site* site, store::AccountId owner, std::string user = {});

}  // namespace accounts
