#include "node/health/target_watch.h"

#include <fmt/format.h>

#include "node/backup/backup_service.h"
#include "node/health/finding_watch.h"

namespace node {
namespace {

// A listing may wake a disk, or cost requests. After a start and after a failure it is worth that sooner.
constexpr int kRoundsBetweenListings = 30;
constexpr int kRoundsUntilEarlyListing = 3;

}  // namespace

service::Job TargetWatch::ListingJob() {
  const service::Duration early = kRoundsUntilEarlyListing * FindingRound();
  return {.name = "check of the backup target",
          .first_after = early,
          .retry_min = early,
          .retry_max = early,
          .has_own_finding = true,
          .run = [this] { return CheckTarget(); }};
}

service::Findings TargetWatch::Findings() const {
  service::Findings findings;
  if (!failure_ || WhatToWatch() != failure_->watched) return findings;
  service::AddFinding(service::FindingCode::kBackupTargetLost,
                      fmt::format("the backups at {} cannot be listed: {}", config_->backup_target, failure_->why),
                      &findings);
  return findings;
}

std::optional<TargetWatch::Watched> TargetWatch::WhatToWatch() const {
  const BackupRules rules = backups_->Rules();
  const WorkOutcome* const last = rules.record.LastGood(WorkKind::kRun, rules.target);
  // Without a schedule, root may run the backups with files that the node cannot read.
  if (rules.runs.is_empty() || last == nullptr || !backups_->IsRunner()) return std::nullopt;
  return Watched{.target = rules.target, .last_run = last->began};
}

async::Task<base::Result<service::NextRun>> TargetWatch::CheckTarget() {
  co_await ListTarget();
  if (failure_) co_return base::Error(base::Errc::kIo, failure_->why);
  co_return service::NextRun::After(kRoundsBetweenListings * FindingRound());
}

async::Task<void> TargetWatch::ListTarget() {
  const std::optional<Watched> watched = WhatToWatch();
  if (!watched) {
    failure_.reset();
    co_return;
  }
  BackupJobs* const jobs = backups_->jobs();
  const base::Result<BackupJobs::Job> made = jobs->Make(BackupJob::Kind::kListing, backups_->self(), "node");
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
