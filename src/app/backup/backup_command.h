// posthorn backup [TARGET]: takes a backup. docs/reference/backup.md, "Backups"
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include <CLI/App.hpp>

#include "app/backup/outcome.h"
#include "app/backup/site_backup.h"
#include "app/backup/target_options.h"
#include "app/cli/invocation.h"
#include "app/program_clock.h"
#include "base/clock.h"
#include "base/result.h"

namespace app {

// Borrows root and invocation, which outlive it.
class BackupCommand {
 public:
  BackupCommand(CLI::App* root, Invocation* invocation);
  BackupCommand(const BackupCommand&) = delete;
  BackupCommand& operator=(const BackupCommand&) = delete;

  // The parent of `backup verify` and the other subcommands.
  CLI::App* group() const { return group_; }

 private:
  base::Result<int> Run(BackupOutcome* outcome);
  base::Result<int> BackUpSite(const TargetChoice& choice, BackupOutcome* outcome);
  // At a full target it prunes what has expired, and then tries once more.
  base::Result<SiteBackupReport> TakeRunOrMakeRoom(const TargetChoice& choice, backup::Target* target,
                                                   const std::string& socket);
  base::Result<SiteBackupReport> TakeRun(const TargetChoice& choice, backup::Target* target, const std::string& socket);
  void PrintReport(const TargetChoice& choice, const SiteBackupReport& report) const;
  void Warn(const std::string& sentence) const;

  Invocation* const invocation_;
  CLI::App* const group_;
  TargetOptions target_;
  std::optional<std::size_t> keep_;  // Nothing: as configured.
  bool is_quiet_ = false;
  ProgramClock clock_;
};

}  // namespace app
