// BackupRecord: what the site knows of its own backups. docs/format/account-values.md, "`backups/`"
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"

namespace node {

enum class WorkKind : std::uint8_t { kRun, kVerify, kDrill };
constexpr WorkKind LastOf(WorkKind /*any*/) {
  return WorkKind::kDrill;
}

enum class WorkResult : std::uint8_t {
  kOk,
  kIncomplete,  // The run can be restored, but lacks something.
  kFailed,
  kInterrupted,  // Its node stopped, or lost contact with the cluster.
};
constexpr WorkResult LastOf(WorkResult /*any*/) {
  return WorkResult::kInterrupted;
}

// As the operations spell them.
std::string_view NameOf(WorkKind kind);
std::string_view NameOf(WorkResult result);
std::optional<WorkKind> WorkKindNamed(std::string_view name);
std::optional<WorkResult> WorkResultNamed(std::string_view name);

// Tells targets apart in a few bytes. No target is kAnyTarget.
inline constexpr std::uint32_t kAnyTarget = 0;
// The name under which a site without a configured target records a run into a folder on the volume's file system.
inline constexpr std::string_view kTargetBesideVolume = "(beside the volume)";
// Another S3 endpoint or another key is another repository, although the target has the same name.
std::uint32_t HashOfTarget(std::string_view target, std::string_view endpoint = {}, std::string_view key_id = {});

// What came of one backup, verification or drill.
struct WorkOutcome {
  WorkKind kind = WorkKind::kRun;
  WorkResult result = WorkResult::kOk;
  base::WallTime began{};
  std::uint32_t seconds = 0;
  std::uint32_t node = 0;  // Where it ran; 0: not in a cluster, or not known.
  std::uint32_t target = kAnyTarget;
  std::string run{};
  bool is_encrypted = false;
  std::uint64_t bytes = 0;
  std::uint64_t bytes_added = 0;
  std::uint64_t accounts = 0;
  std::uint64_t messages = 0;
  std::string problem{};

  base::WallTime ended() const { return began + std::chrono::seconds(seconds); }
  bool Is(WorkKind of_kind, std::uint32_t at_target) const {
    return kind == of_kind && (at_target == kAnyTarget || target == at_target);
  }

  friend bool operator==(const WorkOutcome&, const WorkOutcome&) = default;
  friend auto Fields(base::Of<WorkOutcome> auto& v) {
    return std::tie(v.kind, v.result, v.began, v.seconds, v.node, v.target, v.run, v.is_encrypted, v.bytes,
                    v.bytes_added, v.accounts, v.messages, v.problem);
  }
};

// The one backup or drill that a node is running for the site.
struct WorkClaim {
  WorkKind kind = WorkKind::kRun;
  std::uint32_t node = 0;
  std::string job;
  base::WallTime began{};
  std::uint32_t target = kAnyTarget;

  // Without the details that only its process knows.
  WorkOutcome OutcomeWith(WorkResult result, std::string problem) const;

  friend bool operator==(const WorkClaim&, const WorkClaim&) = default;
  friend auto Fields(base::Of<WorkClaim> auto& v) { return std::tie(v.kind, v.node, v.job, v.began, v.target); }
};

// What the last backup or verification has found wrong with the backups that a target keeps.
struct BackupDamage {
  std::uint32_t target = kAnyTarget;
  std::string text{};             // Empty: nothing.
  bool is_loss = false;           // Otherwise files were damaged, but all that they had is readable.
  std::uint64_t whole_packs = 0;  // Without damage, the fingerprint of the target's packs. 0: it is not known.

  friend bool operator==(const BackupDamage&, const BackupDamage&) = default;
  friend auto Fields(base::Of<BackupDamage> auto& v) { return std::tie(v.target, v.text, v.is_loss, v.whole_packs); }
};

// A row of the site table, so every node has it in memory.
struct BackupRecord {
  static constexpr std::string_view kName = "backups/";
  static constexpr std::string_view kKey = "site";
  static constexpr std::uint8_t kRecordVersion = 1;
  // A full volume still takes a change of 4 KiB, and its mail needs backups too. The rest is for the other fields.
  static constexpr std::size_t kHistoryBytesMax = 3600;

  std::vector<WorkOutcome> history;  // In the order of their ends, which no clock affects.
  std::optional<WorkClaim> claim;
  std::string restored_run;             // From which the site was last restored.
  bool is_paused = false;               // By that restore.
  std::uint32_t reported_problems = 0;  // A bit for each BackupProblem that has been logged.
  BackupDamage damage{};

  // Makes room by dropping old details, and then old outcomes. It keeps the last outcome and the last success of each
  // kind at `configured_target`.
  void Add(WorkOutcome outcome, std::uint32_t configured_target);

  // A target without damage says nothing about another one.
  void NoteDamage(BackupDamage found);
  // Null: there is none.
  const WorkOutcome* Last(WorkKind kind, std::uint32_t target) const;
  const WorkOutcome* LastGood(WorkKind kind, std::uint32_t target) const;
  // The last that was not interrupted.
  const WorkOutcome* LastFinished(WorkKind kind, std::uint32_t target) const;
  // Whether the last complete backup began so long after `time` that a backup from then cannot have this record.
  bool HasLivedOnSince(base::WallTime time) const;
  // Since the last success.
  std::size_t CountFailures(WorkKind kind, std::uint32_t target) const;

  friend bool operator==(const BackupRecord&, const BackupRecord&) = default;
  friend auto Fields(base::Of<BackupRecord> auto& v) {
    return std::tie(v.history, v.claim, v.restored_run, v.is_paused, v.reported_problems, v.damage);
  }
};

}  // namespace node
