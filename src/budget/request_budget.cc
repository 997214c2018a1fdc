#include "budget/request_budget.h"

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <utility>

#include "async/hop.h"
#include "async/task_lock.h"
#include "base/check.h"
#include "base/log.h"
#include "budget/refusal.h"

namespace budget {
namespace {

using async::Task;
using base::Result;

constexpr std::uint64_t kStepBytes = mffs::BufferPool::kMediumBytes;

// A user may hold up to `user` while all hold up to `all`, both in 256ths of the budget for requests.
struct Tier {
  std::uint64_t user;
  std::uint64_t all;
};
constexpr std::uint64_t kTierParts = 256;
constexpr Tier kSmallTier{.user = 1, .all = 256};
constexpr Tier kModestTier{.user = 8, .all = 192};
constexpr Tier kLargeTier{.user = 80, .all = 160};

std::uint64_t InWholeSteps(std::uint64_t bytes) {
  return (bytes + kStepBytes - 1) / kStepBytes * kStepBytes;
}

struct Borrower {
  std::uint64_t bytes = 0;
  std::uint32_t loans = 0;
  std::uint32_t growing = 0;  // Loans that hold something and wait for more.
};
using Borrowers = std::map<std::string, Borrower>;

struct Alarm {
  Alarm(const async::Executor& executor, std::chrono::steady_clock::duration after)
      : home(executor), timer(executor, after) {}
  const async::Executor home;
  async::SteadyTimer timer;
};
// An alarm is shared by the task that waits and by whoever wakes it.
using Alarms = std::vector<std::shared_ptr<Alarm>>;

}  // namespace

// What the ledger knows of a lease. All but `turn` is touched only under the ledger's lock.
struct RequestBudget::Loan {
  // A loan has one place in the queue, so the tasks of a request take turns to grow it.
  std::optional<async::TaskLock> turn;
  Borrowers::iterator user;
  std::uint64_t bytes = 0;
  // These three are set while it waits.
  std::shared_ptr<Alarm> alarm;
  std::uint64_t wanted_bytes = 0;
  std::list<Loan*>::iterator place;
};

// Between its calls no waiting loan can be granted, so a newcomer that can be overtakes nobody.
class RequestBudget::Ledger {
 public:
  Ledger(std::uint64_t bytes_max, std::chrono::seconds hold_max) : bytes_max_(bytes_max), hold_max_(hold_max) {}

  void Open(Loan* loan, std::string user) {
    loan->user = users_.try_emplace(std::move(user)).first;
    loan->user->second.loans += 1;
  }
  // The loan has been lowered to nothing.
  void Close(const Loan& loan) {
    if (--loan.user->second.loans == 0) users_.erase(loan.user);
  }

  // If the loan cannot be raised now, it waits if there is an alarm.
  Alarms Raise(Loan* loan, std::uint64_t bytes, std::shared_ptr<Alarm> alarm) {
    if (CanGrant(*loan, bytes)) {
      Grant(loan, bytes);
      if (loan == unlimited_) return ServeWaiting();
    } else if (alarm != nullptr) {
      loan->alarm = std::move(alarm);
      loan->wanted_bytes = bytes;
      loan->place = waiting_.insert(waiting_.end(), loan);
      if (loan->bytes > 0) loan->user->second.growing += 1;
    }
    return {};
  }

  // It also ends the loan's wait.
  Alarms Lower(Loan* loan, std::uint64_t bytes) {
    if (EndWait(loan) == nullptr && bytes == loan->bytes) return {};
    Set(loan, bytes);
    if (bytes == 0 && loan == unlimited_) unlimited_ = nullptr;
    return ServeWaiting();
  }

  // Returns whether it is to be logged.
  bool NoteRefusal(const Loan& loan, std::uint64_t bytes, base::SteadyTime now) {
    const std::uint64_t user_bytes = loan.user->second.bytes - loan.bytes + bytes;
    if (!HasRefusedLessThan(user_bytes, now)) least_refused_ = RefusedUser{.user_bytes = user_bytes, .time = now};
    if (logged_ && now - *logged_ < std::chrono::minutes(1)) return false;
    logged_ = now;
    return true;
  }
  bool IsInTheWay(const Loan& loan, base::SteadyTime now) const {
    const std::uint64_t user_bytes = loan.user->second.bytes;
    return user_bytes > PartOf(kModestTier.user) && HasRefusedLessThan(user_bytes, now);
  }

  std::uint64_t LimitedBytesOf(const Loan& loan) const { return &loan == unlimited_ ? 0 : loan.bytes; }
  std::uint64_t held_bytes() const { return held_bytes_; }
  std::size_t waiting() const { return waiting_.size(); }
  std::uint64_t TakePeakBytes() { return std::exchange(peak_bytes_, held_bytes_); }

 private:
  struct RefusedUser {
    std::uint64_t user_bytes = 0;  // What that user would have held.
    base::SteadyTime time;
  };

  std::uint64_t PartOf(std::uint64_t parts) const { return bytes_max_ / kTierParts * parts; }

  bool HasRefusedLessThan(std::uint64_t user_bytes, base::SteadyTime now) const {
    return least_refused_ && now - least_refused_->time < hold_max_ && least_refused_->user_bytes < user_bytes;
  }

  bool Fits(const Loan& loan, std::uint64_t bytes) const {
    std::uint64_t all = held_bytes_ - loan.bytes + bytes;
    std::uint64_t user = loan.user->second.bytes - loan.bytes + bytes;
    if (unlimited_ != nullptr && unlimited_ != &loan) {
      all -= unlimited_->bytes;
      if (unlimited_->user == loan.user) user -= unlimited_->bytes;
    }
    const auto allows = [&](const Tier& tier) { return user <= PartOf(tier.user) && all <= PartOf(tier.all); };
    return allows(kSmallTier) || allows(kModestTier) || allows(kLargeTier);
  }

  bool CanGrant(const Loan& loan, std::uint64_t bytes) const {
    // A user's requests that have begun go first, or each would get a little and none enough.
    if (loan.bytes == 0) return loan.user->second.growing == 0 && Fits(loan, bytes);
    return unlimited_ == nullptr || unlimited_ == &loan || Fits(loan, bytes);
  }

  void Grant(Loan* loan, std::uint64_t bytes) {
    if (!Fits(*loan, bytes)) unlimited_ = loan;
    Set(loan, bytes);
  }

  void Set(Loan* loan, std::uint64_t bytes) {
    held_bytes_ = held_bytes_ - loan->bytes + bytes;
    loan->user->second.bytes = loan->user->second.bytes - loan->bytes + bytes;
    loan->bytes = bytes;
    peak_bytes_ = std::max(peak_bytes_, held_bytes_);
  }

  // Null: it did not wait.
  std::shared_ptr<Alarm> EndWait(Loan* loan) {
    if (loan->alarm == nullptr) return nullptr;
    waiting_.erase(loan->place);
    if (loan->bytes > 0) loan->user->second.growing -= 1;
    return std::exchange(loan->alarm, nullptr);
  }

  // The oldest of the user who holds least. Null: none can be granted.
  Loan* FindNext() const {
    Loan* next = nullptr;
    for (Loan* const loan : waiting_) {
      const bool holds_less = next == nullptr || loan->user->second.bytes < next->user->second.bytes;
      if (holds_less && CanGrant(*loan, loan->wanted_bytes)) next = loan;
    }
    return next;
  }

  Alarms ServeWaiting() {
    Alarms served;
    for (;;) {
      if (Loan* const next = FindNext()) {
        served.push_back(EndWait(next));
        Grant(next, next->wanted_bytes);
      } else if (unlimited_ != nullptr && Fits(*unlimited_, unlimited_->bytes)) {
        unlimited_ = nullptr;
      } else {
        return served;
      }
    }
  }

  const std::uint64_t bytes_max_;
  const std::chrono::seconds hold_max_;
  Borrowers users_;
  std::list<Loan*> waiting_;
  Loan* unlimited_ = nullptr;  // The one that counts for no limit, if there is one.
  std::uint64_t held_bytes_ = 0;
  std::uint64_t peak_bytes_ = 0;
  std::optional<RefusedUser> least_refused_;
  std::optional<base::SteadyTime> logged_;
};

namespace {

void Wake(Alarms alarms) {
  for (std::shared_ptr<Alarm>& alarm : alarms) {
    const async::Executor home = alarm->home;
    async::PostTo(home, [alarm = std::move(alarm)] { alarm->timer.cancel(); });
  }
}

}  // namespace

RequestBudget::RequestBudget(mffs::BufferPool* pool, const base::Clock* clock, Options options)
    : pool_(pool),
      clock_(clock),
      options_(options),
      ledger_(std::make_unique<base::Guarded<Ledger>>(pool->budget_bytes() / 2, options.hold_max)) {}

RequestBudget::~RequestBudget() {
  CHECK(held_bytes() == 0);
}

std::uint64_t RequestBudget::held_bytes() const {
  return ledger_->With([](const Ledger& ledger) { return ledger.held_bytes(); });
}

std::size_t RequestBudget::waiting() const {
  return ledger_->With([](const Ledger& ledger) { return ledger.waiting(); });
}

std::uint64_t RequestBudget::TakePeakBytes() {
  return ledger_->With([](Ledger& ledger) { return ledger.TakePeakBytes(); });
}

Lease::Lease(RequestBudget* budget, std::string user)
    : budget_(budget),
      began_(budget->clock_->SteadyNow()),
      loan_(std::make_unique<RequestBudget::Loan>()),
      wait_left_(budget->options_.wait_max) {
  budget_->ledger_->With([&](RequestBudget::Ledger& ledger) { ledger.Open(loan_.get(), std::move(user)); });
}

Lease::~Lease() {
  bytes_ = 0;
  Settle();
  budget_->ledger_->With([this](RequestBudget::Ledger& ledger) { ledger.Close(*loan_); });
}

Task<Result<>> Lease::Hold(std::uint64_t bytes, Taking taking) {
  if (bytes > InWholeSteps(bytes_)) {
    const async::Executor executor = co_await asio::this_coro::executor;
    if (!loan_->turn) loan_->turn.emplace(executor);
    const async::TaskLock::Held turn = co_await loan_->turn->Take();
    if (bytes > InWholeSteps(bytes_)) co_return co_await Grow(bytes, taking);
  }
  bytes_ = std::max(bytes_, bytes);
  co_return Result<>();
}

void Lease::ShrinkTo(std::uint64_t bytes) {
  const std::uint64_t before = std::exchange(bytes_, std::min(bytes_, bytes));
  if (InWholeSteps(bytes_) < InWholeSteps(before)) Settle();
}

Result<> Lease::CheckInTime() const {
  const base::SteadyTime now = budget_->clock_->SteadyNow();
  if (now - began_ < budget_->options_.hold_max) return {};
  if (!budget_->ledger_->With([&](const RequestBudget::Ledger& ledger) { return ledger.IsInTheWay(*loan_, now); }))
    return {};
  return base::Error(base::Errc::kBusy, "the client is too slow, and others need the memory of its request");
}

Task<Result<>> Lease::Grow(std::uint64_t bytes, Taking taking) {
  // It runs after a cancellation too.
  const auto settle = [](Lease* lease) { lease->Settle(); };
  const std::unique_ptr<Lease, decltype(settle)> settling(this, settle);
  const std::uint64_t wanted = InWholeSteps(bytes);
  // Nothing: it has not been granted.
  const auto read_limited_bytes = [this, wanted](const RequestBudget::Ledger& ledger) {
    return loan_->bytes == wanted ? std::optional(ledger.LimitedBytesOf(*loan_)) : std::nullopt;
  };
  base::Guarded<RequestBudget::Ledger>* const guarded = budget_->ledger_.get();
  Wake(guarded->With([&](RequestBudget::Ledger& ledger) { return ledger.Raise(loan_.get(), wanted, nullptr); }));
  std::optional<std::uint64_t> limited_bytes = guarded->With(read_limited_bytes);
  if (!limited_bytes && taking != Taking::kAtOnce) {
    co_await Wait(wanted);
    limited_bytes = guarded->With(read_limited_bytes);
  }
  if (!limited_bytes) {
    const base::SteadyTime now = budget_->clock_->SteadyNow();
    if (guarded->With([&](RequestBudget::Ledger& ledger) { return ledger.NoteRefusal(*loan_, wanted, now); }))
      base::LogWarning("request_memory_short",
                       {{"do", "clients will try again; if it lasts, raise memory.mail_buffers"}});
    co_return Refusal();
  }
  if (taking != Taking::kAsBuffers) CO_RETURN_IF_ERROR(co_await KeepBuffers(*limited_bytes));
  bytes_ = bytes;
  co_return Result<>();
}

Task<void> Lease::Wait(std::uint64_t bytes) {
  const auto alarm = std::make_shared<Alarm>(co_await asio::this_coro::executor, wait_left_);
  bool waits = false;
  Wake(budget_->ledger_->With([&](RequestBudget::Ledger& ledger) {
    Alarms served = ledger.Raise(loan_.get(), bytes, alarm);
    waits = loan_->alarm != nullptr;
    return served;
  }));
  if (!waits) co_return;
  // A grant ends the wait as a cancellation of the timer; a cancelled task unwinds at its next co_await.
  [[maybe_unused]] const auto [error] = co_await alarm->timer.async_wait(async::as_result);
  wait_left_ = alarm->timer.expiry() - std::chrono::steady_clock::now();
}

Task<Result<>> Lease::KeepBuffers(std::uint64_t bytes) {
  while (buffers_.size() * kStepBytes > bytes) buffers_.pop_back();
  while (buffers_.size() * kStepBytes < bytes) {
    ASSIGN_OR_CO_RETURN(mffs::Buffer buffer, co_await budget_->pool_->Acquire(kStepBytes));
    buffers_.push_back(std::move(buffer));
  }
  co_return Result<>();
}

void Lease::Settle() {
  const std::uint64_t bytes = InWholeSteps(bytes_);
  while (buffers_.size() * kStepBytes > bytes) buffers_.pop_back();
  Wake(budget_->ledger_->With([&](RequestBudget::Ledger& ledger) { return ledger.Lower(loan_.get(), bytes); }));
}

}  // namespace budget
