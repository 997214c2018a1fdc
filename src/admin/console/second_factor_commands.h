// second_factor.*: an account's authenticator app, passkeys and recovery codes; and user.logins.
#pragma once

#include "admin/accounts/parts.h"
#include "console/activity.h"

namespace admin {

// Borrows all.
void AddSecondFactorCommands(const AccountParts* parts, console::Activity* activity, CommandTable* table);

}  // namespace admin
