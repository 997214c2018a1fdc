// What an erasure leaves of an account in the audit log. docs/design/accounts.md, "Erasing"
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "accounts/account_events.h"
#include "accounts/audit_log.h"
#include "accounts/site.h"

namespace accounts {

// The entry without what it tells about the person who had these addresses. Nothing: it can stay as it is.
std::optional<AuditEntry> WithoutPersonalDetails(const AuditEntry& entry, const std::vector<std::string>& addresses);

// The handler of an erasure. It reads the whole log.
async::Task<base::Result<>> EraseFromAuditLog(const Site* site, const AccountChange* change);

}  // namespace accounts
