#include "salvage/held_states.h"

#include <algorithm>
#include <utility>

namespace salvage {
namespace {

// What a start asks of an index before it does without the snapshot; and here the log must reach as far as the index.
bool Fits(const LogRecords& records, const replog::OwnerState::PartitionState& saved, const store::SavedState& held) {
  if (held.snapshot < saved.snapshot_reached) return false;
  if (held.index <= saved.snapshot_reached) return held.epoch <= saved.snapshot_epoch;
  const replog::Index committed = std::max(saved.committed, records.CommittedOf(saved.partition));
  bool is_in_log = held.index <= committed;
  for (const EntryPlace& entry : records.PlacesOf(saved.partition, held.index)) {
    if (!entry.is_live) continue;
    if (entry.epoch != held.epoch) return false;
    is_in_log = is_in_log || entry.is_readable;
  }
  return is_in_log;
}

base::Result<store::SavedState> Find(const store::SavedIndex& index, const LogRecords& records,
                                     const replog::OwnerState::PartitionState& saved) {
  ASSIGN_OR_RETURN(const store::SavedState held, index.StateOf(saved.partition));
  if (Fits(records, saved, held)) return held;
  return base::Error(base::Errc::kNotFound, "it is older, or of another log");
}

}  // namespace

HeldStates FindHeldStates(const store::SavedIndex& index, const LogRecords& records, const replog::OwnerState& state) {
  HeldStates states;
  for (const auto& saved : PartitionsOf(records, state)) {
    if (!IsQueue(saved.partition)) states.emplace(saved.partition, Find(index, records, saved));
  }
  return states;
}

std::vector<replog::OwnerState::PartitionState> PartitionsOf(const LogRecords& records,
                                                             const replog::OwnerState& state) {
  std::vector<replog::OwnerState::PartitionState> partitions = state.partitions;
  std::erase_if(partitions, [](const auto& saved) { return saved.partition == replog::kNotesPartition; });
  for (const replog::PartitionId partition : records.Partitions()) {
    const bool is_known =
        std::ranges::any_of(partitions, [&](const auto& saved) { return saved.partition == partition; });
    if (!is_known) partitions.push_back({.partition = partition});
  }
  return partitions;
}

}  // namespace salvage
