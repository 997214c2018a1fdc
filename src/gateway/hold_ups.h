// HoldUps: how long mail from this node waits at each partition, beside what it waits at the quicker queues.
// docs/design/cluster.md, "Stalled partitions"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <set>
#include <vector>

#include "base/clock.h"
#include "base/slow_thresholds.h"
#include "replog/types.h"

namespace gateway {

// What a mail waits at a partition is told by the oldest one that is on its way there, and by the last one that has
// ended. That it waits as long everywhere says nothing against a partition: the queue would only double the work.
//
// Thread: the engine's; IsHeldUp() and IsMailLate() on any. Borrows the clock. Memory: a few words for each mail that
// is on its way.
class HoldUps {
  struct Row;

 public:
  HoldUps(const base::Clock* clock, std::uint32_t partitions) : clock_(clock), rows_(partitions + kQueueRows) {}

  // Of mailboxes, or of a node's queue.
  bool IsHeldUp(replog::PartitionId partition) const;
  // A mail to any partition has recently taken slow::kMailLate or longer.
  bool IsMailLate() const { return clock_->SteadyNow() < late_until_.load(); }

  // While it lives a mail is on its way. The partitions of the site's queue count as one.
  class Passage {
   public:
    Passage(HoldUps* hold_ups, replog::PartitionId partition, std::uint64_t size_bytes);
    ~Passage();
    Passage(const Passage&) = delete;
    Passage& operator=(const Passage&) = delete;

    // The next mail would be too, whoever it is for.
    void WasRefused();

   private:
    HoldUps* const hold_ups_;
    Row* const row_;
    const std::multiset<base::SteadyTime>::iterator begun_;
  };

 private:
  using Duration = base::SteadyTime::duration;
  struct Row {
    std::multiset<base::SteadyTime> begun;
    std::atomic<base::SteadyTime> oldest{base::SteadyTime::max()};
    std::atomic<Duration> last_took{};
    std::atomic<base::SteadyTime> last_counts_until{};
    std::atomic<base::SteadyTime> refuses_until{};
  };

  // The site's queue, and as many partitions as the largest cluster's nodes have. Two that share a row count as one.
  static constexpr std::size_t kQueueRows = 1 + 256;

  std::size_t RowOf(replog::PartitionId partition) const;
  static Duration WaitAt(const Row& row, base::SteadyTime now);
  // Of those that have taken mail lately a quarter is quicker.
  Duration WaitAtQueues(base::SteadyTime now) const;

  const base::Clock* const clock_;
  std::vector<Row> rows_;  // The last ones are those of queues.
  std::atomic<base::SteadyTime> late_until_{};
};

}  // namespace gateway
