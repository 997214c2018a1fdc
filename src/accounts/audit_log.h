// AuditLog: who has changed what, when and from where. docs/design/accounts.md, "The audit log"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "async/notifier.h"
#include "async/task_group.h"
#include "base/bounded_table.h"
#include "base/clock.h"
#include "base/fields.h"
#include "gateway/client.h"
#include "store/account_value.h"

namespace accounts {

// A record of store::kAuditLogAccount. Its key sorts the newest first. docs/format/accounts.md
struct AuditEntry {
  static constexpr std::string_view kName = "audit/";
  static constexpr std::uint8_t kRecordVersion = 1;

  base::WallTime time{};
  std::string actor{};    // "uid 0", "token backup", or an account.
  std::string source{};   // "socket", or the client's IP address. Old entries may have "queue page".
  std::string action{};   // The command.
  std::string target{};   // What it was about.
  std::string details{};  // Its other arguments as JSON, without secrets.
  std::string error{};    // Empty: it has succeeded.

  friend bool operator==(const AuditEntry&, const AuditEntry&) = default;
  friend auto Fields(base::Of<AuditEntry> auto& v) {
    return std::tie(v.time, v.actor, v.source, v.action, v.target, v.details, v.error);
  }
};

// An entry that cannot be stored now waits in memory, and is tried again each second.
//
// Thread: the engine's. Borrows client and clock. Stop() before destruction.
class AuditLog {
 public:
  struct World {
    async::Executor executor;
    gateway::Client* mail = nullptr;
    const base::Clock* clock = nullptr;
    // False while the node's log is unused: a node that has written anything cannot join a cluster.
    std::function<bool()> may_write;
  };

  // A longer target, details or error is cut off.
  static constexpr std::size_t kTextBytesMax = 2000;

  explicit AuditLog(World world)
      : world_(std::move(world)), changed_(world_.executor), writer_(world_.executor, "audit log") {}

  void Start() { writer_.Spawn(KeepWriting()); }
  async::Task<void> Stop() { return writer_.Stop(); }

  // Sets the entry's time. True when it is durable; false when that has failed, or takes longer than `most`.
  async::Task<bool> Add(AuditEntry entry, std::chrono::milliseconds most);
  // Returns the change of store::kAuditLogAccount that stores an entry with its time set.
  static store::ValueChange RowOf(const AuditEntry& entry);
  // For a command that is given once for each batch of a long job: whether the last minute had an equal entry.
  bool IsRepeated(const AuditEntry& entry);
  // Up to `limit` entries with their keys, the newest first.
  async::Task<base::Result<std::vector<std::pair<std::string, AuditEntry>>>> List(std::string after,
                                                                                  std::uint32_t limit);
  // The `after` from which List() gives the entries that are older than `time`.
  static std::string KeyBefore(base::WallTime time);
  // Entries about what is under a legal hold stay.
  async::Task<base::Result<>> RemoveOlderThan(std::chrono::days age);

 private:
  static constexpr std::size_t kWaitingMax = 10'000;

  async::Task<void> KeepWriting();

  const World world_;
  std::deque<store::ValueChange> waiting_;
  std::uint64_t written_ = 0;  // Entries so far.
  bool is_failing_ = false;
  base::BoundedTable<base::SteadyTime> recent_{1000};
  async::Notifier changed_;
  async::TaskGroup writer_;
};

}  // namespace accounts
