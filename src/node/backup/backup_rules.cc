#include "node/backup/backup_rules.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "base/checked_clock.h"

namespace node {
namespace {

using std::chrono::hours;
using std::chrono::minutes;

constexpr minutes kBackupRetryMin{5};
constexpr hours kBackupRetryMax{4};
// After these, what is unlikely to mend by itself waits for its next scheduled time.
constexpr std::size_t kBackupQuickAttemptsMax = 3;
constexpr hours kUnscheduledRunGap{24};
constexpr hours kRunMayBeLateBy{2};
constexpr hours kDrillMayBeLateBy{24};
constexpr hours kFirstAttemptMayTake{24};
// base::CheckedClock takes clocks that differ by less for the same.
constexpr minutes kPeerClockLeadMax{1};

// The timestamp on today's clock. A jump of the clock therefore adds or leaves out one job at most.
base::WallTime OnTodaysClock(const base::Clock& clock, base::WallTime stamp) {
  const auto lead = stamp - clock.WallNow();
  const bool is_of_faster_peer = lead.count() > 0 && lead < kPeerClockLeadMax;
  return is_of_faster_peer ? stamp : base::CorrectedTime(clock, stamp);
}

minutes BackupRetryDelay(const WorkOutcome& last, std::size_t failures) {
  // A restart or a failover is no reason to wait, but a backup that takes its node down is.
  if (last.result == WorkResult::kInterrupted && failures == 1) return minutes(0);
  minutes delay = kBackupRetryMin;
  for (std::size_t i = 1; i < failures && delay < kBackupRetryMax; ++i) delay *= 2;
  return std::min<minutes>(delay, kBackupRetryMax);
}

bool HasRestorableRun(const BackupRules& rules) {
  return std::ranges::any_of(rules.record.history, [&rules](const WorkOutcome& one) {
    return one.Is(WorkKind::kRun, rules.target) && one.result <= WorkResult::kIncomplete;
  });
}

std::optional<std::string> DescribeFailure(const BackupRules& rules, WorkKind kind, std::string_view noun) {
  const WorkOutcome* const last = rules.record.LastFinished(kind, rules.target);
  if (last == nullptr || last->result == WorkResult::kOk) return std::nullopt;
  return fmt::format("the last {} {}{}{}", noun, last->result == WorkResult::kIncomplete ? "is incomplete" : "failed",
                     last->problem.empty() ? "" : ": ", last->problem);
}

std::string_view AdviceOnRuns(const BackupRules& rules) {
  if (!rules.runs.is_empty()) return "see `posthorn backup status`";
  if (rules.target != kAnyTarget) return "set backup.schedule, or run `posthorn backup` every night";
  return "set backup.target and backup.schedule, or run `posthorn backup FOLDER` every night, with a folder on another disk";
}

// Work that has never succeeded is overdue when it has had its time, unless its first attempt may still end.
bool IsFirstOverdue(const BackupRules& rules, WorkKind kind, hours may_be_late_by) {
  const std::optional<WorkClaim>& claim = rules.record.claim;
  const bool is_first_attempt =
      claim && rules.record.Last(kind, rules.target) == nullptr &&
      rules.clock->WallNow() - OnTodaysClock(*rules.clock, claim->began) < kFirstAttemptMayTake;
  return !is_first_attempt && rules.scheduled_for >= may_be_late_by;
}

// Returns whether the last good run is beside the volume, and no recent one is elsewhere.
bool ReliesOnRunBesideVolume(const BackupRules& rules) {
  const std::uint32_t beside = HashOfTarget(kTargetBesideVolume);
  const WorkOutcome* const last = rules.record.LastGood(WorkKind::kRun, rules.target);
  if (last == nullptr || last->target != beside) return false;
  return std::ranges::none_of(rules.record.history, [&](const WorkOutcome& one) {
    return one.kind == WorkKind::kRun && one.result == WorkResult::kOk && one.target != beside &&
           rules.clock->WallNow() - OnTodaysClock(*rules.clock, one.ended()) < kUnscheduledRunGap + kRunMayBeLateBy;
  });
}

std::optional<BackupFinding> FindMissingRun(const BackupRules& rules) {
  if (ReliesOnRunBesideVolume(rules)) {
    return BackupFinding{
        BackupProblem::kNoBackup,
        fmt::format("the last backup is on the same file system as the volume, so one failure loses both: {}",
                    AdviceOnRuns(rules)),
        true};
  }
  const bool is_scheduled = !rules.runs.is_empty();
  const std::optional<std::chrono::seconds> age = rules.AgeOfLastSuccess(WorkKind::kRun);
  if (!age) {
    const bool is_in_future = rules.LastSuccess(WorkKind::kRun, rules.target).has_value();
    const bool is_overdue = is_scheduled && IsFirstOverdue(rules, WorkKind::kRun, kRunMayBeLateBy);
    const std::string_view what = is_in_future ? "the last backup is dated in the future, so its age is unknown"
                                               : "no backup of this site is recorded";
    return BackupFinding{is_overdue ? BackupProblem::kRunOverdue : BackupProblem::kNoBackup,
                         fmt::format("{}: {}", what, AdviceOnRuns(rules)), is_overdue || !is_scheduled};
  }
  if (*age < (is_scheduled ? rules.runs.LongestGap() : kUnscheduledRunGap) + kRunMayBeLateBy) return std::nullopt;
  return BackupFinding{BackupProblem::kRunOverdue,
                       fmt::format("the last complete backup is {} hours old: {}",
                                   std::chrono::floor<hours>(*age).count(), AdviceOnRuns(rules)),
                       true};
}

std::optional<std::string> DescribeMissingDrill(const BackupRules& rules) {
  if (!rules.NextTime(WorkKind::kDrill)) return std::nullopt;
  const std::optional<std::chrono::seconds> age = rules.AgeOfLastSuccess(WorkKind::kDrill);
  if (!age) {
    if (!IsFirstOverdue(rules, WorkKind::kDrill, kDrillMayBeLateBy)) return std::nullopt;
    return "no drill has passed yet: run `posthorn backup drill`";
  }
  if (*age < rules.drills.LongestGap() + kDrillMayBeLateBy) return std::nullopt;
  return fmt::format("the last drill that passed is {} days old: run `posthorn backup drill`",
                     std::chrono::floor<std::chrono::days>(*age).count());
}

std::optional<std::string> DescribeWrongNode(const BackupRules& rules) {
  const WorkOutcome* const last = rules.record.LastGood(WorkKind::kRun, rules.target);
  // A good run has a problem only if it has met the backups of another server.
  if (last != nullptr && !last->problem.empty()) return last->problem;
  if (!rules.folder_node) return std::nullopt;
  if (!rules.has_folder_node)
    return fmt::format("backup.node names node {}, which is not in the cluster", *rules.folder_node);
  if (last == nullptr || last->node == 0 || last->node == *rules.folder_node) return std::nullopt;
  return fmt::format(
      "the last backup is in the folder of node {}, but the schedule and the console use that of node {}: set "
      "backup.node, or run `posthorn backup start`",
      last->node, *rules.folder_node);
}

std::optional<BackupFinding> FindKeptDamage(const BackupRules& rules) {
  const BackupDamage& damage = rules.record.damage;
  if (damage.text.empty() || (rules.target != kAnyTarget && rules.target != damage.target)) return std::nullopt;
  const std::string_view advice =
      damage.is_loss ? "`posthorn backup verify` names the mail, and says what to do"
                     : "no mail is lost, but check the target's disk, and run `posthorn backup verify`";
  return BackupFinding{BackupProblem::kDamaged, fmt::format("{}; {}", damage.text, advice), damage.is_loss};
}

}  // namespace

std::optional<base::WallTime> BackupRules::NextTime(WorkKind kind) const {
  const Schedule& schedule = kind == WorkKind::kRun ? runs : drills;
  if (schedule.is_empty() || record.is_paused || may_lack_data) return std::nullopt;
  if (kind == WorkKind::kDrill && !HasRestorableRun(*this)) return std::nullopt;
  const WorkOutcome* const last = record.Last(kind, target);
  if (last == nullptr) return clock->WallNow();
  const base::WallTime began = OnTodaysClock(*clock, last->began);
  const base::WallTime scheduled = schedule.NextAfter(began);
  const std::size_t failures = record.CountFailures(kind, target);
  const bool has_no_run = kind == WorkKind::kRun && last->result >= WorkResult::kFailed;
  if (failures == 0 || (failures >= kBackupQuickAttemptsMax && !has_no_run)) return scheduled;
  return std::min<base::WallTime>(scheduled,
                                  began + std::chrono::seconds(last->seconds) + BackupRetryDelay(*last, failures));
}

std::optional<WorkKind> BackupRules::Due() const {
  // They take turns if both are due, or runs that outlast their interval would crowd the drill out.
  const std::optional<base::WallTime> run = NextTime(WorkKind::kRun);
  const std::optional<base::WallTime> drill = NextTime(WorkKind::kDrill);
  const base::WallTime now = clock->WallNow();
  const bool is_run_due = run && *run <= now;
  if (drill && *drill <= now && (!is_run_due || record.history.back().kind == WorkKind::kRun)) return WorkKind::kDrill;
  return is_run_due ? std::optional(WorkKind::kRun) : std::nullopt;
}

std::optional<base::WallTime> BackupRules::LastSuccess(WorkKind kind, std::uint32_t at_target) const {
  const WorkOutcome* const good = record.LastGood(kind, at_target);
  const std::optional<base::WallTime> unrecorded = kind == WorkKind::kRun ? unrecorded_run : std::nullopt;
  if (good == nullptr) return unrecorded;
  const bool is_unrecorded_newer = unrecorded > good->ended() && unrecorded <= clock->WallNow();
  return is_unrecorded_newer ? unrecorded : good->ended();
}

std::optional<std::chrono::seconds> BackupRules::AgeOfLastSuccess(WorkKind kind) const {
  const std::optional<base::WallTime> ended = LastSuccess(kind, target);
  if (!ended) return std::nullopt;
  const bool is_recorded = ended != unrecorded_run;
  const auto age = clock->WallNow() - (is_recorded ? OnTodaysClock(*clock, *ended) : *ended);
  if (age <= -hours(1)) return std::nullopt;
  return std::max(std::chrono::floor<std::chrono::seconds>(age), std::chrono::seconds(0));
}

std::vector<BackupFinding> BackupRules::Findings() const {
  using enum BackupProblem;
  std::vector<BackupFinding> findings;
  const auto add = [&findings](BackupProblem problem, std::optional<std::string> text) {
    if (text) findings.push_back({problem, *std::move(text), true});
  };
  if (record.is_paused && !runs.is_empty()) {
    add(kPaused, fmt::format("scheduled backups are paused, because this site was restored from backup {}; unless "
                             "this is a rehearsal, run `posthorn backup start --resume`",
                             record.restored_run));
  } else if (may_lack_data && !runs.is_empty()) {
    add(kPaused,
        "scheduled backups wait, because this site may lack its data; if it is new or complete, delete the file "
        "new-volume in data_folder");
  }
  add(kRunFailed, DescribeFailure(*this, WorkKind::kRun, "backup"));
  if (std::optional<BackupFinding> missing = FindMissingRun(*this)) findings.push_back(*std::move(missing));
  if (std::optional<BackupFinding> damage = FindKeptDamage(*this)) findings.push_back(*std::move(damage));
  add(kDrillFailed, DescribeFailure(*this, WorkKind::kDrill, "drill"));
  add(kDrillOverdue, DescribeMissingDrill(*this));
  add(kVerifyFailed, DescribeFailure(*this, WorkKind::kVerify, "`posthorn backup verify`"));
  add(kWrongNode, DescribeWrongNode(*this));
  return findings;
}

}  // namespace node
