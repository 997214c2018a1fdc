// TargetWatch: notices between two scheduled runs that the backup target is gone.
// docs/reference/backup.md, "Problems"
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "async/asio.h"
#include "base/clock.h"
#include "node/config/config.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

class BackupService;

// The node that runs the schedule lists the target's backups in a job, as the console does. A mount that hangs thus
// blocks no thread of the node.
//
// Thread: the engine's. It is a part of the BackupService, and borrows the configuration.
class TargetWatch {
 public:
  TargetWatch(BackupService* backups, const NodeConfig* config) : backups_(backups), config_(config) {}

  service::Job ListingJob();
  service::Findings Findings() const;

 private:
  // A failed listing says nothing about another target, nor about the time after a later backup.
  struct Watched {
    std::uint32_t target = 0;
    base::WallTime last_run{};

    friend bool operator==(const Watched&, const Watched&) = default;
  };
  struct Failure {
    Watched watched;
    std::string why;
  };

  // Returns nothing unless this node runs a schedule whose target has had a complete backup.
  std::optional<Watched> WhatToWatch() const;
  async::Task<base::Result<service::NextRun>> CheckTarget();
  async::Task<void> ListTarget();

  BackupService* const backups_;
  const NodeConfig* const config_;
  std::optional<Failure> failure_;
};

}  // namespace node
