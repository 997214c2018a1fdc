#include "node/storage/last_backup.h"

#include <chrono>
#include <string>

#include <boost/json/object.hpp>
#include <sys/stat.h>

#include "base/replace_file.h"
#include "node/node_parts.h"

namespace node {
namespace {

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
  struct stat file{};
  if (::stat(LastBackupPath(parts->config).c_str(), &file) == 0) ended_at->Set(file.st_mtime);
  parts->commands->table()->Add(
      "volume.backup_done",
      {.effect = admin::Effect::kChanges, .arguments = {}, .handler = [parts, ended_at](const admin::Arguments&) {
         return NoteBackupDone(parts, ended_at);
       }});
}

}  // namespace node
