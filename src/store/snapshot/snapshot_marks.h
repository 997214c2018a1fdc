// SnapshotMarks: what the pieces of each partition's snapshot in force say, so that the next one keeps what is the
// same.
#pragma once

#include <unordered_map>
#include <utility>

#include "replog/types.h"
#include "store/snapshot/piece_cutter.h"

namespace store {

// Thread: the shard. In memory only: the first snapshot after a start is written whole.
class SnapshotMarks {
 public:
  // The record that lists a snapshot's pieces has room for 24,966, and one piece may be five in the next snapshot. With
  // more than these all is written anew, in the largest pieces.
  static constexpr std::size_t kPiecesMax = 4000;

  // Those of the snapshot in force. The one that begins now has none yet.
  PieceMarks Begin(replog::PartitionId partition) {
    Snapshots& snapshots = partitions_[partition];
    snapshots.written.clear();
    return snapshots.in_force.size() > kPiecesMax ? PieceMarks() : snapshots.in_force;
  }
  void Written(replog::PartitionId partition, PieceMarks marks) { partitions_[partition].written = std::move(marks); }
  // The one written last is in force.
  void Install(replog::PartitionId partition) {
    Snapshots& snapshots = partitions_[partition];
    snapshots.in_force = std::exchange(snapshots.written, {});
  }
  // The snapshot in force was written by another node, or is damaged.
  void Forget(replog::PartitionId partition) { partitions_.erase(partition); }

 private:
  struct Snapshots {
    PieceMarks in_force;
    PieceMarks written;
  };
  std::unordered_map<replog::PartitionId, Snapshots> partitions_;
};

}  // namespace store
