// The number of mailbox partitions, which `cluster init` can choose. docs/design/cluster.md, "The number of partitions"
#pragma once

#include <cstdint>

#include "async/asio.h"
#include "base/result.h"
#include "node/node.h"

namespace node {

// At a start, when the volume is open. A new volume gets the number that the data folder remembers, because it may
// replace the lost volume of a cluster's node. Errors: kCorrupt, kIo.
base::Result<std::uint32_t> FindPartitionCount(const Node::Parts& parts);

// Of a running node that is about to create or join a cluster. Its accounts stay in their partitions. Durable when it
// returns. Errors: kInvalid (partitions that are in use would go); those of the store.
async::Task<base::Result<>> SetPartitionCount(Node::Parts* parts, std::uint32_t count);

}  // namespace node
