#include "node/storage/backup_commands.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>
#include <unistd.h>

#include "admin/control/forwarded_commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/node.h"
#include "admin/operations/node_backup.h"
#include "base/base64.h"
#include "node/backup/cut_service.h"
#include "node/backup/damage_commands.h"
#include "node/backup/node_contents.h"
#include "node/backup/site_id.h"
#include "node/cluster/cluster.h"
#include "node/cluster/shared_config/shared_keys.h"
#include "node/node_parts.h"
#include "salvage/segments/backup_folder.h"

namespace node {
namespace {

namespace json = boost::json;
namespace op = admin::op;
using admin::Answer;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kBackupFilePieceBytes = 8u << 20;

Result<json::object> ReadFilePiece(const std::string& path, std::uint64_t offset) {
  ASSIGN_OR_RETURN(const salvage::BackupFile file, salvage::ReadBackupFile(path));
  const std::string_view piece =
      std::string_view(file.bytes).substr(std::min<std::uint64_t>(offset, file.bytes.size()), kBackupFilePieceBytes);
  return json::object{
      {"bytes", base::EncodeBase64(piece)}, {"size", file.bytes.size()}, {"mode", static_cast<unsigned>(file.mode)}};
}

Result<json::object> ReadListedFile(const std::string& config_path, const NodeConfig& config, const std::string& path,
                                    std::uint64_t offset) {
  if (std::ranges::count(ListNodeFiles(config_path, config), path, &backup::SavedFile::path) == 0)
    return Error(Errc::kNotFound, path + " is no file of the configuration");
  return ReadFilePiece(path, offset);
}

// By the node's own files, as after a restart, and not by the cluster's configuration.
Answer ReadFileToBackUp(Node::Parts* parts, op::BackupFile request) {
  if (!parts->world.read_config) co_return Error(Errc::kUnsupported, "this node has no configuration file");
  const auto read = [world = &parts->world, in_force = parts->config, path = request.path, offset = request.offset] {
    return ReadListedFile(world->config_path, world->read_config().value_or(in_force), path, offset);
  };
  ASSIGN_OR_CO_RETURN(Result<json::object> piece, co_await parts->file_worker.Run(read));
  co_return piece;
}

Answer ShowBackupKeys(Node::Parts* parts, op::BackupKeysInForce /*request*/) {
  co_return json::object{{"toml", admin::JsonText(TomlOfSharedKeys(parts->config, "backup."))},
                         {"is_shared", parts->cluster->member() != nullptr}};
}

}  // namespace

Result<> CheckMayBackUp(const admin::Caller& caller) {
  if (caller.actor.empty() && (caller.user_id == 0 || caller.user_id == ::geteuid())) return {};
  return Error(Errc::kDenied, "run the backup as root or as the node's user");
}

Answer RunBackupStep(Node::Parts* parts, std::string name, op::BackupStep request, Answer here) {
  CO_RETURN_IF_ERROR(CheckMayBackUp(request.caller()));
  if (!request.node) co_return co_await std::move(here);
  const cluster::member::Member* const member = parts->cluster->member();
  if (member == nullptr) co_return Error(Errc::kInvalid, "this node is in no cluster");
  const std::uint32_t node = *request.node;
  if (node == member->self().value()) co_return co_await std::move(here);
  // The node's user may have another id there.
  co_return co_await admin::RunAtNode(parts->cluster.get(), raft::NodeId(node), std::move(name),
                                      admin::Arguments(request.given().members(), {}, request.given().body()));
}

void AddBackupCommands(Node::Parts* parts) {
  AddCutService(parts);
  AddDamageCommands(parts);
  AddNodeContentsCommands(parts);
  AddSiteIdCommand(parts);
  AddBackupStep(ReadFileToBackUp, parts);
  AddBackupStep(ShowBackupKeys, parts);
}

}  // namespace node
