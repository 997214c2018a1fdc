// What keeps the tenures complete and few. The coordinator runs both. docs/design/accounts.md, "History and quarantine"
#pragma once

#include "accounts/audit_log.h"
#include "accounts/site.h"

namespace accounts {

// Records the removals and renames that an earlier release has made, by its audit log. It writes nothing if there are
// none, and may be repeated.
async::Task<base::Result<>> RecoverTenures(const Site* site, AuditLog* audit);

// Forgets the tenures that ended more than `age` ago, except for the last one of an address that was not erased.
// Scripts, backups and aliases may be older than that, and must not take the next owner for the former one. A
// UsedAddress stays of what is forgotten.
async::Task<base::Result<>> ExpireTenures(const Site* site, base::WallTime::duration age);

}  // namespace accounts
