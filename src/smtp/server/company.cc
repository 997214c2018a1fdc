#include "smtp/server/company.h"

#include <algorithm>
#include <utility>

namespace smtp {
namespace {

constexpr std::chrono::milliseconds kBetweenCalmMails{1};
constexpr std::uint32_t kCalmMailsAtOnce = 100;
// After a mail that came too soon. Else each millisecond would let one go alone, however many come.
constexpr std::chrono::milliseconds kHurriedFor{10};
constexpr std::chrono::milliseconds kWaitForCompanyMax{5};
// One session in so many waits; the others are at the disk, or keep the thread at work. With a third, or with three
// quarters, a mail takes more of the processor's time.
constexpr std::size_t kSessionsForOneThatWaits = 2;
constexpr std::size_t kCompanyMin = 4;
constexpr std::size_t kCompanyMax = 12;  // More gain next to nothing.
// Sessions may be many, and idle but for one, which would wait with each of its mails. A few waits in vain say nothing:
// clients stand still for some milliseconds now and then.
constexpr std::uint32_t kWaitsInVainMax = 4;
constexpr std::chrono::milliseconds kPauseOfCompany{500};
constexpr std::chrono::milliseconds kCrowdedFor{50};  // After enough mails have come together.

}  // namespace

Company::Company(async::Executor executor, const base::Clock* clock)
    : clock_(clock), pace_(kBetweenCalmMails, kCalmMailsAtOnce), timer_(executor) {}

void Company::SessionEnds() {
  sessions_ -= 1;
  if (waiting_ > 0 && waiting_ >= Wanted()) LetGo();
}

bool Company::MustWait() {
  const base::SteadyTime now = clock_->SteadyNow();
  if (!pace_.GoesInTime(now)) hurried_until_ = now + kHurriedFor;
  if (waiting_ == 0) {
    if (now >= hurried_until_ || Wanted() < kCompanyMin || now < pauses_until_) return false;
    timer_.expires_after(kWaitForCompanyMax);
  }
  if (++waiting_ >= Wanted()) LetGo();
  return true;
}

async::Task<void> Company::Wait() {
  if (waiting_ == 0) co_return co_await asio::post(co_await asio::this_coro::executor, async::use_task);
  const auto [code] = co_await timer_.async_wait(async::as_result);
  if (code || std::exchange(waiting_, 0) == 0) co_return;
  if (++waits_in_vain_ >= kWaitsInVainMax) pauses_until_ = clock_->SteadyNow() + kPauseOfCompany;
}

std::size_t Company::Wanted() const {
  return std::min(sessions_ / kSessionsForOneThatWaits, kCompanyMax);
}

void Company::LetGo() {
  waiting_ = 0;
  waits_in_vain_ = 0;
  crowded_until_ = clock_->SteadyNow() + kCrowdedFor;
  timer_.cancel();
}

}  // namespace smtp
