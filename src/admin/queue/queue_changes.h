// QueueChanges: queue.hold, queue.release, queue.requeue, queue.remove: of one mail, or of all that match.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/control/command_table.h"
#include "admin/queue/queue_selection.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/queues.h"

namespace admin {

// A change of many mails comes in steps, a request each: so many mails are looked at or changed at most, and the answer
// has the place to go on from. So no request is long, nothing of one is kept here, and a client that goes ends it.
//
// Hold, release and requeue change whole mails: all that have a recipient in the selection. Remove takes only mails all
// of whose remaining recipients are in it, unless it is told otherwise: what others wait for is not thrown away by the
// way. The archives' copies always stay. Requeue also ends the pauses of the destinations that are
// selected. A release takes what awaits a review only by its id, or if the criteria name its hold or the class held.
//
// Thread: the node's shard. The changes of a step wait for the disk together. Await Stop() before destruction, and
// before the log stops.
class QueueChanges {
 public:
  // Sees each mail that an operator is about to release. May be empty.
  using BeforeRelease = std::function<async::Task<void>(queue::QueueId)>;
  // kDenied: a legal hold forbids removing the mail. May be empty.
  using CheckRemoval = std::function<async::Task<base::Result<>>(queue::QueuedMail)>;

  // Both borrowed, outlive this.
  QueueChanges(async::Executor executor, gateway::Queues queues, const base::Clock* clock,
               BeforeRelease before_release = {}, CheckRemoval check_removal = {})
      : queues_(queues),
        clock_(clock),
        before_release_(std::move(before_release)),
        check_removal_(std::move(check_removal)),
        changes_(std::move(executor), "queue changes") {}

  void AddTo(CommandTable* table);
  async::Task<void> Stop() { return changes_.Stop(); }

 private:
  using Verb = gateway::QueueChange;
  // Each node pauses for itself: a partition stands for the one that leads it.
  using Pauses = std::set<std::pair<std::string, replog::PartitionId>>;
  struct Batch;
  struct Order {
    Verb verb;
    std::string by;
    bool takes_reviewed;         // A release also takes the recipients that await a review.
    QueueSelection selection{};  // A release takes only the holds that it matches.
  };

  Answer Remove(const op::QueueRemove& request);
  static std::vector<std::uint32_t> ReleasableRecipients(const Order& order, const queue::QueuedMail& mail);
  struct Found;
  // Counts what the change must leave of this mail, and returns whether that is all of it.
  static bool IsSpared(const Order& order, const queue::QueuedMail& mail, Found* found);
  // Takes those out of `ids` that must not be removed, and returns how many they were.
  async::Task<base::Result<std::uint64_t>> SpareHeld(std::vector<queue::QueueId>* ids);
  async::Task<base::Result<>> CheckRemovalOf(queue::QueueId id);
  Answer Change(Verb verb, bool whole_mail, const op::QueueTargets& request);
  Answer ChangeOne(Verb verb, op::QueueTargets request);
  Answer ChangeMany(Verb verb, bool whole_mail, op::QueueTargets request);
  async::Task<base::Result<>> Apply(Order order, queue::QueueId id);
  async::Task<void> ApplyInBatch(Order order, queue::QueueId id, std::shared_ptr<Batch> batch);
  async::Task<base::Result<std::uint64_t>> ApplyToAll(Order order, std::vector<queue::QueueId> ids);
  // They are tried now; gives how many destinations. A dry run only counts.
  async::Task<std::uint64_t> EndPauses(Pauses pauses, bool dry_run);
  static void AddPauses(const queue::QueuedMail& mail, const QueueSelection& selection, base::WallTime now,
                        Pauses* pauses);
  // Whether it is another mail afterwards.
  static bool Changes(Verb verb, const queue::QueuedMail& mail, base::WallTime now);

  gateway::Queues queues_;
  const base::Clock* clock_;
  BeforeRelease before_release_;
  CheckRemoval check_removal_;
  async::TaskGroup changes_;
};

}  // namespace admin
