// MailQueue::State: the partitions, their schedule, and those who wait for work.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/checked_clock.h"
#include "base/random.h"
#include "queue/budgets.h"
#include "queue/mail_queue.h"
#include "queue/queue_partition.h"
#include "queue/retry.h"
#include "queue/scheduler.h"
#include "queue/wait_list.h"

namespace queue {

// Owned by MailQueue. Thread: the log's shard.
class MailQueue::State {
 public:
  State(async::Executor executor, replog::Log* in_log, const base::Clock* by_clock, Router by_router,
        MailQueueOptions with);

  replog::Log* const log;
  const base::Clock* const clock;
  const Router router;
  MailQueueOptions options;     // `retry` and `delay_notice_after` change by SetRetry().
  bool has_seen_typed = false;  // An entry or a snapshot was typed, so all nodes can read that form.
  SharedStrings strings;
  Scheduler scheduler;
  base::Random random;
  std::array<WaitList, kLaneCount> workers;
  bool serving = false;                                 // Replay is done.
  std::uint64_t mail_count = 0;                         // The mails of all partitions.
  std::function<void(mail::Envelope*)> archive_finder;  // May be null.
  std::map<StringId, DestinationCaps> caps;  // As the scheduler has them. Each holds its number in `strings`.

  // A partition with what this node keeps beside its state.
  struct Hosted {
    std::unique_ptr<QueuePartition> state;
    QueueStatus totals{};  // Recipients claimed count as waiting here.
    std::uint64_t recipients_claimed = 0;
    bool rests = false;  // Another node has it in its care: nothing of it becomes due.
    // No mail below these has a waiting or a held recipient; nothing: none at all has. CountIn lowers them, and the
    // search for the oldest mail raises them, so that it passes a million held mails once and not at every scrape.
    mutable std::optional<replog::Index> waiting_from{};
    mutable std::optional<replog::Index> held_from{};
    struct Held {
      std::uint64_t recipients = 0;
      mutable std::optional<replog::Index> from{};  // As `held_from`.
    };
    std::array<Held, kHoldNames.size()> held_for{};  // By Hold.
  };
  const std::map<replog::PartitionId, Hosted>& hosted() const { return hosted_; }
  // Made with the first call.
  Hosted& Of(replog::PartitionId id);
  // nullptr: this node has nothing of it.
  QueuePartition* Find(replog::PartitionId id);
  MailState* FindMail(QueueId id);
  const MailState* FindMail(QueueId id) const { return const_cast<State*>(this)->FindMail(id); }
  bool IsOfSite(replog::PartitionId id) const;
  bool IsReadOnly(replog::PartitionId id) const;
  // What becomes of a mail could not be recorded else, and the same mail would go out again and again.
  bool GivesClaims() const { return serving && (running_ > 0 || !IsReadOnly(replog::kFirstQueuePartition)); }
  void SetRests(replog::PartitionId id, bool rests);
  replog::PartitionId PartitionFor(mail::Class cls);

  void SetRetry(const RetrySchedule& retry, std::chrono::seconds delay_notice_after);

  // Returns why the recipient is held, or nothing if it is not.
  std::optional<queue::Hold> HoldOf(const RecipientSlot& slot) const;
  // Whether the address's mail is copied into a mailbox, and not sent to another server.
  bool IsLocal(const std::string& address) const;
  // Around every change of a mail, so that totals and schedule follow.
  void CountOut(replog::PartitionId partition, const MailState& mail);
  void CountIn(replog::PartitionId partition, const MailState& mail);
  // As the scheduler's; nothing is due while its partition rests.
  void SetDue(ItemId item, std::optional<base::WallTime> due);
  // Gives a new mail its items, one a destination. `envelope` is its own.
  void Schedule(replog::PartitionId partition, MailState* mail, const mail::Envelope& envelope);
  // Moves its recipients that the router now sends elsewhere, but for those with a courier.
  void RouteAnew(replog::PartitionId partition, MailState* mail, const std::vector<mail::Recipient>& recipients);
  void Reschedule(const MailState& mail);
  // By the clock as it goes now.
  base::WallTime QueuedAt(const MailState& mail) const { return base::CorrectedTime(*clock, mail.queued_at()); }
  base::WallTime::duration AgeOf(const MailState& mail) const { return base::AgeOf(*clock, mail.queued_at()); }
  // When a recipient that waits is due: no later than any schedule since the start puts it off from now. A clock that
  // was ahead may have planned its next attempt years later.
  base::WallTime DueOf(const RecipientSlot& slot) const {
    return std::min(slot.next_attempt, clock->WallNow() + LongestDelay(longest_retry_, slot.attempts));
  }
  // When the first of an item's waiting recipients is due; nothing when none waits.
  std::optional<base::WallTime> DueOf(const MailState& mail, ItemId item) const;
  // Released, and with so many attempts not tried often enough since to be given up.
  bool BeginsAnew(const RecipientSlot& slot, std::uint32_t attempts) const {
    return slot.was_released && attempts < options.retry.attempts_after_release;
  }
  // Its recipients are not to be tried any more.
  bool IsTooOld(const MailState& mail, ItemId item) const;
  // Charges the budgets for a mail that is new, or has just got its verdict.
  void PutBehind(const MailState& mail, const mail::Envelope& envelope);
  // Of a mail that goes.
  void Unschedule(const MailState& mail);
  // Forgets all of a partition, and releases nothing: another state takes its place.
  void Empty(replog::PartitionId id);
  // Somebody may have work now, or sooner than thought.
  void Poke();
  // Claims the next due item of a lane. Nothing: there is none now, and the timer is armed for the next.
  std::optional<ItemId> TakeDue(Lane lane);
  // Ends the claim of such an item if this node cannot work at its partition, which rests then.
  bool SetsAside(ItemId item);

 private:
  Lane LaneOf(const std::string& destination) const;
  std::size_t CountWaitingCopies(const MailState& mail) const;
  void ScheduleOne(replog::PartitionId partition, MailState* mail, const mail::Envelope& envelope);
  // Has others' mail go first if its sender, or each of these recipients, has more than his part.
  void PutBehind(ItemId item, const MailState& mail, const mail::Envelope& envelope,
                 std::span<const std::string_view> recipients);
  ItemId AddItem(replog::PartitionId partition, const MailState& mail, const std::string& destination);
  void RemoveItem(ItemId item);
  // Where its item goes is not where the router sends it.
  bool IsMisrouted(const RecipientSlot& slot, const mail::Recipient& recipient) const;
  // Those at which mails are claimed whatever their schedule says.
  void SetAges();
  // Has mails claimed that have reached an age, some at a time.
  void SweepAges(base::WallTime now);
  void Press(const MailState& mail, base::WallTime now);
  // Wakes a worker when the next item becomes due, or a mail too old.
  void ArmTimer(base::WallTime now);

  std::map<replog::PartitionId, Hosted> hosted_;
  std::uint32_t running_ = 0;  // Of them: partitions of nodes' queues that do not rest.
  async::SteadyTimer timer_;
  std::optional<base::WallTime> armed_for_;
  std::uint32_t next_partition_ = 0;
  Budgets sent_;      // Of senders.
  Budgets received_;  // Of recipients.
  // How far the mails of each partition, which lie in the order of their age, have reached an age.
  struct Age {
    base::WallTime::duration age;
    bool is_lifetime = false;  // Otherwise that of the delay warning.
    std::map<replog::PartitionId, replog::Index> reached_by{};
    base::WallTime next = base::WallTime::max();  // When the next one reaches it; or earlier.
  };
  std::vector<Age> ages_;
  RetrySchedule longest_retry_;  // Of each delay the longest that was in force.
  std::shared_ptr<bool> alive_ =
      std::make_shared<bool>(true);  // Owner: this; a timer's handler that is queued already asks it.
};

// Where mail of a class is written.
mffs::Stream StreamOf(mail::Class cls);

}  // namespace queue
