// RecordedLog: a member's log as a volume has it: a record for each entry, those that were replaced too. Recovery takes
// what counts by epoch and index (replog::ChooseEntries), and that must be Raft's log.
#pragma once

#include <cstdint>
#include <vector>

#include "base/result.h"
#include "raft/types.h"
#include "sim/record.h"

namespace sim {

// A record's epoch is the term in which the member accepted it, not that of the entry: an entry of an older term may
// take the place of one of a newer term that was never committed, and only the first of the two numbers never falls.
class RecordedLog {
 public:
  void Write(raft::Term epoch, raft::Index index, const Record& record);
  // The state up to `index` is durable here; older records go.
  void Cover(raft::Index index);
  // It came from another member. What lies behind `index` here is of no use.
  void Install(raft::Term epoch, raft::Index index);

  // The entries behind the snapshot. Errors: those of the recovery.
  base::Result<std::vector<Record>> Recover() const;

 private:
  struct Written {
    raft::Term epoch;
    raft::Index index;
    Record record;
  };
  std::vector<Written> records_;  // As they were written.
  raft::Index covered_;
  raft::Term covered_epoch_;  // Of the entry at that index.
};

}  // namespace sim
