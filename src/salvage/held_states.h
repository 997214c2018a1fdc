// What the index of a node, which has applied the logs of its mailbox partitions, knows of them: how far, if it is of
// the same logs.
#pragma once

#include <map>

#include "base/result.h"
#include "replog/format.h"
#include "salvage/log_records.h"
#include "store/index/saved_index.h"

namespace salvage {

// By mailbox partition; an error says why the index is no help for it.
using HeldStates = std::map<replog::PartitionId, base::Result<store::SavedState>>;

// Of all partitions that the log's state or its records name.
HeldStates FindHeldStates(const store::SavedIndex& index, const LogRecords& records, const replog::OwnerState& state);

// All partitions of mail that the log's state or its records name, as the state knows them.
std::vector<replog::OwnerState::PartitionState> PartitionsOf(const LogRecords& records,
                                                             const replog::OwnerState& state);

}  // namespace salvage
