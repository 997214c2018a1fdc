#include "gateway/due_work.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/checked_clock.h"
#include "base/log.h"
#include "gateway/host.h"
#include "replog/log.h"
#include "store/account_admin.h"
#include "store/account_record.h"
#include "store/mail_store.h"

namespace gateway {

using async::Task;
using base::Result;
using store::AccountId;

namespace {

static_assert(DueTime::kName == store::kDuePrefix);

constexpr std::uint32_t kAccountsVisitedAtOnce = 16;
constexpr std::chrono::milliseconds kLeadershipPolledEvery{500};
constexpr std::chrono::milliseconds kFirstDueRetry{250};
// After this many failures in a row the retries are a minute apart, and the operator is told.
constexpr std::uint32_t kDueFailuresToWarn = 8;

}  // namespace

base::WallTime::duration DueTime::TimeLeft(const base::Clock& clock) const {
  constexpr base::WallTime::duration kNone{0};
  if (at <= set_at) return kNone;
  return std::max((at - set_at) - std::max(base::AgeOf(clock, set_at), kNone), kNone);
}

store::ValueChange ScheduleDue(std::string_view kind, std::string_view key, base::WallTime at, base::WallTime now) {
  store::ValueChange change = CancelDue(kind, key);
  change.bytes = base::EncodeRecord(DueTime{.at = at, .set_at = now});
  return change;
}

store::ValueChange CancelDue(std::string_view kind, std::string_view key) {
  return {.name = fmt::format("{}{}/{}", DueTime::kName, kind, key)};
}

DueWork::DueWork(World world)
    : world_(std::move(world)), changed_(world_.executor), tasks_(world_.executor, "due work") {}

void DueWork::Start() {
  world_.store->admin()->WatchDueWork([this](AccountId account) { NoteChange(account); });
  tasks_.Spawn(FollowLeadership());
  tasks_.Spawn(Dispatch());
}

Task<void> DueWork::Stop() {
  world_.store->admin()->WatchDueWork(nullptr);
  return tasks_.Stop();
}

bool DueWork::Leads(AccountId account) const {
  return world_.log->Leads(store::PartitionOf(account));
}

void DueWork::ReviewAll(std::string_view kind) {
  for (auto& [id, account] : accounts_) {
    if (!account.kinds.contains(kind)) continue;
    account.review_at = {};
    NoteChange(id);
  }
}

Task<void> DueWork::FollowLeadership() {
  async::Notifier timer(world_.executor);
  for (;; co_await timer.WaitFor(kLeadershipPolledEvery)) {
    for (const replog::PartitionId partition : MailboxPartitions(*world_.log)) {
      if (!world_.log->Leads(partition)) {
        scanned_.erase(partition);
      } else if (scanned_.insert(partition).second) {
        const auto found = co_await world_.store->admin()->FindAccountsWithDueWork(partition);
        if (!found) scanned_.erase(partition);
        for (const AccountId account : found.value_or(std::vector<AccountId>())) NoteChange(account);
      }
    }
  }
}

void DueWork::NoteChange(AccountId account) {
  if (store::NumberOf(account) == 0 || !Leads(account)) {
    // The partition is scanned again before this node does its work.
    scanned_.erase(store::PartitionOf(account));
  } else if (Account& known = accounts_[account]; known.is_visited) {
    known.has_changed = true;
  } else {
    PlanVisit(account, world_.clock->SteadyNow());
  }
}

void DueWork::PlanVisit(AccountId account, base::SteadyTime at) {
  if (const auto before = std::exchange(accounts_[account].visit_at, at)) visits_.erase({*before, account});
  visits_.emplace(at, account);
  changed_.NotifyAll();
}

Task<void> DueWork::Dispatch() {
  for (;;) {
    if (visits_.empty() || running_ == kAccountsVisitedAtOnce) {
      co_await changed_.Wait();
      continue;
    }
    const auto [at, id] = *visits_.begin();
    if (const auto left = at - world_.clock->SteadyNow(); left.count() > 0) {
      co_await changed_.WaitFor(left);
      continue;
    }
    visits_.erase(visits_.begin());
    Account& account = accounts_[id];
    account.visit_at.reset();
    account.is_visited = true;
    account.has_changed = false;
    running_ += 1;
    tasks_.Spawn(Visit(id));
  }
}

Task<void> DueWork::Visit(AccountId account) {
  Wait wait;
  Result<> outcome;
  if (Leads(account)) {
    outcome = co_await RunItems(account, &wait);
  } else {
    scanned_.erase(store::PartitionOf(account));
  }
  running_ -= 1;
  changed_.NotifyAll();
  Account& known = accounts_[account];
  known.is_visited = false;
  known.failures = outcome ? 0 : known.failures + 1;
  if (known.failures == kDueFailuresToWarn) {
    base::LogWarning("due_work_failed", {{"account_id", account.value()},
                                         {"error", outcome.error().message()},
                                         {"note", "it is retried every minute"}});
  }
  const base::SteadyTime now = world_.clock->SteadyNow();
  base::SteadyTime next =
      outcome ? known.review_at : now + kFirstDueRetry * (1u << std::min(known.failures, kDueFailuresToWarn));
  if (wait) next = std::min<base::SteadyTime>(next, now + std::min<base::WallTime::duration>(*wait, kReviewEvery));
  // The work that fails may be what makes the changes.
  if (known.has_changed) next = outcome ? now : now + kFirstDueRetry;
  if (outcome && !wait && !known.has_changed) {
    accounts_.erase(account);
  } else {
    PlanVisit(account, next);
  }
}

Task<Result<>> DueWork::RunItems(AccountId account, Wait* earliest) {
  auto listing = co_await world_.store->ListValues(account, std::string(DueTime::kName));
  if (!listing && listing.error().code() == base::Errc::kNotFound) co_return Result<>();
  if (!listing) co_return std::move(listing).error();
  const base::SteadyTime now = world_.clock->SteadyNow();
  Account& known = accounts_[account];
  std::uint64_t reviewed = std::exchange(known.reviewed_revision, listing->revision);
  if (known.review_at <= now) {
    reviewed = store::kNoRevision;
    known.review_at = now + kReviewEvery;
  }
  Result<> outcome;
  for (store::AccountValue& value : listing->values) {
    const bool needs_review = value.revision > reviewed;
    Result<Wait> wait = co_await RunItem(account, std::move(value), needs_review);
    if (!wait) {
      outcome = std::move(wait).error();
      accounts_[account].reviewed_revision = reviewed;
    } else if (wait->has_value()) {
      *earliest = std::min(earliest->value_or(**wait), **wait);
    }
  }
  co_return outcome;
}

Task<Result<DueWork::Wait>> DueWork::RunItem(AccountId account, store::AccountValue value, bool needs_review) {
  const std::string_view name = std::string_view(value.name).substr(DueTime::kName.size());
  const std::size_t slash = name.find('/');
  const auto handler = handlers_.find(name.substr(0, slash));
  // A newer program may have kinds of its own.
  if (slash == std::string_view::npos || handler == handlers_.end()) co_return Wait();
  accounts_[account].kinds.insert(handler->first);
  const std::string key(name.substr(slash + 1));
  ASSIGN_OR_CO_RETURN(const auto due, store::DecodeValue<DueTime>(value));
  if (const auto left = due.record.TimeLeft(*world_.clock); left.count() > 0) {
    if (needs_review && handler->second.review) CO_RETURN_IF_ERROR(co_await handler->second.review(account, key));
    co_return left;
  }
  CO_RETURN_IF_ERROR(co_await handler->second.run(account, key));
  // If the handler has moved its value, the account is visited at once.
  co_return std::chrono::seconds(1);
}

}  // namespace gateway
