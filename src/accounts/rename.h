// Gives an account another address. docs/design/accounts.md, "Renaming"
#pragma once

#include <string>

#include "accounts/site.h"

namespace accounts {

// The account keeps its id, and with it its mail, UIDs and settings; `from` becomes an alias of `to`. Mail for both
// addresses is accepted all the time. After a failure or a crash the same call completes it. Both are canonical, and
// nobody else creates or renames accounts meanwhile. The caller ends the sessions of `from`.
// Errors: kNotFound, kExists (`to` is in use).
async::Task<base::Result<store::Account>> RenameAccount(const Site* site, std::string from, std::string to);

}  // namespace accounts
