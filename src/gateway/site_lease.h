// SiteLease: the time during which this node's site table is known to have every acknowledged change.
// docs/design/accounts.md, "A current table"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/result.h"
#include "store/site_table.h"

namespace gateway {

// The node asks the table's leader for its revision, and waits until its own replica has it. The lease counts from
// before that request. Whoever changes the table reports success only when each node has the change or can no longer
// hold a lease from before it. A lease is renewed only while it is used, so an idle node sends nothing.
//
// Thread: the engine's, unless noted. Borrows the table. Stop() before destruction.
class SiteLease {
 public:
  static constexpr std::chrono::seconds kDuration{3};
  static constexpr std::chrono::seconds kRenewedAfter{1};
  // As long as a failover may take.
  static constexpr std::chrono::seconds kAwaitedMax{5};
  // No lease from before a change lasts longer than this after it. A deposed leader may still answer for a second, and
  // the rest allows for clocks that run at different speeds.
  static constexpr std::chrono::milliseconds kOutlivesChangeMax = kDuration + std::chrono::milliseconds(1100);

  struct World {
    async::Executor executor;
    const store::SiteTable* table = nullptr;
    // Gives the revision of a leader that a quorum has confirmed.
    std::function<async::Task<base::Result<std::uint64_t>>()> ask_leader;
    // A monotonic time that also passes while the process or the machine is suspended. Called on any thread.
    std::function<std::chrono::nanoseconds()> now;
  };

  explicit SiteLease(World world);
  // The node has become part of a cluster. Until then its table is the only one, and the lease is always held.
  void Require() { is_required_ = true; }
  async::Task<void> Stop() { return renewal_.Stop(); }

  // Whether the lease is held and not yet due for renewal. Any thread.
  bool IsFresh() const { return IsYoungerThan(kRenewedAfter); }
  // Starts a renewal if one is due, and waits for it only if the lease has expired. Errors: kBusy.
  async::Task<base::Result<>> Hold();
  // Whether a renewal has failed because the replica lacked the leader's revision, and it still does.
  bool IsBehind() const { return world_.table->revision() < missed_revision_; }
  // False: the replica has not got that revision within a few seconds.
  async::Task<bool> AwaitRevision(std::uint64_t revision);

 private:
  bool IsYoungerThan(std::chrono::nanoseconds age) const;
  async::Task<void> Renew();

  const World world_;
  std::atomic<bool> is_required_{false};
  std::atomic<std::chrono::nanoseconds> asked_at_{std::chrono::nanoseconds::min()};  // Of the last successful renewal.
  std::uint64_t missed_revision_ = store::kNoRevision;
  std::uint64_t failures_ = 0;
  bool is_renewing_ = false;
  async::Notifier renewal_ended_;
  async::TaskGroup renewal_;
};

}  // namespace gateway
