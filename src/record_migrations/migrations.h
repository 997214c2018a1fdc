// Brings the records of older releases into today's form. docs/design/accounts.md, "Migrations of old records"
//
// Thread: the engine's, on the coordinator.
#pragma once

#include <cstdint>
#include <string_view>
#include <tuple>

#include "accounts/site.h"
#include "base/fields.h"

namespace record_migrations {

// A row of the site table, whose key names a migration that has ended. The table is restored with the records, so the
// full restore of an older backup makes the migration due again.
struct FinishedMigration {
  static constexpr std::string_view kName = "migrated/";
  static constexpr std::uint8_t kRecordVersion = 1;

  base::WallTime time{};

  friend auto Fields(base::Of<FinishedMigration> auto& v) { return std::tie(v.time); }
};

// Runs each migration that the site has not finished. A failure stops neither other accounts nor other migrations: the
// first one is returned, and its migration stays due. So does one that waits for the upgrade of other nodes, without an
// error.
async::Task<base::Result<>> MigrateSite(const accounts::Site* site);

// Returns whether the migration to the built-in policy has ended, by this node's replica. Thread: any.
bool IsPolicyMigrated(const store::SiteTable& table);

// Runs all migrations of an account's own records, which a restore of that account may have brought back.
async::Task<base::Result<>> MigrateAccount(const accounts::Site* site, store::AccountId account);

}  // namespace record_migrations
