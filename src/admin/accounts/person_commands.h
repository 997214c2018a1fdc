// People who come and go: user.show, user.set, user.lock, user.unlock, user.rename, user.handover.
#pragma once

#include "admin/accounts/parts.h"

namespace admin {

void AddPersonCommands(const AccountParts* parts, CommandTable* table);

}  // namespace admin
