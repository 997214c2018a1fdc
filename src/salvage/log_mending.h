// LogMending: what it takes that the partitions' logs can be read from their snapshots to their ends. Pure.
#pragma once

#include <map>
#include <vector>

#include "mffs/check/volume_repair.h"
#include "mffs/finding.h"
#include "replog/format.h"
#include "salvage/held_states.h"
#include "salvage/log_records.h"

namespace salvage {

struct LogsToMend {
  const LogRecords& records;
  const replog::OwnerState& state;
  bool has_damage = false;  // The volume has lost records; then a gap is a loss even if nothing says that it was
                            // acknowledged, as at a start.
  const HeldStates& held;   // Of the node's index; empty without one.
};

struct LogMending {
  mffs::OwnerRepair volume;          // Empty entries to be appended, damaged ones to be released.
  std::uint64_t mended_entries = 0;  // Of those that are appended and released: the same entry, whole again.
  // Mailbox partitions of which the index shows what the lost entries did: their snapshots must be made anew from it.
  std::vector<replog::PartitionId> from_index;
  // Mailbox partitions of which nothing does. They stay as they are, and no node starts.
  std::map<replog::PartitionId, mffs::Finding> not_mended;
};

// An entry that a start needs whole and that is damaged is released; each acknowledged one that is missing then gets an
// empty one of its index and of the epoch before it. docs/format/replog.md, "Recovery". A finding for each.
// An entry of which only the table of its mail's parts is damaged gets a whole record again.
// docs/design/storage.md, "Replay past a gap" says why a mailbox partition needs the index for it.
LogMending MendLogs(const LogsToMend& logs, mffs::Findings* findings);

}  // namespace salvage
