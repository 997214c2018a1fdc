#include "app/backup/site/volume_replacement.h"

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <unistd.h>

#include "app/backup/run_names.h"
#include "app/cli/text.h"
#include "app/privileges.h"
#include "app/program_clock.h"
#include "base/clock.h"
#include "base/replace_file.h"
#include "mffs/device/preallocate.h"
#include "node/backup/set_aside_volumes.h"

namespace app {

namespace fs = std::filesystem;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// Before the old volume goes, so that no crash loses its locks.
Result<> LeaveCarriedState(const node::NodeConfig& config, const std::optional<node::CarriedState>& carried) {
  return carried ? node::WriteCarriedState(config, *carried) : node::RemoveCarriedState(config);
}

// A volume that has grown may leave no room for a second one. Its state must then outlive its removal by the operator.
Error ExplainFailedReservation(const node::NodeConfig& config, const std::optional<node::CarriedState>& carried,
                               Error error) {
  std::error_code unknown;
  if (error.code() != Errc::kNoSpace || !fs::exists(config.VolumePath(), unknown)) return error;
  const bool is_noted = carried && node::WriteCarriedState(config, *carried) && GiveToNode(config, {});
  return {Errc::kNoSpace,
          fmt::format("{}. Or move {} elsewhere, run this again, and then delete it, because no erasure reaches it{}",
                      error.message(), config.VolumePath(),
                      is_noted ? "; its locks, erasures and legal holds have been saved" : "")};
}

// Removes what describes the volume that is being replaced.
void ForgetOldVolume(const node::NodeConfig& config) {
  std::error_code failed;
  // The next start makes it from the log.
  fs::remove_all(config.IndexFolder(), failed);
  fs::remove_all(config.SearchFolder(), failed);
  fs::remove_all(config.ChunkIndexFolder(), failed);
  // So that the start knows the volume for an older one, and gives new mail ids that no client has seen.
  fs::remove(config.data_folder + "/epochs", failed);
}

}  // namespace

Result<> CheckNodeIsStopped(const Invocation& invocation) {
  if (!invocation.ConnectToNode().has_value()) return {};
  return Error(Errc::kBusy, "the node is running; stop it first, then run this again");
}

Result<> CheckMayOverwrite(const node::NodeConfig& config, bool force) {
  std::error_code unknown;
  if (force || !fs::is_block_file(config.VolumePath(), unknown)) return {};
  return Error(Errc::kExists, config.VolumePath() + " is a block device; give --force to overwrite what is on it");
}

Result<std::string> ReplaceVolume(const node::NodeConfig& config, std::uint64_t bytes,
                                  const std::optional<node::CarriedState>& carried,
                                  const std::function<Result<>(const std::string& path)>& write) {
  const std::string path = config.VolumePath();
  std::error_code failed;
  if (fs::is_block_file(path, failed)) {
    RETURN_IF_ERROR(LeaveCarriedState(config, carried));
    ForgetOldVolume(config);
    RETURN_IF_ERROR(write(path));
    return std::string();
  }
  // The node's files change only when the new volume is complete. After a failure the next start would otherwise find
  // neither volume nor index, and begin without accounts.
  const std::string unfinished = path + std::string(node::kRestoringSuffix);
  fs::create_directories(fs::path(path).parent_path(), failed);
  fs::remove(unfinished, failed);
  if (auto reserved = mffs::PreallocateFile(unfinished, bytes, {}); !reserved)
    return ExplainFailedReservation(config, carried, std::move(reserved).error());
  if (auto written = write(unfinished); !written) {
    fs::remove(unfinished, failed);
    return std::move(written).error();
  }
  RETURN_IF_ERROR(LeaveCarriedState(config, carried));
  // State without a volume was saved by an earlier attempt, which has asked the operator to move the volume away.
  if (carried && !fs::exists(path, failed))
    RETURN_IF_ERROR(base::ReplaceFile(path + std::string(node::kMovedSuffix), ""));
  ForgetOldVolume(config);
  ASSIGN_OR_RETURN(std::string aside, SetAside(path));
  RETURN_IF_ERROR(mffs::NameFile(unfinished, path));
  return aside;
}

Result<std::string> SetAside(const std::string& path) {
  std::error_code failed;
  if (!fs::exists(path, failed)) return std::string();
  const std::string dated = fmt::format("{}{}{}", path, node::kSetAsideInfix, NameOfRun(ProgramClock().WallNow()));
  std::string aside = dated;
  // Two restores can end in the same second.
  for (int number = 2; fs::exists(aside, failed); ++number) aside = fmt::format("{}.{}", dated, number);
  RETURN_IF_ERROR(mffs::NameFile(path, aside));
  return aside;
}

Result<> GiveToNode(const node::NodeConfig& config, const std::vector<std::string>& files) {
  const auto user = WhomToBecome(config);
  if (!user || !user->has_value()) return {};  // Not root, or nobody to give it to yet: `serve` says what to do.
  RETURN_IF_ERROR(HandOver(config.data_folder, **user));
  RETURN_IF_ERROR(HandOverFile(config.VolumePath(), **user));
  return GiveFilesToNode(config, files);
}

Result<> GiveFilesToNode(const node::NodeConfig& config, const std::vector<std::string>& files) {
  const auto user = WhomToBecome(config);
  if (!user || !user->has_value()) return {};
  for (const std::string& path : files) {
    std::error_code failed;
    const fs::perms may = fs::status(path, failed).permissions();
    if (failed || (may & fs::perms::others_read) != fs::perms::none) continue;
    // A file that its group may read stays root's, as it mostly was.
    const bool is_for_group = (may & fs::perms::group_read) != fs::perms::none;
    const uid_t owner = is_for_group ? static_cast<uid_t>(-1) : (*user)->user_id;
    if (::lchown(path.c_str(), owner, (*user)->group_id) != 0)
      return base::ErrnoError("change the owner of " + path, errno);
  }
  return {};
}

void WarnOfNewVolume(const Invocation& invocation, const std::string& newest, const std::string& complete) {
  invocation.Warn(fmt::format(
      "posthorn: backup {} is of a new volume; if the node had lost its data, restore again with `--run {}`\n",
      Printable(newest), Printable(complete)));
}

}  // namespace app
