// domain.add, domain.set, domain.remove, domain.show, domain.list.
#pragma once

#include "admin/accounts/parts.h"

namespace admin {

void AddDomainCommands(const AccountParts* parts, CommandTable* table);

}  // namespace admin
