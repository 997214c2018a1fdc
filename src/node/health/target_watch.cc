#include "node/health/target_watch.h"

#include <fmt/format.h>

#include "async/deadline.h"
#include "node/backup/backup_service.h"
#include "node/health/finding_watch.h"
#include "node/node_parts.h"

namespace node {
namespace {

// A listing may wake a disk, or cost requests. After a start and after a failure it is worth that sooner.
constexpr int kRoundsBetweenListings = 30;
constexpr int kRoundsUntilEarlyListing = 3;

}  // namespace

async::Task<void> TargetWatch::Run() {
  for (int rounds = kRoundsUntilEarlyListing;;) {
    co_await async::Sleep(rounds * FindingRound());
    co_await ListTarget();
    rounds = failure_ ? kRoundsUntilEarlyListing : kRoundsBetweenListings;
  }
}

admin::Findings TargetWatch::Findings() const {
  admin::Findings findings;
  if (!failure_ || WhatToWatch() != failure_->watched) return findings;
  admin::AddFinding(admin::FindingCode::kBackupTargetLost,
                    fmt::format("the backups at {} cannot be listed: {}", parts_->config.backup_target, failure_->why),
                    &findings);
  return findings;
}

std::optional<TargetWatch::Watched> TargetWatch::WhatToWatch() const {
  const BackupRules rules = parts_->backups->Rules();
  const WorkOutcome* const last = rules.record.LastGood(WorkKind::kRun, rules.target);
  // Without a schedule, root may run the backups with files that the node cannot read.
  if (rules.runs.is_empty() || last == nullptr || !parts_->backups->IsRunner()) return std::nullopt;
  return Watched{.target = rules.target, .last_run = last->began};
}

async::Task<void> TargetWatch::ListTarget() {
  const std::optional<Watched> watched = WhatToWatch();
  if (!watched) {
    failure_.reset();
    co_return;
  }
  BackupJobs* const jobs = parts_->backups->jobs();
  const base::Result<BackupJobs::Job> made = jobs->Make(BackupJob::Kind::kListing, parts_->backups->self(), "node");
  // The node is stopping, or the console's listings take all places.
  if (!made) co_return;
  const BackupJobs::Job& job = *made;
  jobs->Launch(job, {"--list"});
  co_await jobs->AwaitEnd(job);
  if (job->result == WorkResult::kOk) failure_.reset();
  if (job->result == WorkResult::kFailed || !job->failure.empty())
    failure_ = Failure{.watched = *watched, .why = job->Problem()};
}

}  // namespace node
