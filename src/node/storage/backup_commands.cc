#include "node/storage/backup_commands.h"

#include <algorithm>
#include <chrono>
#include <climits>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <unistd.h>

#include "admin/control/forwarded_commands.h"
#include "admin/control/json_values.h"
#include "base/base64.h"
#include "mffs/check/volume_copy.h"
#include "node/cluster/cluster.h"
#include "node/config/config_environment.h"
#include "node/config/config_files.h"
#include "node/node_parts.h"
#include "salvage/backup.h"

namespace node {
namespace {

namespace json = boost::json;
using admin::Arguments;
using base::Errc;
using base::Error;
using base::Result;
using BackupAnswer = async::Task<Result<json::object>>;

constexpr std::chrono::seconds kBackupReadMax{60};
constexpr std::uint32_t kBackupSectorsMax = 256;
constexpr std::size_t kBackupFilePieceBytes = 8u << 20;

BackupAnswer ListNodesToBackUp(Node::Parts* parts, const Arguments* /*arguments*/) {
  json::array nodes;
  for (const auto& [id, row] : parts->cluster->member()->map().map().nodes) {
    if (row.state == cluster::map::Node::State::kRemoved) continue;
    nodes.push_back(json::object{{"node", id.value()},
                                 {"address", admin::JsonText(row.addresses.empty() ? "" : row.addresses.front())}});
  }
  co_return json::object{{"nodes", std::move(nodes)}};
}

BackupAnswer PlanBackup(Node::Parts* parts, const Arguments* /*arguments*/) {
  CO_RETURN_IF_ERROR(co_await parts->commands->table()->Run("volume.checkpoint", {}, {}));
  ASSIGN_OR_CO_RETURN(const mffs::CopyPlan plan, co_await mffs::PlanCopy(parts->world.device.get(), kBackupReadMax));
  co_return salvage::PlanToJson(plan);
}

BackupAnswer ReadSectorsToBackUp(Node::Parts* parts, const Arguments* arguments) {
  mffs::BlockDevice* const device = parts->world.device.get();
  const std::uint64_t first = admin::CountIn(arguments->members(), "sector");
  ASSIGN_OR_CO_RETURN(const std::uint32_t count, arguments->Count("count", 1, kBackupSectorsMax));
  const std::uint64_t all = device->size_bytes() / mffs::kSectorBytes;
  if (first > all || count > all - first)
    co_return Error(Errc::kInvalid, "these sectors lie behind the end of the volume");
  auto read =
      co_await mffs::ReadSectors(device, first * mffs::kSectorBytes, count * mffs::kSectorBytes, kBackupReadMax);
  if (!read && read.error().code() != Errc::kIo) co_return Error(read.error());
  if (!read) co_return json::object{{"unreadable", admin::JsonText(read.error().message())}};
  ASSIGN_OR_CO_RETURN(const bool wants_digest, arguments->Flag("digest"));
  if (wants_digest) {
    ASSIGN_OR_CO_RETURN(const std::string digest, co_await parts->file_worker.Run([sectors = *std::move(read)] {
      return salvage::DigestOfSectors(sectors.span());
    }));
    co_return json::object{{"digest", digest}};
  }
  co_return json::object{{"bytes", base::EncodeBase64(base::AsText(read->span()))}};
}

Result<json::object> ReadFilePiece(const std::string& path, std::uint64_t offset) {
  ASSIGN_OR_RETURN(const salvage::BackupFile file, salvage::ReadBackupFile(path));
  const std::string_view piece =
      std::string_view(file.bytes).substr(std::min<std::uint64_t>(offset, file.bytes.size()), kBackupFilePieceBytes);
  return json::object{
      {"bytes", base::EncodeBase64(piece)}, {"size", file.bytes.size()}, {"mode", static_cast<unsigned>(file.mode)}};
}

// Without `path` it lists them. By the node's own files, as after a restart, and not by the cluster's configuration.
BackupAnswer ReadFileToBackUp(Node::Parts* parts, const Arguments* arguments) {
  if (!parts->world.read_config) co_return Error(Errc::kUnsupported, "this node has no configuration file");
  const std::vector<std::string> paths =
      FilesToBackUp(parts->world.config_path, parts->world.read_config().value_or(parts->config));
  ASSIGN_OR_CO_RETURN(const std::string path, arguments->OptionalText("path", PATH_MAX));
  if (path.empty()) co_return json::object{{"files", admin::JsonTexts(paths)}};
  if (std::ranges::count(paths, path) == 0) co_return Error(Errc::kNotFound, path + " is no file of the configuration");
  const std::uint64_t offset = admin::CountIn(arguments->members(), "offset");
  ASSIGN_OR_CO_RETURN(Result<json::object> piece,
                      co_await parts->file_worker.Run([path, offset] { return ReadFilePiece(path, offset); }));
  co_return piece;
}

BackupAnswer NoteClusterBackup(Node::Parts* parts, const Arguments* arguments) {
  return parts->commands->table()->Run("volume.backup_done", {}, arguments->caller());
}

using BackupHandler = BackupAnswer (*)(Node::Parts* parts, const Arguments* arguments);

// They give away all mail and keys, so membership in the socket's group is not enough.
BackupAnswer RunBackupCommand(Node::Parts* parts, std::string name, BackupHandler handler, Arguments arguments) {
  const admin::Caller& caller = arguments.caller();
  if (!caller.actor.empty() || (caller.user_id != 0 && caller.user_id != ::geteuid()))
    co_return Error(Errc::kDenied, "run the backup as root or as the node's user");
  const cluster::member::Member* const member = parts->cluster->member();
  if (member == nullptr) co_return Error(Errc::kInvalid, "this node is in no cluster; leave out --cluster");
  ASSIGN_OR_CO_RETURN(const std::uint32_t node, arguments.Count("node", member->self().value(), INT32_MAX));
  if (node == member->self().value()) co_return co_await handler(parts, &arguments);
  // The node's user may have another id there.
  co_return co_await admin::RunAtNode(parts->cluster.get(), raft::NodeId(node), std::move(name),
                                      Arguments(arguments.members()));
}

}  // namespace

std::vector<std::string> FilesToBackUp(const std::string& config_path, const NodeConfig& config) {
  std::vector<std::string> files{config_path};
  for (const NamedFile& named : FilesOf(config)) files.push_back(named.path);
  std::error_code failed;
  for (const std::string& path : {ClusterMemoryPath(config), EnvironmentRecordPath(config)}) {
    if (std::filesystem::exists(path, failed)) files.push_back(path);
  }
  for (std::string& file : files) file = std::filesystem::absolute(file).lexically_normal().string();
  return files;
}

void AddBackupCommands(Node::Parts* parts) {
  const auto add = [parts](const std::string& name, admin::Effect effect, std::vector<std::string_view> arguments,
                           BackupHandler handler) {
    parts->commands->table()->Add(name, {.effect = effect,
                                         .arguments = std::move(arguments),
                                         .handler = std::bind_front(RunBackupCommand, parts, name, handler)});
  };
  // The first of a backup, which thus gets one entry in the audit log.
  add("volume.backup_nodes", admin::Effect::kChanges, {}, ListNodesToBackUp);
  add("volume.backup_plan", admin::Effect::kReads, {"node"}, PlanBackup);
  add("volume.backup_sectors", admin::Effect::kReads, {"node", "sector", "count", "digest"}, ReadSectorsToBackUp);
  add("volume.backup_file", admin::Effect::kReads, {"node", "path", "offset"}, ReadFileToBackUp);
  add("volume.backup_complete", admin::Effect::kReads, {"node"}, NoteClusterBackup);
}

}  // namespace node
