// The names that no user can give a mailbox: those of shared mailboxes and of withdrawn mail.
#pragma once

#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "store/mail_store.h"

namespace store {

// All names are canonical. Errors: kInvalid.
base::Result<> CheckIsNotReserved(const std::string& name);
// Also for the inferiors, which move along. Errors: also kNotFound (`from` keeps withdrawn mail).
async::Task<base::Result<>> CheckRenameIsNotReserved(MailStore* store, AccountId account, std::string from,
                                                     std::string to);

}  // namespace store
