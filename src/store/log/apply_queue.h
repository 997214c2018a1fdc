// ApplyQueue: carries committed entries from the shard to the apply worker, in groups, and their results back.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/one_shot.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "base/rush.h"
#include "replog/types.h"
#include "store/log/changeset.h"

namespace store {

// A switch that holds threads up: for tests of a stalled RocksDB. Thread: any.
class Gate {
 public:
  void Hold(bool hold) {
    held_.store(hold);
    if (!hold) held_.notify_all();
  }
  void Pass() const { held_.wait(true); }

 private:
  std::atomic<bool> held_{false};
};

// Wake-ups cost more than copies: while a group is at the worker, what comes gathers in the next one; each group is one
// wake-up of the worker, one batch (entries that read other rows than the batch remembers cut it), and one post back to
// the shard. Under load entries that nobody waits for gather for up to 500 ms, or until somebody does. Such a
// group is applied in small batches, between which the worker leaves its core to others; until somebody waits for it,
// or the next one is due.
//
// Thread: the shard, except where said. Borrows index and gate. Order is kept: the entries of a partition, calls and
// all results come in the order of Add and Call. Destruction waits for the group at the worker; what is not visible
// then comes again from the log. Errors: a failure of the index latches; everything after answers it. But a full disk
// is waited for, once WaitForSpace() was called: nobody is served meanwhile, then all goes on.
class ApplyQueue {
 public:
  using Done = std::function<void(base::Result<std::string>)>;
  using Work = std::move_only_function<base::Result<std::string>(Changeset&)>;

  struct Options {
    std::uint64_t backlog_bytes_max = 64u << 20;
    std::size_t cached_mailboxes_max = 50'000;
  };

  // `visible` is called on the shard for each group before its results are handed out.
  ApplyQueue(async::Executor executor, Index* index, const Gate* gate, Options options,
             std::function<void(Effects)> visible);
  ~ApplyQueue();
  ApplyQueue(const ApplyQueue&) = delete;
  ApplyQueue& operator=(const ApplyQueue&) = delete;

  enum class Hurry : std::uint8_t { kAtOnce, kWhenAskedFor };

  // `done` is called when the entry's effect is visible. Never waits.
  void Add(const replog::EntryView& entry, Done done, Hurry hurry = Hurry::kAtOnce);
  // Other work on the index, in order with the entries. `bytes` is what it holds in memory.
  void AddWork(Work work, std::uint64_t bytes, Done done);
  // Waits on the calling thread until the backlog is at most half full: for loading snapshots at start, when nobody is
  // served yet and the log hands out pieces without a pause.
  void BlockUntilRoom();
  async::Task<base::Result<std::string>> Run(Work work);

  // Returns when everything added before is visible.
  async::Task<base::Result<>> Applied();
  // The same of one partition's entries: it does not wait for others'.
  async::Task<base::Result<>> Applied(replog::PartitionId partition);
  // Whether that would not wait.
  bool IsApplied(replog::PartitionId partition) const { return finished_ >= LastGroupOf(partition); }
  // The same from any thread: all that anybody was told of the partition has been visible to `visible`.
  bool IsShown(replog::PartitionId partition) const {
    const std::uint64_t last = LastGroupOf(partition);  // First: what is added after it is news.
    return shown_.load(std::memory_order_acquire) >= last;
  }
  // Returns when there is room for more entries.
  async::Task<base::Result<>> Room();
  // From now on. Before, a full disk is a failure as any other: whoever starts a node learns why it does not start.
  void WaitForSpace() { waits_for_space_.store(true, std::memory_order_relaxed); }
  // What waits fails now, for good: the log has it for the next start.
  void StopWaiting() { is_ending_.store(true); }
  bool has_room() const { return backlog_bytes_.load(std::memory_order_relaxed) <= options_.backlog_bytes_max; }

  // Empty while all is well, and again when a disk that was full has space.
  const std::optional<base::Error>& failure() const { return failure_; }

 private:
  struct Item {
    replog::EntryView entry;
    std::size_t meta_offset = 0;  // In the group's text.
    std::size_t meta_bytes = 0;
    Work work;  // Set: no entry.
    Done done;
  };
  struct Group {
    std::uint64_t number = 0;
    std::uint64_t bytes = 0;
    bool is_due = false;          // It waits for no more entries.
    bool has_only_copies = true;  // Of its entries: replog::EntryView::is_copy.
    std::string text;             // The entries' meta, one after the other.
    std::vector<Item> items;
    std::vector<base::Result<std::string>> results;
    Effects effects;
    std::optional<base::Error> failure;
  };
  struct Waiter {
    std::uint64_t group = 0;
    async::OneShot<bool> visible;
  };

  void Added(std::uint64_t bytes, bool is_due);
  void MakeDue();
  void AwaitUpTo(std::uint64_t group);
  async::Task<base::Result<>> Visible(std::uint64_t group);
  // Or a later one, if another partition shares its place.
  std::uint64_t LastGroupOf(replog::PartitionId partition) const {
    return last_groups_[partition.value() % last_groups_.size()].load(std::memory_order_acquire);
  }
  void HandOver();
  void HandOverSoon();
  static std::vector<std::size_t> OrderOf(const Group& group);
  void Process(Group& group);                      // On the worker.
  void GiveWay(const Group& group);                // On the worker.
  bool AwaitSpace(const rocksdb::Status& status);  // On the worker.
  void OnFull(base::Error error);
  void Finish(std::unique_ptr<Group> group);
  void WakeWaiters(std::uint64_t up_to);

  async::Executor executor_;
  const Gate* gate_;
  Options options_;
  std::function<void(Effects)> visible_;
  Changeset changes_;  // The worker's.
  std::atomic<std::uint64_t> backlog_bytes_{0};
  std::unique_ptr<Group> pending_;
  std::unique_ptr<Group> spare_;   // A finished group, for its memory.
  std::uint64_t handed_over_ = 0;  // Number of the last group.
  std::uint64_t finished_ = 0;
  std::atomic<std::uint64_t> awaited_{0};  // The last group that is in a hurry.
  std::atomic<std::uint64_t> shown_{0};    // As finished_, behind `visible_`; stays where it is when the index fails.
  std::array<std::atomic<std::uint64_t>, 1024> last_groups_{};  // By partition: the last one with an entry of it.
  bool hand_over_posted_ = false;
  base::Rush rush_;               // Of entries that nobody waits for.
  async::SteadyTimer gathering_;  // Ends the time of a group that is not due.
  std::deque<Waiter*> waiters_;   // In the order of their groups.
  async::Notifier room_;
  std::optional<base::Error> failure_;
  bool awaits_space_ = false;  // `failure_` will pass.
  std::atomic<bool> waits_for_space_{false};
  std::atomic<bool> is_ending_{false};
  bool has_told_ = false;                                       // The worker's: of the group at work, that it waits.
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // Shared with posted handlers, which may outlive this.
  async::WorkerPool worker_;                                    // Last: its thread uses the others.
};

}  // namespace store
