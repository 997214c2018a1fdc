// Census: all migrations of the site added up, for the console, the metrics and `posthorn status`.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "accounts/import/migration_row.h"
#include "accounts/site.h"
#include "async/asio.h"
#include "base/result.h"
#include "store/quota.h"

namespace migration {

struct Census {
  std::array<std::uint64_t, accounts::Migration::kStateNames.size()> accounts_by_state{};
  store::Usage copied{};
  store::Usage total{};
  std::uint64_t mails_left_out = 0;
  std::uint64_t stuck = 0;
  std::string first_stuck{};  // By address.
  std::string first_stuck_why{};
};

// Whether the old server, or migration.download_per_day, makes the account wait.
bool IsPaused(const accounts::Migration& row, base::WallTime now);
// What the old server has, as far as it is counted. It is never less than what has been copied.
store::Usage TotalOf(const accounts::Migration& row);

// By this node's replica of the site table, on the site's worker. Empty `domains`: all. `left_out` has addresses.
async::Task<base::Result<Census>> TakeCensus(const accounts::Site* site, std::vector<std::string> domains,
                                             bool has_server, std::set<std::string, std::less<>> left_out = {});

}  // namespace migration
