// DeletedExpiry: removes deleted mail and uploads when their time is over, or when the volume needs their space.
// docs/design/storage.md, "Undelete"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "gateway/client.h"
#include "store/blobs/blobs.h"
#include "store/deleted/deleted_mail.h"

namespace retention {

// Each node expires the partitions that it leads. A node whose volume is short of space has the oldest deleted mail of
// all its replicas removed, whoever leads them. The store leaves out the accounts that are under a legal hold.
//
// Thread: the engine's. Borrows what the world names. Start() once, and await Stop() before the store stops.
class DeletedExpiry {
 public:
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    replog::Log* log = nullptr;
    store::DeletedMail* deleted = nullptr;
    gateway::Client* mail = nullptr;
    store::Blobs* blobs = nullptr;
    std::function<bool(replog::PartitionId)> has_replica;
  };

  explicit DeletedExpiry(World world) : world_(std::move(world)), tasks_(world_.executor, "deleted mail") {}

  // Zero: nothing is kept from now on.
  void SetKeepTime(std::chrono::days keep);
  void Start();
  async::Task<void> Stop() { return tasks_.Stop(); }

  // Does what is due now. Run() calls it several times a second.
  async::Task<void> Tend();

  // In this node's replicas, as of the last round: what may expire, and what holds keep.
  const store::Usage& kept() const { return kept_; }
  const store::Usage& held() const { return held_; }
  std::uint64_t blob_bytes() const { return blob_bytes_; }
  // Brings them up to date.
  async::Task<void> Count() { co_await Survey(); }
  // Whether the volume is short of space, and only holds keep deleted mail from making room.
  bool AreHoldsInTheWay() const { return rounds_short_ > 1 && held_.bytes > 0; }
  // Messages that were removed before their time, since the start.
  std::uint64_t removed_for_space() const { return removed_for_space_; }

 private:
  using Surveys = std::map<replog::PartitionId, store::DeletedSurvey>;

  async::Task<void> Run();
  async::Task<void> ExpireOld();
  // Uploads go before any deleted mail does.
  async::Task<void> RemoveDispensable();
  async::Task<void> MakeRoom(std::uint64_t bytes);
  // Warns once if making room does not end the shortage.
  void TellIfShort();
  // Of the replicas that have deleted items which are not held.
  async::Task<Surveys> Survey();
  async::Task<void> CountHeldAndBlobs();
  async::Task<store::Usage> Forget(replog::PartitionId partition, base::WallTime before, std::uint64_t bytes_max);

  World world_;
  std::chrono::days keep_{0};
  base::SteadyTime next_expiry_{};
  base::SteadyTime next_room_{};
  std::uint64_t rounds_short_ = 0;
  store::Usage kept_;
  store::Usage held_;
  std::uint64_t blob_bytes_ = 0;
  std::uint64_t removed_for_space_ = 0;
  async::TaskGroup tasks_;
};

}  // namespace retention
