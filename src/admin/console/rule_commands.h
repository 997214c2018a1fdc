// rules.show, rules.set: an account's out-of-office reply, forwarding and filing rules.
#pragma once

#include "admin/accounts/parts.h"

namespace admin {

void AddRuleCommands(const AccountParts* parts, CommandTable* table);

}  // namespace admin
