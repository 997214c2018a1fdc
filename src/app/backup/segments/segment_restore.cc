#include "app/backup/segments/segment_restore.h"

#include <filesystem>
#include <ranges>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "app/backup/segments/backup_holders.h"
#include "app/backup/segments/segment_verification.h"
#include "app/backup/site/replaced_volume.h"
#include "app/backup/site/volume_replacement.h"
#include "app/cli/progress_bar.h"
#include "app/mffs/image.h"
#include "async/run_to_end.h"
#include "async/shard.h"
#include "base/replace_file.h"
#include "mffs/device/open_device.h"
#include "node/backup/node_contents.h"
#include "node/backup/restored_site.h"
#include "node/cluster/cluster.h"
#include "node/cluster/hosting.h"
#include "node/cluster/restored_cluster.h"
#include "node/config/config_editor.h"
#include "node/config/config_environment.h"
#include "node/config/config_files.h"
#include "node/storage/new_volume.h"
#include "node/storage/volume_file.h"
#include "salvage/segments/backup.h"

namespace app {

namespace fs = std::filesystem;
using base::Errc;
using base::Error;
using base::Result;

namespace {

Result<> MarkRestored(const node::NodeConfig& config, const salvage::BackupRun& run, bool is_with_cluster) {
  RETURN_IF_ERROR(node::MarkRestoredVolume(config, run.new_volume_mark));
  RETURN_IF_ERROR(node::MarkRestoredSite(config, run.name, run.taken));
  return node::MarkRestoredWithCluster(config, is_with_cluster);
}

// A node that has started without its data goes on taking backups, so the newest one may be empty.
void WarnOfOtherVolume(const Invocation& invocation, const std::string& path, const salvage::BackupRun& newest) {
  const auto folder = salvage::BackupFolder::OpenToRead(path);
  if (!folder) return;
  std::string complete;  // The newest run of another volume that is not known to lack data.
  for (const std::string& name : folder->runs() | std::views::reverse) {
    const auto run = folder->ReadRun(name);
    if (!run) continue;
    const bool is_same = run->volume.superblock.geometry.uuid == newest.volume.superblock.geometry.uuid;
    // The newest run's volume is the older one, which has been restored since.
    if (is_same && !complete.empty()) return;
    if (!is_same && complete.empty() && !run->new_volume_mark) complete = name;
  }
  if (!complete.empty()) WarnOfNewVolume(invocation, newest.name, complete);
}

}  // namespace

Result<std::vector<std::string>> SegmentRestore::RestoreFiles() const {
  ASSIGN_OR_RETURN(const salvage::BackupFolder folder, salvage::BackupFolder::OpenToRead(options_.folder));
  ASSIGN_OR_RETURN(const salvage::BackupRun run, folder.FindRun(options_.run));
  std::vector<std::string> restored;
  const auto restore_if_missing = [&](const std::string& wanted) -> Result<> {
    const std::string path = node::AbsolutePath(wanted);
    std::error_code failed;
    if (std::ranges::count(run.files, path) == 0 || fs::exists(path, failed)) return {};
    fs::create_directories(fs::path(path).parent_path(), failed);
    ASSIGN_OR_RETURN(salvage::BackupFile file, salvage::ReadBackupFile(salvage::PathOfCopy(options_.folder, path)));
    if (wanted == invocation_->ConfigPath()) file.bytes = node::WithoutRemovedKeys(std::move(file.bytes));
    RETURN_IF_ERROR(base::ReplaceFile(path, file.bytes, {.mode = static_cast<std::uint32_t>(file.mode)}));
    restored.push_back(path);
    return {};
  };
  // A path in the backup alone is no reason to write there.
  RETURN_IF_ERROR(restore_if_missing(invocation_->ConfigPath()));
  ASSIGN_OR_RETURN(const auto config, node::LoadConfig(invocation_->ConfigPath()));
  for (const node::NamedFile& named : node::FilesOf(config)) RETURN_IF_ERROR(restore_if_missing(named.path));
  RETURN_IF_ERROR(restore_if_missing(node::EnvironmentRecordPath(config)));
  return restored;
}

Result<> SegmentRestore::WriteVolume(async::Shard* shard, salvage::BackupDevice* backup,
                                     const std::string& path) const {
  ASSIGN_OR_RETURN(const auto device, mffs::OpenDevice(shard->executor(), path, {}));
  ProgressBar bar(*invocation_, options_.is_quiet);
  return async::RunToEnd<void>(
      shard, salvage::WriteBackup(backup, device.get(), [&bar](std::uint64_t done, std::uint64_t total) {
        bar.Update("restoring", ProgressUnit::kBytes, done, total);
      }));
}

Result<bool> SegmentRestore::RestorePartInCluster(const salvage::BackupRun& run, const node::NodeConfig& config) const {
  const auto memory = std::ranges::find_if(run.files, IsClusterMemory);
  if (memory == run.files.end()) return false;
  std::error_code failed;
  // One that is there is newer, and notices that the volume was set back. But if all nodes go back, their map must too:
  // a newer one may lack queues that have mail in the backup.
  if (!options_.restores_cluster && fs::exists(node::ClusterMemoryPath(config), failed)) return true;
  RETURN_IF_ERROR(SetAside(node::ClusterMemoryPath(config)));
  fs::create_directories(config.data_folder, failed);
  const bool has_own = !memory_of_run_.empty() && fs::exists(memory_of_run_, failed);
  RETURN_IF_ERROR(
      node::RestoreClusterMemory(has_own ? memory_of_run_ : salvage::PathOfCopy(options_.folder, *memory), config));
  return true;
}

Result<int> SegmentRestore::RestoreVolume() {
  ASSIGN_OR_RETURN(const auto files, RestoreFiles());
  ASSIGN_OR_RETURN(const auto config, node::LoadConfig(invocation_->ConfigPath()));
  RETURN_IF_ERROR(CheckNodeIsStopped(*invocation_));
  const QuietLog quiet;
  async::Shard shard("restore");
  ASSIGN_OR_RETURN(auto backup, salvage::OpenBackup(shard.executor(), options_.folder, options_.run));
  const std::string& name = backup->run().name;
  if (options_.run.empty()) WarnOfOtherVolume(*invocation_, options_.folder, backup->run());
  ASSIGN_OR_RETURN(const auto is_intact, VerifySegments(*invocation_, options_.folder, name, options_.is_quiet));
  if (!is_intact && !options_.allows_damage) return Error(Errc::kCorrupt, kDamagedRunWasNotRestored);
  RETURN_IF_ERROR(CheckMayOverwrite(config, options_.force));
  const BackupReach reach{.time = backup->run().taken, .volume = backup->run().volume.superblock.geometry.uuid};
  ASSIGN_OR_RETURN(const auto carried, ReviewReplacedVolume(*invocation_, options_, config, reach));
  const auto write = [&](const std::string& to) { return WriteVolume(&shard, backup.get(), to); };
  ASSIGN_OR_RETURN(const auto aside, ReplaceVolume(config, backup->size_bytes(), carried, write));
  const std::string path = config.VolumePath();
  ASSIGN_OR_RETURN(const auto is_of_cluster, RestorePartInCluster(backup->run(), config));
  RETURN_IF_ERROR(MarkRestored(config, backup->run(), options_.restores_cluster));
  RETURN_IF_ERROR(GiveToNode(config, files));
  const int exit_code = is_intact ? kExitOk : kExitFailed;
  if (invocation_->is_json()) {
    invocation_->PrintJson({{"name", name},
                            {"volume", path},
                            {"files", files.size()},
                            {"kept", aside},
                            {"warnings", boost::json::array{DescribeRestoredAccess(carried)}}});
    return exit_code;
  }
  invocation_->Print(fmt::format("restored {} to {}; start the node: it will rebuild its index first\n", name, path));
  if (options_.restores_cluster) {
    invocation_->Print(fmt::format(
        "this is node {}: start it only when no node with newer data runs; the cluster serves when all nodes are restored and running\n",
        options_.node));
  } else if (is_of_cluster) {
    invocation_->Print(
        "this node belongs to a cluster: if the other nodes are running, they bring it up to date; otherwise restore "
        "and start them too, then run `posthorn cluster force`\n");
  }
  if (!aside.empty()) invocation_->Print(fmt::format("the previous volume was renamed to {}\n", aside));
  if (!config.backup_schedule.empty()) invocation_->Print(fmt::format("{}\n", node::kScheduleIsPaused));
  invocation_->Print(fmt::format("{}\n", DescribeRestoredAccess(carried)));
  return exit_code;
}

}  // namespace app
