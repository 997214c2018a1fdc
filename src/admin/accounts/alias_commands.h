// alias.add, alias.remove, alias.show, alias.list, alias.import, and list.add, list.remove, list.show, list.list.
#pragma once

#include "admin/accounts/parts.h"

namespace admin {

void AddAliasCommands(const AccountParts* parts, CommandTable* table);

}  // namespace admin
