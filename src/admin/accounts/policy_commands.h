// policy.*: showing, previewing and changing the policies of the site, a domain and an account.
#pragma once

#include <functional>

#include "accounts/policy.h"
#include "admin/accounts/parts.h"

namespace admin {

// Returns the defaults by the configuration that is in force.
using ConfiguredPolicy = std::function<accounts::PolicyDefaults()>;

void AddPolicyCommands(const AccountParts* parts, const ConfiguredPolicy& configured, CommandTable* table);
// user.recovery, user.set_recovery and user.invite. It also makes the table send the notices that operations declare.
void AddRecoveryCommands(const AccountParts* parts, CommandTable* table);

}  // namespace admin
