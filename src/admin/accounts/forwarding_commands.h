// forwarding.list, forwarding.show, forwarding.stop and forwarding.stop_rules.
#pragma once

#include "admin/accounts/parts.h"
#include "admin/operations/common.h"

namespace admin {

void AddForwardingCommands(const AccountParts* parts, CommandTable* table);
Answer ShowForwarding(const AccountParts* parts, op::OfAccount request);

}  // namespace admin
