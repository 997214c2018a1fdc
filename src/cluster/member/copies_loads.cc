// What Copies tells the planner of load and space.
#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/side_by_side.h"
#include "cluster/map/partition_load.h"
#include "cluster/member/copies.h"
#include "cluster/member/load_tally.h"

namespace cluster::member {

using replog::PartitionId;

namespace {

constexpr std::chrono::seconds kBetweenTallies{3};
constexpr std::chrono::minutes kFootprintsWhileIdle{1};
// A measurement reads the whole chunk index, so it may take only one part in so many of the time.
constexpr int kFootprintPauseFactor = 50;

async::Task<void> EnterNote(CopyPeers* peers, map::Set note) {
  base::Ignore(co_await peers->Enter(std::move(note)));
}

// The notes of one batch cost the nodes one flush together.
async::Task<void> EnterNotes(CopyPeers* peers, std::vector<map::Set> notes) {
  while (!notes.empty()) {
    std::vector<async::Task<void>> batch;
    for (; !notes.empty() && batch.size() < LoadTally::kAtOnceMax; notes.pop_back()) {
      batch.push_back(EnterNote(peers, std::move(notes.back())));
    }
    co_await async::SideBySide(std::move(batch));
  }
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
    co_await EnterNotes(peers_, tally.Notes(peers_->UserMapNow()));
  }
}

async::Task<void> Copies::NoteFootprints() {
  std::uint64_t measured_bytes = 0;
  for (base::SteadyTime rested_at;;) {
    co_await async::Sleep(kBetweenTallies);
    const map::UserMap& map = peers_->UserMapNow();
    if (is_stopping_ || IsForced() || map.nodes.size() < kVotersMax) continue;
    const base::SteadyTime began = clock_->SteadyNow();
    const std::uint64_t used_bytes = hosting_->load().volume_used_bytes;
    if (began < (used_bytes == measured_bytes ? rested_at + kFootprintsWhileIdle : rested_at)) continue;
    measured_bytes = used_bytes;
    std::vector<map::Set> notes = co_await MeasureFootprints();
    rested_at = began + kFootprintPauseFactor * (clock_->SteadyNow() - began);
    co_await EnterNotes(peers_, std::move(notes));
  }
}

async::Task<std::vector<map::Set>> Copies::MeasureFootprints() {
  std::uint64_t site_bytes = 0;
  for (const auto& [id, row] : peers_->UserMapNow().partitions)
    site_bytes += map::LoadOf(peers_->UserMapNow(), id).bytes;
  const Footprints footprints = (co_await hosting_->measure_footprints(site_bytes)).value_or(Footprints());
  const std::uint64_t volume_bytes = hosting_->load().volume_bytes;
  std::vector<map::Set> notes;
  for (const auto& [partition, footprint] : footprints) {
    const map::PartitionId id(partition.value());
    if (replicas_->LeadOf(partition).is_ours && map::IsWorthNoting(peers_->UserMapNow(), id, footprint, volume_bytes)) {
      notes.push_back(map::FootprintNote(id, footprint));
    }
  }
  co_return notes;
}

}  // namespace cluster::member
