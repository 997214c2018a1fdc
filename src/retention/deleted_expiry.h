// DeletedExpiry: removes deleted mail and uploads when their time is over, or when an administrator says so.
// docs/design/storage.md, "Undelete"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "gateway/client.h"
#include "service/service.h"
#include "store/blobs/blobs.h"
#include "store/deleted/deleted_mail.h"

namespace retention {

// Each node expires the partitions that it leads. A shortage of space shortens only the time of uploads. The store
// leaves out the accounts that are under a legal hold.
//
// Thread: the engine's. Borrows what the world names.
class DeletedExpiry {
 public:
  struct World {
    const base::Clock* clock = nullptr;
    replog::Log* log = nullptr;
    store::DeletedMail* deleted = nullptr;
    gateway::Client* mail = nullptr;
    store::Blobs* blobs = nullptr;
    std::function<bool(replog::PartitionId)> has_replica;
  };

  explicit DeletedExpiry(World world) : world_(std::move(world)) {}

  // Zero: nothing is kept from now on.
  void SetKeepTime(std::chrono::days keep);
  std::vector<service::Job> Jobs();

  // Removes the whole site's mail that was deleted at least `age` ago, whoever leads its partition, and stops once
  // `bytes_max` are gone. Returns how much that was.
  async::Task<base::Result<store::Usage>> Purge(std::chrono::days age, std::uint64_t bytes_max);

  // In this node's replicas, as of the last round: what may expire, and what holds keep.
  const store::Usage& kept() const { return kept_; }
  const store::Usage& held() const { return held_; }
  std::uint64_t blob_bytes() const { return blob_bytes_; }
  // Brings them up to date.
  async::Task<void> Count() { co_await Survey(); }
  // Whether the volume is short of space, and holds keep deleted mail that Purge() cannot remove.
  bool AreHoldsInTheWay() const { return held_.bytes > 0 && IsShortOfSpace(); }
  // Messages that Purge() has removed since the start.
  std::uint64_t removed_early() const { return removed_early_; }

 private:
  using Surveys = std::map<replog::PartitionId, store::DeletedSurvey>;

  bool IsShortOfSpace() const;
  async::Task<base::Result<service::NextRun>> ExpireOld();
  async::Task<base::Result<service::NextRun>> ExpireUploadsEarly();
  async::Task<base::Result<service::NextRun>> CountWhileShort();
  // Errors: the last one; the other partitions are done all the same.
  async::Task<base::Result<>> ExpireUploads(std::chrono::hours age);
  base::WallTime TimeBefore(std::chrono::days age) const;
  // Of the replicas that have deleted items which are not held.
  async::Task<Surveys> Survey();
  async::Task<void> CountHeldAndBlobs();

  World world_;
  std::chrono::days keep_{0};
  service::Trigger keep_set_;
  store::Usage kept_;
  store::Usage held_;
  std::uint64_t blob_bytes_ = 0;
  std::uint64_t removed_early_ = 0;
};

}  // namespace retention
