#include "admin/findings/own_findings.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "async/deadline.h"
#include "base/result.h"

namespace admin {

OwnFindings::OwnFindings(const async::Executor& executor, const base::Clock* clock,
                         std::chrono::milliseconds check_time_max)
    : clock_(clock), check_time_max_(check_time_max), answered_(executor), tasks_(executor, "checks for findings") {}

void OwnFindings::AddSource(Source source) {
  sources_.push_back(std::move(source));
}

void OwnFindings::AddCheck(Check check) {
  checks_.push_back({.find = std::move(check)});
}

async::Task<service::Findings> OwnFindings::Find(Patience patience) {
  if (tasks_.stopping()) co_return Gather();
  if (asked_ == 0 || clock_->SteadyNow() - asked_at_ >= patience.age_max) StartChecks();
  const std::uint64_t question = asked_;
  co_await async::RunAtMost(AwaitAnswers(question), patience.wait_max);
  // A check that waits for a worker thread cannot be cancelled, and so does not notice its own deadline.
  for (StoredCheck& check : checks_) {
    if (check.answered < question && patience.wait_max >= check_time_max_) check.is_late = true;
  }
  co_return Gather();
}

void OwnFindings::StartChecks() {
  asked_ += 1;
  asked_at_ = clock_->SteadyNow();
  for (StoredCheck& check : checks_) {
    if (!std::exchange(check.is_running, true)) tasks_.Spawn(Run(&check));
  }
}

// A run that began before a question may have missed the change that its caller has just made, so another follows.
async::Task<void> OwnFindings::Run(StoredCheck* check) {
  while (check->answered < asked_) {
    const std::uint64_t question = asked_;
    base::Result<service::Findings> found = co_await async::WithDeadline(check->find(), check_time_max_);
    check->is_late = !found;
    if (found) check->found = *std::move(found);
    check->answered = question;
    answered_.NotifyAll();
  }
  check->is_running = false;
}

async::Task<void> OwnFindings::AwaitAnswers(std::uint64_t question) {
  const auto is_open = [question](const StoredCheck& check) { return check.answered < question; };
  while (std::ranges::any_of(checks_, is_open)) co_await answered_.Wait();
}

service::Findings OwnFindings::Gather() {
  service::Findings findings;
  for (const Source& source : sources_) std::ranges::move(source(), std::back_inserter(findings));
  for (const StoredCheck& check : checks_) std::ranges::copy(check.found, std::back_inserter(findings));
  if (std::ranges::any_of(checks_, &StoredCheck::is_late)) {
    service::AddFinding(service::FindingCode::kChecksLate,
                        "some things could not be checked in time; a disk, a directory or another node is slow",
                        &findings);
  }
  dates_.Stamp(&findings, clock_->WallNow());
  return findings;
}

}  // namespace admin
