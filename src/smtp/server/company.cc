#include "smtp/server/company.h"

#include <algorithm>
#include <utility>

namespace smtp {
namespace {

constexpr std::chrono::milliseconds kBetweenCalmMails{1};
constexpr std::uint32_t kCalmMailsAtOnce = 100;
// One session in so many waits; the others are at the disk, or keep the thread at work. With a third, or with three
// quarters, a mail takes more of the processor's time.
constexpr std::size_t kSessionsForOneThatWaits = 2;
constexpr std::size_t kCompanyMin = 4;
// Sessions may be many, and idle but for one, which would wait with each of its mails. A few waits in vain say nothing:
// clients stand still for some milliseconds now and then.
constexpr std::uint32_t kWaitsInVainMax = 4;
constexpr std::chrono::milliseconds kPauseOfCompany{500};
constexpr std::chrono::milliseconds kCrowdedFor{50};  // After enough mails have come together.

struct Rules {
  std::size_t mails_max = 0;  // More gain little.
  std::chrono::milliseconds wait_max;
  // After a mail that came too soon. Else each millisecond would let one go alone, however many come.
  std::chrono::milliseconds hurried_for;
};

Rules RulesFor(Company::Writes writes) {
  using std::chrono::milliseconds;
  if (writes == Company::Writes::kOneCopy) return {12, milliseconds(5), milliseconds(10)};
  return {32, milliseconds(30), milliseconds(100)};
}

}  // namespace

Company::Company(async::Executor executor, const base::Clock* clock)
    : clock_(clock), pace_(kBetweenCalmMails, kCalmMailsAtOnce), timer_(executor) {}

void Company::SessionEnds() {
  sessions_ -= 1;
  if (waiting_ > 0 && waiting_ >= Wanted()) LetGo();
}

bool Company::MustWait(Writes writes) {
  writes_ = writes;
  const base::SteadyTime now = clock_->SteadyNow();
  if (!pace_.GoesInTime(now)) hurried_until_ = now + RulesFor(writes).hurried_for;
  if (waiting_ == 0) {
    if (now >= hurried_until_ || Wanted() < kCompanyMin || now < pauses_until_) return false;
    timer_.expires_after(RulesFor(writes).wait_max);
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
  return std::min(sessions_ / kSessionsForOneThatWaits, RulesFor(writes_).mails_max);
}

void Company::LetGo() {
  waiting_ = 0;
  waits_in_vain_ = 0;
  crowded_until_ = clock_->SteadyNow() + kCrowdedFor;
  timer_.cancel();
}

}  // namespace smtp
