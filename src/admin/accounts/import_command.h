// user.import: creates many accounts, with the password hashes of another system.
#pragma once

#include "admin/accounts/parts.h"

namespace admin {

void AddImportCommand(const AccountParts* parts, CommandTable* table);

}  // namespace admin
