#include "node/backup/backup_notices.h"

#include <algorithm>
#include <chrono>
#include <cstddef>

#include <fmt/format.h>

#include "base/log.h"
#include "node/backup/backup_service.h"

namespace node {
namespace {

double UnixTimeOfLastSuccess(const BackupService* backups, WorkKind kind) {
  const base::WallTime time = backups->Rules().LastSuccess(kind, kAnyTarget).value_or(base::WallTime());
  return static_cast<double>(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
}

template <class Number>
double OfLastGoodRun(const BackupService* backups, Number WorkOutcome::* member) {
  const BackupRules rules = backups->Rules();
  const WorkOutcome* const run = rules.record.LastGood(WorkKind::kRun, rules.target);
  return run == nullptr ? 0 : static_cast<double>(run->*member);
}

double CountBackupWarnings(const BackupService* backups, BackupProblem problem) {
  const auto is_it = [problem](const BackupFinding& one) { return one.problem == problem && one.is_warning; };
  return static_cast<double>(std::ranges::count_if(backups->Rules().Findings(), is_it));
}

}  // namespace

void LogOutcome(const WorkOutcome& outcome) {
  if (outcome.result == WorkResult::kOk) {
    return base::LogInfo("backup_work_done", {{"kind", NameOf(outcome.kind)},
                                              {"run", outcome.run},
                                              {"seconds", outcome.seconds},
                                              {"bytes", outcome.bytes},
                                              {"bytes_added", outcome.bytes_added}});
  }
  base::LogWarning("backup_work_failed", {{"kind", NameOf(outcome.kind)},
                                          {"result", NameOf(outcome.result)},
                                          {"why", outcome.problem},
                                          {"do", "see `posthorn backup status`"}});
}

void LogProblem(const BackupFinding& finding) {
  base::LogWarning("backup_problem", {{"problem", kBackupProblemNames.at(static_cast<std::size_t>(finding.problem))},
                                      {"why", finding.text}});
}

void AddBackupMetrics(base::MetricsRegistry* metrics, const BackupService* backups) {
  metrics->AddCallback("posthorn_backup_last_success_time_seconds",
                       "Unix time at which the last complete backup of this node ended; 0 if none has.",
                       [backups] { return UnixTimeOfLastSuccess(backups, WorkKind::kRun); });
  metrics->AddCallback("posthorn_backup_last_drill_time_seconds",
                       "Unix time at which the last drill that passed ended; 0 if none has.",
                       [backups] { return UnixTimeOfLastSuccess(backups, WorkKind::kDrill); });
  metrics->AddCallback("posthorn_backup_size_bytes", "Size of the last complete backup.",
                       [backups] { return OfLastGoodRun(backups, &WorkOutcome::bytes); });
  metrics->AddCallback("posthorn_backup_added_bytes", "What the last complete backup added to its target.",
                       [backups] { return OfLastGoodRun(backups, &WorkOutcome::bytes_added); });
  metrics->AddCallback("posthorn_backup_duration_seconds", "How long the last complete backup took.",
                       [backups] { return OfLastGoodRun(backups, &WorkOutcome::seconds); });
  metrics->AddCallback("posthorn_backup_scheduled", "1 if the site has a backup target and a schedule.",
                       [backups] { return backups->Rules().runs.is_empty() ? 0.0 : 1.0; });
  // The first is only ever a note.
  for (std::size_t i = 1; i < kBackupProblemNames.size(); ++i) {
    metrics->AddCallback(
        "posthorn_backup_problem", "1 while `posthorn backup status` warns of this problem.",
        [backups, i] { return CountBackupWarnings(backups, static_cast<BackupProblem>(i)); },
        fmt::format("problem=\"{}\"", kBackupProblemNames.at(i)));
  }
}

}  // namespace node
