// Which programs know which entries and calls. docs/design/cluster.md, "Rolling upgrades"
#pragma once

#include <cstdint>
#include <string_view>

#include "base/result.h"
#include "replog/types.h"

namespace gateway {

// From this version of a cluster on, all nodes read mail::Form::kTyped.
inline constexpr std::uint32_t kVersionOfTypedQueue = 7;

// The first version of a cluster (cluster::map::UserMap::Version) whose programs all know such an entry. Above the
// newest: no program has said that it does.
std::uint32_t VersionOfEntry(replog::PartitionId partition, std::uint8_t type, std::string_view meta);

// The answer of a call that the leader does not know, and that has no fallback.
base::Error LeaderIsTooOld(std::uint32_t version_needed);

}  // namespace gateway
