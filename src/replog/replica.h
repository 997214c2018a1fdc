// Replica: what the log keeps of a partition's copy in a cluster, beside the partition itself.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "replog/pending.h"

namespace replog {

// An entry on its way through this node: written, sent to others, applied. Shared by those who are at it.
struct ReplicaEntry {
  Pending pending;
  int senders = 0;       // Who still read its mail from memory.
  mffs::Location place;  // Of its record, once another entry has taken its place in the log.
};
using ReplicaEntryPtr = std::shared_ptr<ReplicaEntry>;

// The entries of one term, from `first` on.
struct ReplicaTerm {
  Index first;
  Epoch term;
};

// The log's own entries mean something to the replicator: what, stands in their meta.
struct OwnEntry {
  Index index;
  std::string meta;
};

// Thread: the log's shard. A value of one partition.
struct Replica {
  std::deque<ReplicaEntryPtr> open;  // Behind what is applied, in order.
  // Of the entries behind the snapshot in force, until a replicator takes them over: also on a node alone.
  std::vector<ReplicaTerm> terms;
  std::vector<OwnEntry> own;
  bool is_damaged = false;  // Entries are lost that this node may have acknowledged.
  // Then where this start began to look, and the last entry that it found: the next one must see the same gap.
  mffs::Lsn found_after;
  Index found_last;
  std::vector<mffs::Location> strays;  // Then all its entries that a start has found; without a state, all its records.
};

}  // namespace replog
