// What Copies tells the planner of load and space.
#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/side_by_side.h"
#include "cluster/member/copies.h"
#include "cluster/member/load_tally.h"

namespace cluster::member {

using replog::PartitionId;

namespace {

constexpr std::chrono::seconds kBetweenTallies{3};

async::Task<void> EnterNote(CopyPeers* peers, map::Set note) {
  base::Ignore(co_await peers->Enter(std::move(note)));
}

}  // namespace

bool Copies::GivesUpCopies() const {
  const auto is_to_go = [this](PartitionId partition) {
    return !Contains(PlacedOf(partition), self_) && IsSpread(partition);
  };
  return !replicas_->Trash().empty() || std::ranges::any_of(replicas_->partitions(), is_to_go);
}

// What fails is tried again. What is wrong with the index or the map is told elsewhere.
async::Task<void> Copies::NoteLoads() {
  for (LoadTally tally;;) {
    co_await async::Sleep(kBetweenTallies);
    if (is_stopping_) continue;
    std::map<map::PartitionId, std::uint64_t> new_bytes;
    for (const PartitionId partition : hosting_->partitions) {
      if (IsSitePartition(partition) || !replicas_->LeadOf(partition).is_ours) continue;
      new_bytes[map::PartitionId(partition.value())] = replicas_->TakeProposedBytes(partition);
    }
    tally.Look(clock_->SteadyNow(), new_bytes, hosting_->load().volume_bytes);
    // Of three nodes none can give anything away, but the first plan for a fourth needs the figures.
    if (peers_->UserMapNow().nodes.size() < kVotersMax || IsForced()) continue;
    for (const map::PartitionId partition : tally.ToCount()) {
      const base::Result<std::uint64_t> bytes = co_await hosting_->count_mail_bytes(PartitionId(partition.value()));
      if (!bytes || is_stopping_) break;
      tally.Counted(partition, *bytes);
    }
    // Together they cost the nodes one flush.
    std::vector<async::Task<void>> notes;
    for (map::Set& note : tally.Notes(peers_->UserMapNow())) notes.push_back(EnterNote(peers_, std::move(note)));
    co_await async::SideBySide(std::move(notes));
  }
}

}  // namespace cluster::member
