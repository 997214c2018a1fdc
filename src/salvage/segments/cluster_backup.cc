#include "salvage/segments/cluster_backup.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <fmt/format.h>

#include "salvage/segments/backup_folder.h"
#include "salvage/segments/backup_io.h"
#include "salvage/segments/shared_segments.h"

namespace salvage {

namespace fs = std::filesystem;
namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kClusterRunEnding = ".cluster.json";
constexpr std::string_view kMemoryFolderEnding = ".memory";
constexpr std::uint64_t kClusterRunVersion = 1;

std::string SharedSegmentsPath(const fs::path& backup) {
  return (backup / "segments.sqlite").string();
}

Result<ClusterRun> ClusterRunFromJson(const json::object& in) {
  const auto version = in.at("version").to_number<std::uint64_t>();
  if (version != kClusterRunVersion)
    return Error(Errc::kUnsupported, fmt::format("it has version {}; a newer Posthorn wrote it", version));
  ClusterRun run;
  for (const json::value& node : in.at("nodes").as_array()) {
    run.nodes.push_back(
        {.number = node.at("node").to_number<std::uint32_t>(), .address = std::string(node.at("address").as_string())});
  }
  return run;
}

}  // namespace

bool ClusterBackup::IsAt(const std::string& path) {
  std::error_code failed;
  return fs::exists(SharedSegmentsPath(path), failed);
}

Result<ClusterBackup> ClusterBackup::OpenToRead(const std::string& path) {
  ASSIGN_OR_RETURN(std::vector<std::string> runs, ListNamesEndingWith(path, kClusterRunEnding));
  if (runs.empty()) return Error(Errc::kNotFound, path + " holds no complete backup of a cluster");
  return ClusterBackup(path, std::move(runs));
}

Result<std::unique_ptr<SegmentStore>> ClusterBackup::OpenSegmentsOfNode(const std::string& folder) {
  std::error_code failed;
  const fs::path node = fs::canonical(folder, failed);
  const fs::path backup = node.parent_path().parent_path();
  if (failed || node.parent_path().filename() != "nodes" || !IsAt(backup.string())) return nullptr;
  return SharedSegments::Open(SharedSegmentsPath(backup), node.filename().string());
}

std::string ClusterBackup::FolderOf(std::uint32_t node) const {
  return fmt::format("{}/nodes/{}", path_, node);
}

std::string ClusterBackup::MemoryPathOf(const std::string& run, std::uint32_t node) const {
  return fmt::format("{}/{}{}/{}", path_, run, kMemoryFolderEnding, node);
}

std::vector<std::string> ClusterBackup::NodeFolders() const {
  std::vector<std::string> folders;
  std::error_code failed;
  for (const auto& entry : fs::directory_iterator(path_ + "/nodes", failed)) {
    if (entry.is_directory(failed)) folders.push_back(entry.path().string());
  }
  return folders;
}

Result<ClusterRun> ClusterBackup::FindRun(const std::string& name) const {
  ASSIGN_OR_RETURN(const std::string chosen, ChooseRun(path_, runs_, name));
  const std::string path = fmt::format("{}/{}{}", path_, chosen, kClusterRunEnding);
  ASSIGN_OR_RETURN(const std::string text, ReadWholeFile(path));
  try {
    Result<ClusterRun> run = ClusterRunFromJson(json::parse(text).as_object());
    if (!run) return std::move(run).error().In(path);
    run->name = chosen;
    return run;
  } catch (const std::exception& error) {  // Of Boost.JSON: no JSON, or a member is missing or of another kind.
    return Error(Errc::kCorrupt, fmt::format("{} cannot be read: {}", path, error.what()));
  }
}

Result<> ClusterBackup::RemoveRunsExcept(const std::vector<std::string>& kept) {
  const auto is_removed = [this](const std::string& name) { return std::ranges::count(runs_, name) == 0; };
  std::error_code failed;
  for (const std::string& name : std::exchange(runs_, kept)) {
    if (is_removed(name)) fs::remove(fmt::format("{}/{}{}", path_, name, kClusterRunEnding), failed);
    if (failed) return BackupError("remove the oldest backup in " + path_, failed.value());
  }
  ASSIGN_OR_RETURN(const std::vector<std::string> memories, ListNamesEndingWith(path_, kMemoryFolderEnding));
  for (const std::string& name : memories) {
    if (is_removed(name)) fs::remove_all(fmt::format("{}/{}{}", path_, name, kMemoryFolderEnding), failed);
  }
  for (const std::string& path : NodeFolders()) {
    ASSIGN_OR_RETURN(BackupFolder folder, BackupFolder::OpenToWrite(path));
    RETURN_IF_ERROR(folder.RemoveRunsExcept(runs_));
    if (folder.runs().empty()) fs::remove_all(path, failed);  // The node has left the cluster.
  }
  ASSIGN_OR_RETURN(const auto segments, SharedSegments::Open(SharedSegmentsPath(path_), {}));
  return segments->RemoveUnusedBodies();
}

}  // namespace salvage
