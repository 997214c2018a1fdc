#include "smtp/intake/company.h"

#include <algorithm>

namespace smtp {
namespace {

constexpr std::chrono::milliseconds kBetweenCalmMails{1};
constexpr std::uint32_t kCalmMailsAtOnce = 100;
constexpr std::chrono::milliseconds kBetweenLooks{5};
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
  std::uint32_t looks_max = 0;
  std::chrono::milliseconds rush_lasts;
};

Rules RulesFor(Company::Writes writes) {
  using std::chrono::milliseconds;
  if (writes == Company::Writes::kOneCopy) return {12, 1, milliseconds(10)};
  return {32, 6, milliseconds(100)};
}

}  // namespace

Company::Company(async::Executor executor, const base::Clock* clock)
    : clock_(clock), rush_(kBetweenCalmMails, kCalmMailsAtOnce), look_(executor), going_(executor) {}

void Company::SessionEnds() {
  sessions_ -= 1;
  if (waiting_ > 0 && waiting_ >= Wanted()) LetGo();
}

bool Company::MustWait(Writes writes) {
  writes_ = writes;
  const base::SteadyTime now = clock_->SteadyNow();
  const bool is_rush = rush_.Comes(now, RulesFor(writes).rush_lasts);
  if (waiting_ == 0) {
    if (!is_rush || Wanted() < kCompanyMin || now < pauses_until_) return false;
    looks_left_ = RulesFor(writes).looks_max;
    PlanLook();
  }
  if (++waiting_ >= Wanted()) LetGo();
  return true;
}

async::Task<void> Company::Wait() {
  if (waiting_ == 0) co_return co_await asio::post(co_await asio::this_coro::executor, async::use_task);
  co_await going_.Wait();
}

void Company::PlanLook() {
  waiting_at_look_ = waiting_;
  look_.expires_after(kBetweenLooks);
  look_.async_wait([this, alive = std::weak_ptr(alive_)](boost::system::error_code is_cancelled) {
    if (!is_cancelled && !alive.expired() && waiting_ > 0) Look();
  });
}

// A few busy sessions must not wait for the mails that others trickle in.
void Company::Look() {
  if (--looks_left_ > 0 && waiting_ >= waiting_at_look_ + kCompanyMin) return PlanLook();
  if (++waits_in_vain_ >= kWaitsInVainMax) pauses_until_ = clock_->SteadyNow() + kPauseOfCompany;
  EndWait();
}

std::size_t Company::Wanted() const {
  return std::min(sessions_ / kSessionsForOneThatWaits, RulesFor(writes_).mails_max);
}

void Company::LetGo() {
  waits_in_vain_ = 0;
  crowded_until_ = clock_->SteadyNow() + kCrowdedFor;
  EndWait();
}

void Company::EndWait() {
  waiting_ = 0;
  look_.cancel();
  going_.NotifyAll();
}

}  // namespace smtp
