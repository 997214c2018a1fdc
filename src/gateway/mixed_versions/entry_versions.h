// Which programs know which entries of mailboxes and queues. docs/design/cluster.md, "Rolling upgrades"
#pragma once

#include <cstdint>
#include <string_view>

#include "replog/types.h"

namespace gateway {

// The first version of a cluster (cluster::map::UserMap::Version) whose programs all know such an entry. Above the
// newest: no program has said that it does.
std::uint32_t VersionOfEntry(replog::PartitionId partition, std::uint8_t type, std::string_view meta);

}  // namespace gateway
