// People who come and go: user.show, user.set, user.lock, user.unlock, user.rename, user.handover.
#pragma once

#include <functional>
#include <string>

#include "admin/accounts/parts.h"

namespace admin {

// Moves what is kept by an account's address outside of the store to its new one.
using AfterRename = std::function<async::Task<base::Result<>>(std::string from, std::string to)>;

void AddPersonCommands(const AccountParts* parts, AfterRename after_rename, CommandTable* table);

}  // namespace admin
