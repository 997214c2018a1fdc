// Who may log in and manage what: app_password.*, role.*, token.*, and audit.list.
#pragma once

#include "accounts/audit_log.h"
#include "admin/accounts/parts.h"

namespace admin {

// Also has the table write each change into the audit log, which it borrows.
void AddAccessCommands(const AccountParts* parts, accounts::AuditLog* audit, CommandTable* table);

}  // namespace admin
