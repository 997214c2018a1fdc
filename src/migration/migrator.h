// Migrator: moves listed accounts in from the old IMAP server, with the site login or at each user's first login.
// docs/design/accounts.md, "Migration"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "accounts/import/migration_row.h"
#include "accounts/site.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "async/worker_pool.h"
#include "base/metrics.h"
#include "migration/census_watch.h"
#include "migration/guess_limit.h"
#include "migration/old_server.h"
#include "migration/turn.h"
#include "service/service.h"

namespace collections {
class Collections;
}

namespace migration {

// An account record while its mail is being fetched. docs/format/accounts.md, "Migration"
struct OldPassword {
  static constexpr std::string_view kName = "secret/migration";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string sealed{};  // By auth::Seal(), for the account's id.

  friend bool operator==(const OldPassword&, const OldPassword&) = default;
  friend auto Fields(base::Of<OldPassword> auto& v) { return std::tie(v.sealed); }
};

// Whether the old server may check the account's logins. One that the site login moves may be a team, or have no
// password on purpose.
async::Task<base::Result<bool>> TakesOldPassword(gateway::Client* mail, store::Account account);

// Every node checks passwords. Only the coordinator fetches mail, for a few accounts at a time and in turns.
//
// Thread: the engine's, but for IsMigrating(). Borrows the site. Stop() before destruction.
class Migrator {
 public:
  struct World {
    const accounts::Site* site = nullptr;
    std::function<std::string()> secret;  // The same on all nodes, and not in the volume.
    base::MetricsRegistry* metrics = nullptr;
    collections::Collections* collections = nullptr;
  };

  explicit Migrator(World world);

  void Set(Settings settings);
  const Settings& settings() const { return settings_; }
  service::Job CensusJob();
  service::Job TurnsJob();
  // Ends the turns that are under way.
  async::Task<void> Stop() { return tasks_.Stop(); }

  // Whether the account is listed, and its password may be tried. Thread: any.
  bool IsMigrating(std::string_view address) const;
  // When it is right, it is stored for the fetch before this returns. Errors: all are temporary.
  async::Task<base::Result<bool>> CheckPassword(std::string address, std::string password);
  // A sentence if mail of any account is left behind at the old server, by this node's site table; else empty.
  async::Task<std::string> FindStuck();
  // A command has started a round. Without this the coordinator notices it within a second.
  void Wake() { turns_.Wake(); }

 private:
  using Row = accounts::Migration;
  using Rows = std::vector<std::pair<std::string, Row>>;
  struct NextTurn {
    base::SteadyTime at{};
    std::uint32_t round = 0;  // If a command starts another, the turn is due at once.
    std::chrono::seconds backoff{};
  };
  struct Outcome {
    // Errors: kDenied (the stored password is of no use), kLimit (the login is refused, which may pass).
    base::Result<TurnResult> turn;
    std::chrono::milliseconds pause{};  // That the old server has asked for.
    std::uint64_t downloaded_bytes = 0;
  };

  async::Task<base::Result<bool>> TryPassword(std::string address, std::string password);
  async::Task<base::Result<service::NextRun>> Count();
  async::Task<base::Result<service::NextRun>> StartTurns();
  // Those whose turn it is, and who has waited longest first.
  async::Task<base::Result<Rows>> FindDue();
  async::Task<void> TakeTurn(std::string address, Row row);
  async::Task<base::Result<Outcome>> Fetch(std::string address, Row row);
  async::Task<base::Result<std::string>> ReadPassword(store::AccountId account);
  async::Task<base::Result<>> Record(std::string address, Row before, Outcome outcome);
  void Conclude(const Outcome& outcome, base::WallTime now, Row* row) const;

  const World world_;
  Settings settings_;
  std::atomic<bool> has_server_{false};
  GuessLimit guesses_;
  std::set<std::string> checking_;  // Addresses whose password is on its way.
  std::set<store::AccountId> fetching_;
  std::map<store::AccountId, NextTurn> next_turn_;  // Of those that have had an unfinished one.
  CensusWatch census_;
  async::Notifier checked_;
  service::Trigger turns_;
  async::TaskGroup tasks_;
  std::optional<async::WorkerPool> logins_;  // Both from the first server on.
  std::optional<async::WorkerPool> fetchers_;
};

}  // namespace migration
