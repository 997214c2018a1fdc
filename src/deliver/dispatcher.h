// Dispatcher: deliverd's head. Takes due claims of one lane from the queue and gives each to a courier; a bounded
// number at once.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "async/turn.h"
#include "deliver/concurrency_limit.h"
#include "deliver/courier.h"
#include "deliver/delivery_metrics.h"
#include "deliver/late_judge.h"
#include "deliver/quarantine/quarantine.h"
#include "deliver/reports/bounces.h"
#include "queue/mail_queue.h"
#include "service/service.h"

namespace deliver {

struct DispatcherOptions {
  queue::Lane lane = queue::Lane::kLocal;
  // Claims that are worked at at once. Mailboxes need few, since nothing there waits but for the disk. Next hops need
  // many: most of a dialogue is waiting.
  std::uint32_t workers = 8;
  // So many more whose next hop keeps silent, or whose partition is held up. 0: those keep their workers (and the
  // courier knows no ConcurrencyLimit).
  std::uint32_t away_max = 0;
  // After an outcome could not be written, since the volume has no room or is busy.
  std::chrono::milliseconds record_retry{1000};
  // How long Stop() lets deliveries go on that are under way. A mailbox can be told the same twice; a next hop that has
  // the whole mail and could not yet say so would get it again after the next start.
  std::chrono::milliseconds stop_grace{0};
  DeliveryMetrics metrics{};
};

// Stores the copies that legal holds need of a queued mail. The claim outlives the task.
using KeepForHolds = std::function<async::Task<base::Result<>>(const queue::Claim*)>;

// Each lane has a dispatcher of its own with its own courier, so that next hops that hang never take the workers of
// mailboxes. A claim for a paused destination is recorded without troubling the courier.
//
// Thread: the queue's shard. Borrows queue, courier and notices. Start() once, then await Stop() before
// destruction.
// A delivery whose outcome cannot be written for now is not made again: its worker keeps the outcome and writes that
// again. Once the log is read-only no more claims come, so that a next hop has a mail at most twice: before the restart
// and after it.
// Of a claim that is under way at Stop() what became of its recipients so far is recorded; the others stay due as they
// were, and delivery ids keep the mailboxes from getting the mail twice.
class Dispatcher final : public service::Service {
 public:
  Dispatcher(async::Executor executor, queue::MailQueue* queue, Courier* courier, Bounces* notices,
             DispatcherOptions options);

  // Before Start(): who judges what is unjudged before a courier gets it. Borrowed; null: nobody does.
  void SetLateJudge(LateJudge* judge) { late_judge_ = judge; }
  // Before Start(): these recipients are held instead of being given to the courier.
  void SetWithdrawn(held::WithdrawnRecipients withdrawn) { withdrawn_ = std::move(withdrawn); }
  // Before Start(): no first attempt is made until this has succeeded.
  void SetKeepForHolds(KeepForHolds keep) { keep_for_holds_ = std::move(keep); }
  // Deliveries may begin within this call, so the courier and the filter must have their settings by now.
  void Start() override;
  // Takes no more claims, and returns when those under way have ended or `stop_grace` is over. Until Resume().
  async::Task<void> Drain();
  void Resume();
  async::Task<void> Stop() override;

  // As in DispatcherOptions. Of fewer, deliveries that are under way go on. Before Start() it starts none.
  void SetWorkers(std::uint32_t workers);
  // For the courier, which says there what it waits for.
  ConcurrencyLimit* workplaces() { return &workplaces_; }

 private:
  async::Task<void> Work();
  // As many as there may be deliveries.
  void FillWorkers();
  async::Task<void> SweepWorkplaces();
  async::Task<void> AwaitIdle();
  // Has the claim delivered and recorded.
  async::Task<void> Serve(queue::Claim claim);
  async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes);
  // False: the mail must wait. `claim` outlives the task.
  async::Task<bool> KeepCopies(const queue::Claim* claim) const;
  std::vector<queue::RecipientOutcome> HoldWithdrawn(const queue::Claim& claim) const;
  // False: it cannot be written, or not before Stop(). `claim` outlives the task.
  async::Task<bool> Record(const queue::Claim* claim, std::vector<queue::RecipientOutcome> outcomes);

  queue::MailQueue* queue_;
  Courier* courier_;
  Bounces* notices_;
  LateJudge* late_judge_ = nullptr;
  held::WithdrawnRecipients withdrawn_;
  KeepForHolds keep_for_holds_;
  async::Turn turn_;  // Of claims for which nothing is waited for.
  DispatcherOptions options_;
  async::TaskGroup workers_;
  async::Notifier ended_;  // Of each claim, once it is draining.
  ConcurrencyLimit workplaces_;
  std::uint32_t worker_count_ = 0;
  bool is_started_ = false;
  bool is_draining_ = false;  // Takes no more claims.
};

}  // namespace deliver
