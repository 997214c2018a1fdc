#include "smtp/server/company.h"

#include <algorithm>

namespace smtp {
namespace {

constexpr std::chrono::milliseconds kBetweenCalmMails{1};
constexpr std::uint32_t kCalmMailsAtOnce = 100;
constexpr std::chrono::milliseconds kWaitForCompanyMax{2};
// One session in so many waits. As many may be at the disk, and the others keep the thread at work.
constexpr std::size_t kSessionsForOneThatWaits = 3;
constexpr std::size_t kCompanyMin = 3;
constexpr std::size_t kCompanyMax = 8;  // More gain next to nothing.
// After a wait in vain: sessions may be many, and idle but for one, which would wait with each of its mails.
constexpr std::chrono::milliseconds kPauseOfCompany{10};

}  // namespace

Company::Company(async::Executor executor, const base::Clock* clock)
    : clock_(clock), pace_(kBetweenCalmMails, kCalmMailsAtOnce), timer_(executor) {}

bool Company::MustWait() {
  const std::size_t wanted = std::min(sessions_ / kSessionsForOneThatWaits, kCompanyMax);
  const base::SteadyTime now = clock_->SteadyNow();
  const bool is_calm = pace_.earliest() <= now;
  pace_.Went(now);
  if (waiting_ == 0) {
    if (is_calm || wanted < kCompanyMin || now < pauses_until_) return false;
    timer_.expires_after(kWaitForCompanyMax);
  }
  if (++waiting_ < wanted) return true;
  waiting_ = 0;
  timer_.cancel();
  return false;
}

async::Task<void> Company::Wait() {
  const auto [code] = co_await timer_.async_wait(async::as_result);
  if (code) co_return;
  waiting_ = 0;
  pauses_until_ = clock_->SteadyNow() + kPauseOfCompany;
}

}  // namespace smtp
