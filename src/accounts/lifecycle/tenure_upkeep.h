// The expiry of tenures, which the coordinator runs. docs/design/accounts.md, "History and quarantine"
#pragma once

#include "accounts/site.h"

namespace accounts {

// Forgets the tenures that ended more than `age` ago, except for the last one of an address that was not erased.
// Scripts, backups and aliases may be older than that, and must not take the next owner for the former one. A
// UsedAddress stays of what is forgotten.
async::Task<base::Result<>> ExpireTenures(const Site* site, base::WallTime::duration age);

}  // namespace accounts
