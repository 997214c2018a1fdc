// migrate.add, migrate.status, migrate.finish: accounts that move in from the old IMAP server.
#pragma once

#include "admin/accounts/parts.h"
#include "migration/migrator.h"

namespace admin {

// Borrows the migrator.
void AddMigrateCommands(const AccountParts* parts, const migration::Migrator* migrator, CommandTable* table);

}  // namespace admin
