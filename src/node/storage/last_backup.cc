#include "node/storage/last_backup.h"

#include <chrono>
#include <string>

#include <boost/json/object.hpp>
#include <fmt/format.h>
#include <sys/stat.h>

#include "admin/operations/node.h"
#include "base/replace_file.h"
#include "node/node_parts.h"

namespace node {
namespace {

// A nightly backup that may be two hours late, as in the alert PosthornBackupIsOld.
constexpr std::chrono::hours kRecentBackupAgeMax{26};

std::string LastBackupPath(const NodeConfig& config) {
  return config.data_folder + "/last-backup";
}

async::Task<base::Result<boost::json::object>> NoteBackupDone(Node::Parts* parts, base::Gauge* ended_at) {
  ended_at->Set(std::chrono::floor<std::chrono::seconds>(parts->world.clock->WallNow()).time_since_epoch().count());
  auto written =
      co_await parts->file_worker.Run([path = LastBackupPath(parts->config)] { return base::ReplaceFile(path, ""); });
  CO_RETURN_IF_ERROR(written);
  CO_RETURN_IF_ERROR(*written);
  co_return boost::json::object();
}

}  // namespace

void AddLastBackup(Node::Parts* parts) {
  base::Gauge* const ended_at =
      &parts->metrics.AddGauge("posthorn_backup_last_success_time_seconds",
                               "Unix time at which the last complete backup of this node ended; 0 if none has.");
  parts->last_backup_time = ended_at;
  struct stat file{};
  if (::stat(LastBackupPath(parts->config).c_str(), &file) == 0) ended_at->Set(file.st_mtime);
  parts->commands->table()->Add<admin::op::VolumeBackupDone>(NoteBackupDone, parts, ended_at);
}

std::optional<std::string> NoteOnLastBackup(const Node::Parts& parts) {
  const std::chrono::seconds ended_at(parts.last_backup_time->value());
  const auto age =
      std::chrono::duration_cast<std::chrono::hours>(parts.world.clock->WallNow() - base::WallTime(ended_at));
  const std::string advice =
      fmt::format("run `posthorn backup FOLDER{}` every night", parts.cluster->member() != nullptr ? " --cluster" : "");
  if (ended_at.count() == 0) return "no backup of this node is recorded: " + advice;
  if (age.count() < 0) return "the last backup of this node is dated in the future, so its age is unknown: " + advice;
  if (age < kRecentBackupAgeMax) return std::nullopt;
  return fmt::format("the last complete backup of this node is {} hours old: {}", age.count(), advice);
}

}  // namespace node
