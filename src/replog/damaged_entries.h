// DamagedEntries: the entries that a start leaves out because the disk has lost them.
// docs/design/storage.md, "Damaged log entries"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "replog/types.h"

namespace replog {

// Thread: the log's shard. A value of one recovery.
class DamagedEntries {
 public:
  // A start goes on without the entry. `is_held`: the state machine has its effect already, or it had none.
  // Errors: kCorrupt: the entry cannot be left out, and what to do.
  base::Result<> LeaveOut(PartitionId partition, Index index, bool is_held);

  std::uint64_t count() const { return count_; }
  // Some entry whose parts, if its mail was in parts, are nobody's now; nothing if an index may know parts that the log
  // does not.
  std::optional<std::pair<PartitionId, Index>> OwnerOfUnknown() const;
  // One line for each run of neighbours: what it means and what to do. One for the damaged places of the volume if no
  // entry is known to be lost.
  void Report(std::uint64_t damaged_places) const;

 private:
  struct Run {
    PartitionId partition;
    Index first;
    Index last;
    bool is_held = false;
  };
  static std::string NameOfRun(const Run& run);

  std::vector<Run> runs_;
  std::uint64_t count_ = 0;
};

// Why a cluster's node does not start, and what to do: it starts empty if others have its mail, else `otherwise`.
base::Error LossInCluster(std::string_view cause, std::string_view otherwise);
// The same for a loss in kNotesPartition, which no repair mends.
base::Error LossOfNotes(std::string_view cause);

}  // namespace replog
