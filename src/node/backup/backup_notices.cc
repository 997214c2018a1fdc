#include "node/backup/backup_notices.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "base/printable.h"
#include "node/backup/backup_service.h"
#include "node/health/administrator_mail.h"
#include "node/node_parts.h"

namespace node {
namespace {

async::Task<base::Result<>> MailBackupProblems(Node::Parts* parts, std::vector<BackupFinding> findings) {
  std::string text = "The backups of this site need attention:\n\n";
  for (const BackupFinding& one : findings) text += fmt::format("  - {}\n", base::ReplaceUnprintable(one.text, "?"));
  text +=
      "\nThe console's page \"Backups\" and `posthorn backup status` show the details.\n"
      "This mail is not repeated while the problem lasts.\n";
  co_return co_await MailAdministrators(parts, "Backups need attention on " + parts->config.HostName(),
                                        std::move(text));
}

double UnixTimeOfLastSuccess(const Node::Parts* parts, WorkKind kind) {
  const base::WallTime time = parts->backups->Rules().LastSuccess(kind, kAnyTarget).value_or(base::WallTime());
  return static_cast<double>(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count());
}

template <class Number>
double OfLastGoodRun(const Node::Parts* parts, Number WorkOutcome::* member) {
  const BackupRules rules = parts->backups->Rules();
  const WorkOutcome* const run = rules.record.LastGood(WorkKind::kRun, rules.target);
  return run == nullptr ? 0 : static_cast<double>(run->*member);
}

double CountBackupWarnings(const Node::Parts* parts, BackupProblem problem) {
  const auto is_it = [problem](const BackupFinding& one) { return one.problem == problem && one.is_warning; };
  return static_cast<double>(std::ranges::count_if(parts->backups->Rules().Findings(), is_it));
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

async::Task<void> ReportBackupProblems(Node::Parts* parts, std::vector<BackupFinding> findings) {
  for (const BackupFinding& one : findings) {
    base::LogWarning("backup_problem",
                     {{"problem", kBackupProblemNames.at(static_cast<std::size_t>(one.problem))}, {"why", one.text}});
  }
  // Whoever has restored the site has just been told.
  std::erase_if(findings, [](const BackupFinding& one) { return one.problem == BackupProblem::kPaused; });
  if (findings.empty() || parts->config.backup_schedule.empty()) co_return;
  const base::Result<> mailed = co_await MailBackupProblems(parts, std::move(findings));
  if (!mailed) base::LogWarning("backup_notice_failed", {{"why", mailed.error().message()}});
}

void AddBackupMetrics(Node::Parts* parts) {
  base::MetricsRegistry& metrics = parts->metrics;
  metrics.AddCallback("posthorn_backup_last_success_time_seconds",
                      "Unix time at which the last complete backup of this node ended; 0 if none has.",
                      [parts] { return UnixTimeOfLastSuccess(parts, WorkKind::kRun); });
  metrics.AddCallback("posthorn_backup_last_drill_time_seconds",
                      "Unix time at which the last drill that passed ended; 0 if none has.",
                      [parts] { return UnixTimeOfLastSuccess(parts, WorkKind::kDrill); });
  metrics.AddCallback("posthorn_backup_size_bytes", "Size of the last complete backup.",
                      [parts] { return OfLastGoodRun(parts, &WorkOutcome::bytes); });
  metrics.AddCallback("posthorn_backup_added_bytes", "What the last complete backup added to its target.",
                      [parts] { return OfLastGoodRun(parts, &WorkOutcome::bytes_added); });
  metrics.AddCallback("posthorn_backup_duration_seconds", "How long the last complete backup took.",
                      [parts] { return OfLastGoodRun(parts, &WorkOutcome::seconds); });
  metrics.AddCallback("posthorn_backup_scheduled", "1 if the site has a backup target and a schedule.",
                      [parts] { return parts->backups->Rules().runs.is_empty() ? 0.0 : 1.0; });
  // The first is only ever a note.
  for (std::size_t i = 1; i < kBackupProblemNames.size(); ++i) {
    metrics.AddCallback(
        "posthorn_backup_problem", "1 while `posthorn backup status` warns of this problem.",
        [parts, i] { return CountBackupWarnings(parts, static_cast<BackupProblem>(i)); },
        fmt::format("problem=\"{}\"", kBackupProblemNames.at(i)));
  }
}

}  // namespace node
