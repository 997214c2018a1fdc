// DueWork: work for an account that is due at a time, such as a scheduled mail. docs/design/jmap.md, "Due work"
#pragma once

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

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "store/account_value.h"
#include "store/types.h"

namespace replog {
class Log;
}
namespace store {
class MailStore;
}

namespace gateway {

// An account record. Its key is the kind of the work, a slash, and a key of that kind's own, which may be empty.
struct DueTime {
  static constexpr std::string_view kName = "due/";
  static constexpr std::uint8_t kRecordVersion = 1;

  base::WallTime at{};
  base::WallTime set_at{};

  // By base::AgeOf() of `set_at`, so a clock that jumps ahead brings no work forward. Zero: it is due.
  base::WallTime::duration TimeLeft(const base::Clock& clock) const;

  friend bool operator==(const DueTime&, const DueTime&) = default;
  friend auto Fields(base::Of<DueTime> auto& v) { return std::tie(v.at, v.set_at); }
};

// These go into the same batch as the state that the work belongs to. `kind` has no slash.
store::ValueChange ScheduleDue(std::string_view kind, std::string_view key, base::WallTime at, base::WallTime now);
store::ValueChange CancelDue(std::string_view kind, std::string_view key);

// Runs the due work of the accounts whose partitions this node leads, one item of an account at a time. It scans a
// partition once when the node begins to lead it. From then on the store tells it of each change.
//
// Thread: the engine's. Borrows what the world names. On() for each kind, Start() once, and await Stop() before the
// store stops.
class DueWork {
 public:
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    replog::Log* log = nullptr;
    store::MailStore* store = nullptr;
  };
  using Work = std::function<async::Task<base::Result<>>(store::AccountId account, std::string key)>;
  // Both run at least once, and around a failover on two nodes at the same time. After an error they are retried.
  struct Handler {
    // The time has come. It moves or cancels its value, or else it is run again.
    Work run{};
    // The time has not come. It is called when the value was written, when this node begins to lead, after ReviewAll(),
    // and every kReviewEvery. May be null.
    Work review{};
  };
  static constexpr std::chrono::minutes kReviewEvery{5};

  explicit DueWork(World world);

  void On(std::string kind, Handler handler) { handlers_.emplace(std::move(kind), std::move(handler)); }
  void Start();
  async::Task<void> Stop();

  bool Leads(store::AccountId account) const;
  // In the accounts that have work of this kind.
  void ReviewAll(std::string_view kind);

 private:
  struct Account {
    std::optional<base::SteadyTime> visit_at{};  // As in `visits_`.
    base::SteadyTime review_at{};
    std::uint64_t reviewed_revision = 0;
    std::uint32_t failures = 0;          // Visits in a row.
    std::set<std::string_view> kinds{};  // Of the work that it has had. They are keys of `handlers_`.
    bool is_visited = false;
    bool has_changed = false;  // Since the visit began.
  };
  using Wait = std::optional<base::WallTime::duration>;

  async::Task<void> FollowLeadership();
  async::Task<void> Dispatch();
  void NoteChange(store::AccountId account);
  void PlanVisit(store::AccountId account, base::SteadyTime at);
  async::Task<void> Visit(store::AccountId account);
  // `earliest` becomes the time until the next item is due, if there is one. An item that fails keeps no other waiting.
  async::Task<base::Result<>> RunItems(store::AccountId account, Wait* earliest);
  async::Task<base::Result<Wait>> RunItem(store::AccountId account, store::AccountValue value, bool needs_review);

  World world_;
  std::map<std::string, Handler, std::less<>> handlers_;
  std::set<replog::PartitionId> scanned_;
  std::map<store::AccountId, Account> accounts_;
  std::set<std::pair<base::SteadyTime, store::AccountId>> visits_;
  std::uint32_t running_ = 0;
  async::Notifier changed_;
  async::TaskGroup tasks_;
};

}  // namespace gateway
