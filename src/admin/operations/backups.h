// The operations on the site's backups: their state, jobs, and restoring an account. docs/reference/backup.md
#pragma once

#include <climits>

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kBackupOutcome{"BackupOutcome", {{OneOf("run|verify|drill"), {"kind"}},
    {OneOf("ok|incomplete|failed|interrupted"), {"result"}, "An incomplete run can be restored, but lacks something"},
    {kText, {"began", "ended"}}, {Optional(kText), {"run", "problem"}}, {Optional(kInteger), {"node"}},
    {kInteger, {"bytes"}, "Of the whole run, or what was verified or compared"},
    {kInteger, {"seconds", "bytes_added", "accounts", "messages"}},
    {kBool, {"is_encrypted"}}, {kBool, {"is_of_other_target"}, "It does not count for the schedule"}}};
inline constexpr Shape kBackupProgress{"BackupProgress", {{kText, {"step"}}, {OneOf("bytes|items"), {"unit"}},
    {kInteger, {"done"}}, {kInteger, {"total"}, "0: not known"}}};
inline constexpr Shape kBackupRestored{"BackupRestored", {{Optional(kText), {"run", "address", "error"}},
    {Optional(kInteger), {"imported", "bytes", "were_there", "deleted", "failed", "repaired"}},
    {Optional(kBool), {"account_created", "account_undeleted"}}, {Optional(kTexts), {"warnings"}, "What was left out"},
    {Optional(OneOf("confirm_erased|force")), {"needs"}, "The argument that overrules the error"}}};
inline constexpr Shape kBackupJob{"BackupJob", {{kText, {"id", "started", "started_by"}},
    {OneOf("run|drill|restore"), {"kind"}}, {OneOf("running|ok|incomplete|failed|interrupted"), {"state"}},
    {Optional(kBackupProgress), {"progress"}}, {kTexts, {"messages"}, "Its last warnings and errors"},
    {Optional(kBackupRestored), {"restored"}}}};
inline constexpr Shape kBackupProblem{"BackupProblem", {
    {OneOf("no_backup|run_failed|run_overdue|drill_failed|drill_overdue|verify_failed|paused|wrong_node|damaged|"
           "target_lost"), {"problem"}},
    {kText, {"text"}}, {kBool, {"is_warning"}, "Otherwise it is a note"}}};
inline constexpr Shape kBackupState{"BackupState", {{kText, {"target", "schedule", "drill_schedule"}, "Empty: none"},
    {Optional(kText), {"time_zone"}, "Of both schedules; absent: UTC"},
    {kBool, {"is_encrypted", "is_paused"}}, {Optional(kInteger), {"node"}, "Which has the folder, in a cluster"},
    {Optional(kText), {"last_backup", "last_drill"}, "When the last success ended"},
    {Optional(kText), {"next_backup", "next_drill"}, "It may be in the past"}, {Optional(kBackupJob), {"job"}},
    {List(kBackupProblem), {"problems"}}, {List(kBackupOutcome), {"history"}, "The newest first"}}};
inline constexpr Shape kBackupRuns{"BackupRuns", {{kTexts, {"runs"}, "The oldest first"}}};
inline constexpr Shape kBackupAccount{"BackupAccount", {{kText, {"id", "address"}}, {kInteger, {"mails", "bytes"}},
    {OneOf("present|removed|purged|erased|unknown"), {"state"}, "In the site today"},
    {Optional(kText), {"current_address"}}}};
inline constexpr Shape kBackupAccounts{"BackupAccounts", {{kText, {"run"}}, {List(kBackupAccount), {"accounts"}},
    {Optional(kBool), {"damaged"}, "So accounts may be missing"}, kNext}};
inline constexpr Shape kBackupFolder{"BackupFolder", {{kText, {"name"}}, {kInteger, {"mails", "bytes"}}}};
inline constexpr Shape kBackupFolders{"BackupFolders", {{kText, {"run"}}, {List(kBackupFolder), {"mailboxes"}}}};
inline constexpr Shape kBackupMessage{"BackupMessage", {{kInteger, {"uid", "bytes"}},
    {kText, {"date", "from", "subject"}}, {Optional(kBool), {"damaged"}}}};
inline constexpr Shape kBackupMessages{"BackupMessages", {{kText, {"run", "mailbox"}},
    {List(kBackupMessage), {"messages"}, "The newest first"}, kNext}};

inline constexpr std::size_t kBackupNameBytesMax = 64;
inline constexpr std::size_t kRestoredItemsMax = 200;

struct BackupStatus : Request {
  static constexpr Declaration kDeclaration{"backup.status", kReads,
      "Show the last backup and drill, the next ones, and what is wrong", &kBackupState, {{"GET", "/backups", kAdmin}}};
};

struct OfBackupStart : Request {
  bool drill = Flag({"drill", "Start a drill instead", "--drill"});
  bool resume = Flag({"resume", "After a restore: confirm that this is the real site, and resume the schedule",
      "--resume"});
};

struct BackupStart : OfBackupStart {
  static constexpr Declaration kDeclaration{"backup.start", kChanges,
      "Have the site back itself up to the configured target now", &kBackupJob, {{"POST", "/backups/jobs", kAdmin}},
      {""}};
};

struct OfBackupJob : Request {
  std::string job = Text({"job", "The job's id"}, kBackupNameBytesMax);
};

struct BackupJob : OfBackupJob {
  static constexpr Declaration kDeclaration{"backup.job", kReads, "Show the progress or the result of a job",
      &kBackupJob, {{"GET", "/backups/jobs/{job}", kAdmin}}};
};

// ---- A backup has the mail of all domains and of removed accounts, so only the role `admin` looks into it. ----

struct BackupRuns : Request {
  static constexpr Declaration kDeclaration{"backup.runs", kReads, "List the backups at the configured target",
      &kBackupRuns, {{"GET", "/backups/runs", kAdmin}}};
};

struct OfBackupRun : Request {
  std::string run = Text({"run", "The backup's name"}, kBackupNameBytesMax);
};

struct BackupAccounts : OfBackupRun {
  static constexpr Declaration kDeclaration{"backup.accounts", kReads, "List the accounts in a backup",
      &kBackupAccounts, {{"GET", "/backups/runs/{run}/accounts", kAdmin}}};
  std::string search = OptionalText({"search", "A part of the address"}, 255);
  std::string after = OptionalText(kAfter, 512);
  std::uint32_t limit = Count("limit", 50, 200);
};

struct OfBackupAccount : OfBackupRun {
  std::string account = Text({"account", "The account's id"}, 16);
};

struct BackupFolders : OfBackupAccount {
  static constexpr Declaration kDeclaration{"backup.folders", kReads, "List an account's folders in a backup",
      &kBackupFolders, {{"GET", "/backups/runs/{run}/accounts/{account}/folders", kAdmin}}};
};

// It counts as a change so that the audit log has it: it shows subjects that their owner has deleted.
struct BackupMessages : OfBackupAccount {
  static constexpr Declaration kDeclaration{"backup.messages", kChanges,
      "List the senders and subjects of a folder in a backup", &kBackupMessages,
      {{"POST", "/backups/runs/{run}/accounts/{account}/messages", kAdmin}}, {"{account} {run}"}};
  std::string folder = Text(Secret("folder"));
  std::string after = OptionalText(kAfter, 512);
  std::uint32_t limit = Count("limit", 50, 200);
};

struct BackupRestore : OfBackupAccount {
  static constexpr Declaration kDeclaration{"backup.restore", kChanges,
      "Start restoring an account, folders or messages from a backup", &kBackupJob,
      {{"POST", "/backups/runs/{run}/accounts/{account}/restore", kAdmin}}, {"{account} {run}"}};
  std::vector<std::string> folders = Texts(Secret({"folders", "Only these, with their subfolders"}), kRestoredItemsMax);
  std::vector<std::string> uids = Texts({"uids", "Only these messages of the one folder"}, kRestoredItemsMax);
  bool confirm_erased = Flag({"confirm_erased", "Restore it although it was erased"});
  bool force = Flag({"force", "As `posthorn restore --force`"});
};

// ---- Internal calls: docs/format/cluster-words.md ----

struct VolumeBackupOutcome : Request {
  static constexpr Declaration kDeclaration{"volume.backup_outcome", kChanges,
      "Record what came of a backup, a verification or a drill", nullptr, {}, {"{kind} {run} {result}"}};
  std::string kind = Word(Required("kind"), "run|verify|drill");
  std::string result = Word(Required("result"), "ok|incomplete|failed");
  std::string target = OptionalText("target", 4096);
  std::string run = OptionalText("run");
  bool encrypted = Flag("encrypted");
  std::uint64_t seconds = Number("seconds", INT32_MAX);
  std::uint64_t bytes = Number("bytes");
  std::uint64_t bytes_added = Number("bytes_added");
  std::uint64_t accounts = Number("accounts");
  std::uint64_t messages = Number("messages");
  std::vector<std::string> problems = Texts(Secret("problems"), 10);
};

struct NodeBackupStart : OfBackupStart {
  static constexpr Declaration kDeclaration{"node.backup_start", kReads, "Start a backup or a drill on this node",
      nullptr};
};

struct NodeBackupJob : OfBackupJob {
  static constexpr Declaration kDeclaration{"node.backup_job", kReads, "Show a job of this node", nullptr};
};

struct NodeBackupRead : Request {
  static constexpr Declaration kDeclaration{"node.backup_read", kReads,
      "List what the configured target has, or start restoring from it", nullptr};
  std::vector<std::string> options = Texts("options", 2 * kRestoredItemsMax + 10);
};

}  // namespace admin::op
