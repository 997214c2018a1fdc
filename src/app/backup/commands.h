// posthorn backup|restore. docs/guide/backup.md
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "app/backup/backup_contents.h"
#include "app/cli/invocation.h"
#include "app/cli/progress_bar.h"
#include "base/clock.h"
#include "base/result.h"
#include "node/config/config.h"
#include "salvage/backup_folder.h"

namespace app {

// Holds what the options of these commands are parsed into. Borrows root and invocation, which outlive it.
class BackupSubcommands {
 public:
  BackupSubcommands(CLI::App* root, Invocation* invocation);
  BackupSubcommands(const BackupSubcommands&) = delete;
  BackupSubcommands& operator=(const BackupSubcommands&) = delete;

 private:
  void AddBackup(CLI::App* root);
  void AddRestore(CLI::App* root);
  base::Result<int> Backup();
  base::Result<int> Restore();
  base::Result<int> ListRuns() const;
  base::Result<std::vector<std::string>> FindRuns() const;
  base::Result<int> RestoreVolume();
  void WarnOfRecopied(std::uint64_t segments) const;
  // Reads the run back. False: it is damaged, which has been printed.
  base::Result<bool> Verify(const std::string& run) const;
  // Brings back the configuration's files that are missing here, and returns them.
  base::Result<std::vector<std::string>> RestoreFiles() const;
  // A node of a cluster cannot open its volume without it. False: the backup is of a node alone.
  base::Result<bool> RestorePartInCluster(const salvage::BackupRun& run, const node::NodeConfig& config) const;
  // Both return the name that the file which was there has now; empty: there was none.
  base::Result<std::string> ReplaceVolume(async::Shard* shard, salvage::BackupDevice* backup,
                                          const node::NodeConfig& config) const;
  base::Result<std::string> SetAside(const std::string& path) const;
  base::Result<> WriteVolume(async::Shard* shard, salvage::BackupDevice* backup, const std::string& path) const;

  // --- Of a whole cluster: cluster_commands.cc ---
  base::Result<int> BackupCluster();
  // From here on the folder is that of --node, or of the node that had this machine's address.
  base::Result<> ChooseNode();

  // --- With --account: restore_account_command.cc ---
  base::Result<int> RunForAccount();
  BackupSource::Options SelectionOf(const std::string& run, ProgressBar* bar) const;
  std::vector<RunContents> ReadRuns(const std::vector<std::string>& runs) const;
  int ListContents(const std::vector<std::string>& all_runs) const;
  // Into the running node.
  base::Result<int> RestoreAccount(const std::vector<std::string>& all_runs, const std::string& run);
  // Says why nothing came of this run, and which other backups have what was asked for.
  int FailWithOtherRuns(std::vector<std::string> others, const std::string& run, const base::Error& error) const;
  void TellOtherHolders() const;

  Invocation* invocation_;
  base::SystemClock clock_;
  std::string folder_;
  std::size_t keep_ = 7;
  bool is_quiet_ = false;
  bool is_of_cluster_ = false;
  bool restores_cluster_ = false;
  std::uint32_t node_ = 0;
  std::string memory_of_run_;  // The path of that node's `cluster-memory` in a cluster's backup.
  std::string run_;
  bool lists_ = false;
  bool force_ = false;
  bool allows_damage_ = false;
  std::string address_;
  std::string mail_;
  std::vector<std::string> mailboxes_;
};

}  // namespace app
