// Reads the whole audit log, for migrations that learn from it what an older release has done.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/audit_log.h"
#include "accounts/site.h"
#include "mail/address/address.h"
#include "mail/text/typed_text.h"

namespace record_migrations {

using AuditPage = std::vector<std::pair<std::string, accounts::AuditEntry>>;

// Returns the next older entries behind the key `after`, the newest first. The page is empty at the end of the log.
inline async::Task<base::Result<AuditPage>> ReadAuditPage(const accounts::Site* site, std::string after) {
  return accounts::ListRows<accounts::AuditEntry>(site->mail, {.after = std::move(after), .limit = 1000},
                                                  store::kAuditLogAccount);
}

// The log has an address as it was typed. Returns its canonical form, or an empty text if it is no address.
inline std::string CanonicalTarget(std::string_view typed) {
  const auto address = mail::Address::Parse(mail::TypedAddress(std::string(typed)), {.utf8 = true});
  return address ? address->CanonicalKey() : std::string();
}

}  // namespace record_migrations
