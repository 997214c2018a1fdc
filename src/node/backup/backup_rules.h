// BackupRules: when a backup or a drill is due, and what is wrong with the site's backups.
// docs/design/backup.md, "Schedule and jobs"
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "node/backup/backup_record.h"
#include "node/backup/schedule.h"

namespace node {

// Their numbers are bits of BackupRecord::reported_problems.
enum class BackupProblem : std::uint8_t {
  kNoBackup,
  kRunFailed,
  kRunOverdue,
  kDrillFailed,
  kDrillOverdue,
  kVerifyFailed,
  kPaused,
  kWrongNode,
  kDamaged,
};
inline constexpr std::array<std::string_view, 9> kBackupProblemNames{"no_backup",    "run_failed",    "run_overdue",
                                                                     "drill_failed", "drill_overdue", "verify_failed",
                                                                     "paused",       "wrong_node",    "damaged"};

struct BackupFinding {
  BackupProblem problem;
  std::string text;
  bool is_warning = false;  // Otherwise it is a note, and does not affect the site's health.
};

// A function of its members, without I/O. Borrows the clock.
struct BackupRules {
  BackupRecord record;
  const base::Clock* clock = nullptr;
  std::uint32_t target = kAnyTarget;  // The configured one. If there is one, outcomes at other targets do not count.
  Schedule runs{};
  Schedule drills{};
  // Of a folder in a cluster: the node that has it, and whether that is a member.
  std::optional<std::uint32_t> folder_node{};
  bool has_folder_node = true;
  // When this node last had a run that is not in the record, because the node was empty.
  std::optional<base::WallTime> unrecorded_run{};
  // The node may have started without its data, and its backups would be taken for those of the site.
  bool may_lack_data = false;
  std::chrono::seconds scheduled_for{};  // How long this node has known of the schedule.

  // It may be in the past. Nothing: it is not scheduled, is held back, or has no run to drill.
  std::optional<base::WallTime> NextTime(WorkKind kind) const;
  // What should start now, unless the record has a claim.
  std::optional<WorkKind> Due() const;

  // When the last success at that target ended.
  std::optional<base::WallTime> LastSuccess(WorkKind kind, std::uint32_t at_target) const;
  // Returns nothing if no run has succeeded, or if the last success is unrecorded and dated in the future.
  std::optional<std::chrono::seconds> AgeOfLastSuccess(WorkKind kind) const;
  std::vector<BackupFinding> Findings() const;
};

}  // namespace node
