// The parts of a node that expire deleted mail and apply the retention rules.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "accounts/legal_hold.h"
#include "base/metrics.h"
#include "mffs/volume.h"
#include "node/config/config.h"
#include "node/storage/deleted_limit.h"
#include "node/storage/volume_growth.h"
#include "retention/deleted_expiry.h"
#include "retention/folder_expiry.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// The keys of the tables `undelete` and `retention`, which the configuration has checked.
struct RetentionKeys {
  std::uint64_t keep_days = 0;
  std::uint64_t trash_days = 0;
  std::uint64_t junk_days = 0;
  std::vector<std::string> folders{};
  friend bool operator==(const RetentionKeys&, const RetentionKeys&) = default;
};
RetentionKeys RetentionKeysOf(const NodeConfig& config);

// Thread: the engine's. Borrows what the world names, and registers its metrics. Call Set() before the jobs start.
class Retention final : public service::Service {
 public:
  struct World {
    retention::DeletedExpiry::World deleted;
    retention::FolderExpiry::World folders;
    const mffs::Volume* volume = nullptr;
    const VolumeGrowth* growth = nullptr;
    base::MetricsRegistry* metrics = nullptr;
  };

  explicit Retention(World world);

  void Set(const RetentionKeys& keys);

  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;

  retention::DeletedExpiry* deleted() { return &deleted_; }

 private:
  const VolumeGrowth* growth_;
  accounts::SiteHolds holds_;
  retention::DeletedExpiry deleted_;
  retention::FolderExpiry folders_;
  DeletedLimit limit_;
};

}  // namespace node
