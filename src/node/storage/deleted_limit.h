// DeletedLimit: keeps one account from filling the volume with deleted mail, which counts for no quota.
// docs/design/storage.md, "Undelete"
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "async/asio.h"
#include "mffs/volume.h"
#include "node/storage/volume_growth.h"
#include "replog/log.h"
#include "service/finding.h"
#include "service/service.h"
#include "store/deleted/deleted_mail.h"

namespace node {

// Makes accounts with excessive deleted mail count as full. Each node looks at its own replicas, so a new leader
// already knows these accounts.
//
// Thread: the engine's. Borrows what the world names.
class DeletedLimit {
 public:
  struct World {
    const mffs::Volume* volume = nullptr;
    const VolumeGrowth* growth = nullptr;
    const replog::Log* log = nullptr;
    store::DeletedMail* deleted = nullptr;
    std::function<bool(replog::PartitionId)> has_replica;
  };

  explicit DeletedLimit(World world) : world_(std::move(world)) {}

  service::Job ReviewJob();
  // Appends a finding for each account that is treated as full.
  void AddFindings(service::Findings* findings) const;

 private:
  async::Task<base::Result<service::NextRun>> ReviewWhatIsDue();
  // Errors: the last one; the other partitions are reviewed all the same.
  async::Task<base::Result<>> Review(std::set<replog::PartitionId> partitions, std::uint64_t bytes_allowed);

  const World world_;
  std::uint64_t lowest_since_review_ = 0;  // It counts the volume's live bytes.
  std::map<store::AccountId, store::ExcessiveAccount> excessive_;
};

}  // namespace node
