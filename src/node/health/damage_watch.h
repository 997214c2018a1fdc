// DamageWatch: starts `posthorn backup repair` when this node has damaged mail and a backup target.
// docs/design/backup.md, "Repair from a backup"
#pragma once

#include <cstdint>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "mffs/volume.h"
#include "node/config/config.h"
#include "replog/log.h"
#include "service/service.h"

namespace node {

class BackupService;

// Thread: the engine's. It is a part of the BackupService, and borrows what the world names.
class DamageWatch {
 public:
  struct World {
    const NodeConfig* config = nullptr;
    const base::Clock* clock = nullptr;
    const mffs::Volume* volume = nullptr;
    replog::Log* log = nullptr;
    const BackupService* backups = nullptr;
  };

  explicit DamageWatch(World world) : world_(world) {}

  service::Job RepairJob();

 private:
  // Returns 0 if there is no target to repair them from.
  std::uint64_t CountLostRecords() const;
  async::Task<base::Result<service::NextRun>> RepairIfDue();
  async::Task<base::Result<>> RepairFromTarget() const;

  const World world_;
  std::uint64_t known_records_ = 0;  // The damage for which `due_at_` was chosen.
  base::SteadyTime due_at_ = base::SteadyTime::max();
  int busy_count_ = 0;
};

}  // namespace node
