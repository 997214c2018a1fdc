// `posthorn restore --account`: the restore itself, and which runs of the backup have what is asked for.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <CLI/App.hpp>

#include "app/backup/account/account_restore.h"
#include "app/backup/account/backup_contents.h"
#include "app/backup/restore_options.h"
#include "app/cli/invocation.h"
#include "app/cli/progress_bar.h"
#include "app/program_clock.h"
#include "backup/run_list.h"
#include "base/clock.h"
#include "base/result.h"

namespace app {

// To a command that has --list.
void AddAccountOptions(CLI::App* restore, RestoreOptions* options);

// Borrows the invocation and the runs.
class AccountCommand {
 public:
  AccountCommand(Invocation* invocation, RestoreOptions options, const backup::RunList* runs)
      : invocation_(invocation), options_(std::move(options)), runs_(runs) {}

  // Prints its report and returns the exit code.
  base::Result<int> Run();

 private:
  using Runs = std::vector<const backup::ListedRun*>;

  // Makes the address canonical, or moves an id from there into `id_`. Errors: kInvalid, for a mistake of usage.
  base::Result<> ParseSelection();
  BackupSource::Options SelectionOf(const backup::ListedRun* run, ProgressBar* bar) const;
  Runs AllRuns() const;
  std::vector<RunContents> ReadRuns(const Runs& runs, const OpenSource& open) const;
  int ListContents(const Runs& runs) const;
  base::Result<int> Browse(const backup::ListedRun& run) const;
  // Into the running node.
  base::Result<int> RestoreAccount(const backup::ListedRun& run);
  // Undeletes the account if it is removed.
  base::Result<RestorePlan> Plan(TransferNode* node, const BackupSource& source, bool* has_undeleted);
  int PrintReport(const RestoreReport& report, const backup::ListedRun& run, const std::string& address) const;
  // For the console, which offers to overrule these.
  base::Result<int> Refuse(const base::Error& error) const;
  // Says why nothing came of this run, and which other backups have what was asked for.
  int FailWithOtherRuns(TransferNode* node, const backup::ListedRun& run, const base::Error& error) const;
  void TellOtherHolders() const;
  void Tell(const std::string& sentence);

  Invocation* const invocation_;
  RestoreOptions options_;
  const backup::RunList* const runs_;
  store::AccountId id_{};
  std::vector<std::string> warnings_;
  ProgramClock clock_;
};

}  // namespace app
