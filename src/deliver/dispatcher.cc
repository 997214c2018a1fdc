#include "deliver/dispatcher.h"

#include <algorithm>
#include <exception>
#include <optional>
#include <utility>

#include <boost/system/system_error.hpp>

#include "async/deadline.h"
#include "base/log.h"
#include "deliver/copy_delivery.h"
#include "gateway/sharing.h"

namespace deliver {
namespace {

constexpr std::chrono::milliseconds kSweepTick{250};

// A held copy can outlast its domain, whose next owner must not get it.
std::vector<queue::RecipientOutcome> RejectCopiesOfSentMail(const queue::Claim& claim) {
  std::vector<queue::RecipientOutcome> outcomes;
  for (const std::uint32_t recipient : claim.recipients) {
    if (!mail::RulesOf(claim.envelope.recipients[recipient].role).is_bound_to_account) continue;
    outcomes.push_back(
        queue::RecipientOutcome::Own(recipient, queue::Outcome::kRejected, "5.1.2",
                                     "a copy of sent mail is not relayed, and this domain is no longer local"));
  }
  return outcomes;
}

// Gives a claim back to the queue when it was not recorded.
class HeldClaim {
 public:
  HeldClaim(queue::MailQueue* queue, queue::Claim claim) : queue_(queue), claim_(std::move(claim)) {}
  ~HeldClaim() {
    if (claim_) queue_->GiveBack(*claim_);
  }
  HeldClaim(const HeldClaim&) = delete;
  HeldClaim& operator=(const HeldClaim&) = delete;
  const queue::Claim& claim() const { return *claim_; }
  // It was recorded, or put off.
  void Ended() { claim_.reset(); }

 private:
  queue::MailQueue* queue_;
  std::optional<queue::Claim> claim_;
};

// A delivery's place, which it gives up also when a stop cuts it off: others may wait for one, to hear the answer to a
// mail that they have sent.
class BusyPlace {
 public:
  explicit BusyPlace(ConcurrencyLimit* places) : places_(places) { places_->Begin(); }
  ~BusyPlace() { places_->End(); }
  BusyPlace(const BusyPlace&) = delete;
  BusyPlace& operator=(const BusyPlace&) = delete;

 private:
  ConcurrencyLimit* places_;
};

// What becomes of a claim whose destination is paused.
std::vector<queue::RecipientOutcome> PutOff(const queue::Claim& claim) {
  std::vector<queue::RecipientOutcome> outcomes;
  for (const std::uint32_t recipient : claim.recipients) {
    outcomes.push_back({.recipient = recipient,
                        .outcome = queue::Outcome::kRetryLater,
                        .answer = "4.4.1 " + claim.pause_reason,
                        .status = "4.4.1"});
  }
  return outcomes;
}

}  // namespace

Dispatcher::Dispatcher(async::Executor executor, queue::MailQueue* queue, Courier* courier, Bounces* notices,
                       DispatcherOptions options)
    : queue_(queue),
      courier_(courier),
      notices_(notices),
      options_(options),
      workers_(executor, "deliver"),
      ended_(executor),
      workplaces_(executor, options.away_max, [this] { FillWorkers(); }) {}

void Dispatcher::Start() {
  is_started_ = true;
  SetWorkers(options_.workers);
  if (options_.away_max > 0) workers_.Spawn(SweepWorkplaces());
}

void Dispatcher::SetWorkers(std::uint32_t workers) {
  options_.workers = workers;
  workplaces_.SetCount(workers);
  FillWorkers();
}

void Dispatcher::FillWorkers() {
  if (!is_started_) return;
  if (is_draining_) return;  // A worker would end at once, and another would be made for it.
  while (worker_count_ < workplaces_.deliveries_max()) {
    worker_count_ += 1;  // First: it may begin at once, and come here itself.
    workers_.Spawn(Work());
  }
}

async::Task<void> Dispatcher::SweepWorkplaces() {
  for (;;) {
    co_await async::Sleep(kSweepTick);
    workplaces_.Sweep();
  }
}

async::Task<void> Dispatcher::Drain() {
  if (std::exchange(is_draining_, true) || options_.stop_grace.count() == 0) co_return;
  base::Ignore(co_await async::WithDeadline(AwaitIdle(), options_.stop_grace));
}

void Dispatcher::Resume() {
  is_draining_ = false;
  FillWorkers();
}

async::Task<void> Dispatcher::Stop() {
  co_await Drain();
  co_await workers_.Stop();
}

async::Task<void> Dispatcher::AwaitIdle() {
  while (workplaces_.under_way() > 0) co_await ended_.Wait();
}

async::Task<void> Dispatcher::Work() {
  // Those who work in the places of others end when these are back.
  while (!is_draining_ && worker_count_ <= workplaces_.deliveries_max()) {
    queue::Claim claim = co_await queue_->NextClaim(options_.lane);
    if (is_draining_ || workplaces_.is_full()) {
      queue_->GiveBack(claim);
      break;
    }
    {
      const BusyPlace place(&workplaces_);
      co_await Serve(std::move(claim));
    }
    if (is_draining_) ended_.NotifyAll();
  }
  worker_count_ -= 1;
}

async::Task<void> Dispatcher::Serve(queue::Claim claim) {
  // Who is paused is not tried, but its sender may have to be told.
  if (late_judge_ != nullptr && claim.cls == mail::Class::kUnjudged && !claim.is_paused) {
    late_judge_->Take(claim);
    // Nothing was waited for, and after a start there may be very many.
    if (turn_.IsOver()) co_await turn_.Pass();
    co_return;
  }
  HeldClaim held(queue_, std::move(claim));
  if (keep_for_holds_ && held.claim().attempts == 0 && !co_await KeepCopies(&held.claim())) {
    queue_->PutOff(held.claim());
    held.Ended();
    co_return;
  }
  // The other recipients of the claim then stay due, and come again at once.
  std::vector<queue::RecipientOutcome> outcomes = HoldWithdrawn(held.claim());
  if (outcomes.empty()) outcomes = notices_->HoldCopiesOfFormerArchives(held.claim());
  if (outcomes.empty() && options_.lane == queue::Lane::kRemote) outcomes = RejectCopiesOfSentMail(held.claim());
  if (outcomes.empty() && held.claim().is_paused) outcomes = PutOff(held.claim());
  std::exception_ptr unwound;
  try {
    if (outcomes.empty()) co_await Deliver(held.claim(), &outcomes);
  } catch (const boost::system::system_error&) {
    unwound = std::current_exception();
  }
  // From here on a cancellation waits: what happened is written, or it would happen again after the next start.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  // A read that was cut off looks like a failure of ours, and would cost the mail the delay of a retry: such recipients
  // are not recorded, and so are due as before.
  if (workers_.stopping()) {
    std::erase_if(outcomes, [](const auto& outcome) { return outcome.outcome == queue::Outcome::kRetryLater; });
  }
  const bool is_untried = outcomes.empty() && options_.lane == queue::Lane::kLocal && !workers_.stopping();
  if (!outcomes.empty()) {
    options_.metrics.Count(held.claim(), outcomes);
    const bool is_recorded = co_await Record(&held.claim(), std::move(outcomes));
    if (is_recorded) held.Ended();
  }
  co_await asio::this_coro::reset_cancellation_state(asio::enable_terminal_cancellation());
  if (unwound) std::rethrow_exception(unwound);
  if (!is_untried) co_return;
  queue_->PutOff(held.claim());
  held.Ended();
  if (turn_.IsOver()) co_await turn_.Pass();
}

async::Task<bool> Dispatcher::KeepCopies(const queue::Claim* claim) const {
  const base::Result<> kept = co_await keep_for_holds_(claim);
  if (!kept)
    base::LogWarning("hold_copy_delayed", {{"queue_id", claim->id.ToString()}, {"reason", kept.error().message()}});
  co_return kept.has_value();
}

async::Task<void> Dispatcher::Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  if (late_judge_ == nullptr) return courier_->Deliver(std::move(claim), outcomes);
  return DeliverByVerdict(late_judge_->judging(), courier_, std::move(claim), outcomes);
}

std::vector<queue::RecipientOutcome> Dispatcher::HoldWithdrawn(const queue::Claim& claim) const {
  std::vector<queue::RecipientOutcome> outcomes;
  if (!withdrawn_) return outcomes;
  for (const std::uint32_t recipient : withdrawn_(claim.envelope)) {
    if (std::ranges::count(claim.recipients, recipient) == 0) continue;
    if (!mail::RulesOf(claim.envelope.recipients[recipient].role).is_withdrawable) continue;
    outcomes.push_back({.recipient = recipient,
                        .outcome = queue::Outcome::kQuarantined,
                        .answer = "withdrawn by an administrator",
                        .hold = queue::Hold::kWithdrawn});
  }
  return outcomes;
}

async::Task<bool> Dispatcher::Record(const queue::Claim* claim, std::vector<queue::RecipientOutcome> outcomes) {
  for (bool is_first = true;; is_first = false) {
    const base::Result<> recorded = co_await notices_->Record(*claim, outcomes);
    if (recorded) co_return true;
    // In a cluster: another node tries the mail now.
    const auto settles = [](const auto& outcome) { return outcome.outcome != queue::Outcome::kRetryLater; };
    if (std::ranges::none_of(outcomes, settles) && recorded.error().code() == base::Errc::kBusy &&
        queue_->IsReadOnly(claim->id.partition))
      co_return false;
    if (is_first) {
      base::LogError("outcome_not_recorded",
                     {{"queue_id", claim->id.ToString()}, {"reason", recorded.error().message()}});
    }
    if (workers_.stopping() || queue_->IsReadOnly(claim->id.partition)) co_return false;
    co_await async::Sleep(options_.record_retry);
  }
}

}  // namespace deliver
