// Reads the whole audit log, for migrations that learn from it what an older release has done.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "accounts/audit_log.h"
#include "accounts/site.h"

namespace record_migrations {

using AuditPage = std::vector<std::pair<std::string, accounts::AuditEntry>>;

// Returns the next older entries behind the key `after`, the newest first. The page is empty at the end of the log.
inline async::Task<base::Result<AuditPage>> ReadAuditPage(const accounts::Site* site, std::string after) {
  return accounts::ListRows<accounts::AuditEntry>(site->mail, {.after = std::move(after), .limit = 1000},
                                                  store::kAuditLogAccount);
}

}  // namespace record_migrations
