// OwnFindings: what one node finds by itself, gathered from its services.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

#include "admin/findings/finding_list.h"
#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "service/finding.h"

namespace admin {

// A service contributes a source, which answers from memory, or a check, which may wait for a disk, a directory or a
// leader. Each check runs in a task of its own and stores its result, so one that hangs hides no other finding and
// holds no caller up.
//
// Thread: the node's shard. Borrows the clock. Await Stop() before the services of the checks stop.
class OwnFindings {
 public:
  using Source = std::function<service::Findings()>;
  using Check = std::function<async::Task<service::Findings>()>;

  struct Patience {
    std::chrono::milliseconds age_max;   // The checks run again unless they were started so recently.
    std::chrono::milliseconds wait_max;  // After this time, a check's previous result counts.
  };
  static constexpr std::chrono::milliseconds kCheckTimeMax{2000};
  static constexpr Patience kThorough{std::chrono::milliseconds(0), kCheckTimeMax};
  // For the cluster's commands, which are needed most while leaders are missing.
  static constexpr Patience kBrief{std::chrono::milliseconds(0), std::chrono::milliseconds(300)};
  // For the questions of other nodes, of which there may be many.
  static constexpr Patience kRecent{std::chrono::milliseconds(5000), kBrief.wait_max};
  // The rounds of other nodes use this. They run the checks only if this node's own rounds have stalled.
  static constexpr Patience kOfLastRound{std::chrono::minutes(10), kBrief.wait_max};

  // A check that takes longer than `check_time_max` keeps its previous findings, and adds kChecksLate.
  OwnFindings(const async::Executor& executor, const base::Clock* clock,
              std::chrono::milliseconds check_time_max = kCheckTimeMax);

  void AddSource(Source source);
  void AddCheck(Check check);

  // Returns the findings with their `since`. The sources are read after the wait for the checks.
  async::Task<service::Findings> Find(Patience patience);
  async::Task<void> Stop() { return tasks_.Stop(); }

 private:
  struct StoredCheck {
    Check find;
    service::Findings found{};
    std::uint64_t answered = 0;  // The value of `asked_` when its last finished run began.
    bool is_running = false;
    bool is_late = false;
  };

  void StartChecks();
  async::Task<void> Run(StoredCheck* check);
  async::Task<void> AwaitAnswers(std::uint64_t question);
  service::Findings Gather();

  const base::Clock* clock_;
  std::chrono::milliseconds check_time_max_;
  std::vector<Source> sources_;
  std::deque<StoredCheck> checks_;
  std::uint64_t asked_ = 0;  // How often the checks were asked to run.
  base::SteadyTime asked_at_{};
  FindingDates dates_;
  async::Notifier answered_;
  async::TaskGroup tasks_;
};

}  // namespace admin
