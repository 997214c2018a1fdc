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

std::chrono::hours AgeOfBackup(const Node::Parts& parts, base::WallTime ended_at) {
  return std::chrono::duration_cast<std::chrono::hours>(parts.world.clock->WallNow() - ended_at);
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

LastBackup FindLastBackup(const Node::Parts& parts) {
  using enum LastBackup::State;
  const base::WallTime ended_at{std::chrono::seconds(parts.last_backup_time->value())};
  if (ended_at == base::WallTime()) return {};
  const std::chrono::hours age = AgeOfBackup(parts, ended_at);
  if (age.count() < 0) return {kInFuture, ended_at};
  return {age < kRecentBackupAgeMax ? kRecent : kOld, ended_at};
}

std::optional<std::string> NoteOnLastBackup(const Node::Parts& parts) {
  using enum LastBackup::State;
  const LastBackup last = FindLastBackup(parts);
  if (last.state == kRecent) return std::nullopt;
  const std::string advice =
      fmt::format("run `posthorn backup FOLDER{}` every night", parts.cluster->member() != nullptr ? " --cluster" : "");
  if (last.state == kNever) return "no backup of this node is recorded: " + advice;
  if (last.state == kInFuture)
    return "the last backup of this node is dated in the future, so its age is unknown: " + advice;
  return fmt::format("the last complete backup of this node is {} hours old: {}",
                     AgeOfBackup(parts, last.ended_at).count(), advice);
}

}  // namespace node
