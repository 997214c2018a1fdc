#include "smtp/intake/mail_batcher.h"

#include <algorithm>

namespace smtp {
namespace {

constexpr std::chrono::milliseconds kBetweenCalmMails{1};
constexpr std::uint32_t kCalmMailsAtOnce = 100;
constexpr std::chrono::milliseconds kBatchPeriod{5};
// Half of the sessions wait; the others are at the disk or keep the thread busy. With a third or with three quarters,
// a mail takes more CPU time.
constexpr std::size_t kSessionsForOneThatWaits = 2;
constexpr std::size_t kBatchSizeMin = 4;
// If all sessions but one are idle, that one would wait with each of its mails, so batching pauses after some timeouts.
// One or two prove nothing, because clients stall for a few milliseconds now and then.
constexpr std::uint32_t kBatchTimeoutsMax = 4;
constexpr std::chrono::milliseconds kBatchingPause{500};
constexpr std::chrono::milliseconds kRepliesBatchedFor{50};  // After a full batch.

struct BatchRules {
  std::size_t mails_max = 0;  // Larger batches gain little.
  std::uint32_t periods_max = 0;
  std::chrono::milliseconds rush_lasts;
};

BatchRules RulesFor(MailBatcher::Writes writes) {
  using std::chrono::milliseconds;
  if (writes == MailBatcher::Writes::kLocal) return {12, 1, milliseconds(10)};
  return {32, 6, milliseconds(100)};
}

}  // namespace

MailBatcher::MailBatcher(async::Executor executor, const base::Clock* clock)
    : clock_(clock), rush_(kBetweenCalmMails, kCalmMailsAtOnce), timer_(executor), released_(executor) {}

void MailBatcher::SessionEnds() {
  sessions_ -= 1;
  if (waiting_ > 0 && waiting_ >= BatchSize()) ReleaseFullBatch();
}

std::optional<async::Task<void>> MailBatcher::Join(Writes writes) {
  writes_ = writes;
  const base::SteadyTime now = clock_->SteadyNow();
  const bool is_rush = rush_.Comes(now, RulesFor(writes).rush_lasts);
  if (waiting_ == 0) {
    if (!is_rush || BatchSize() < kBatchSizeMin || now < paused_until_) return std::nullopt;
    periods_left_ = RulesFor(writes).periods_max;
    StartTimer();
  }
  if (++waiting_ >= BatchSize()) ReleaseFullBatch();
  return AwaitRelease();
}

async::Task<void> MailBatcher::AwaitRelease() {
  // The mail that filled the batch only lets the others go first.
  if (waiting_ == 0) co_return co_await asio::post(co_await asio::this_coro::executor, async::use_task);
  co_await released_.Wait();
}

void MailBatcher::StartTimer() {
  waiting_at_timer_start_ = waiting_;
  timer_.expires_after(kBatchPeriod);
  timer_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code is_cancelled) {
    if (!is_cancelled && !alive.expired() && waiting_ > 0) OnTimer();
  });
}

// The batch stays open only while it grows quickly: busy sessions must not wait for mail that trickles in.
void MailBatcher::OnTimer() {
  if (--periods_left_ > 0 && waiting_ >= waiting_at_timer_start_ + kBatchSizeMin) return StartTimer();
  if (++timeouts_in_a_row_ >= kBatchTimeoutsMax) paused_until_ = clock_->SteadyNow() + kBatchingPause;
  Release();
}

std::size_t MailBatcher::BatchSize() const {
  return std::min(sessions_ / kSessionsForOneThatWaits, RulesFor(writes_).mails_max);
}

void MailBatcher::ReleaseFullBatch() {
  timeouts_in_a_row_ = 0;
  batches_replies_until_ = clock_->SteadyNow() + kRepliesBatchedFor;
  Release();
}

void MailBatcher::Release() {
  waiting_ = 0;
  timer_.cancel();
  released_.NotifyAll();
}

}  // namespace smtp
