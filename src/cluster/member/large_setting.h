// A value in the user map that is larger than one setting, and changes at once all the same: its pieces are settings,
// and one more names those that count. docs/format/cluster-map.md, "Large values".
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "cluster/map/entries.h"
#include "cluster/map/user_map.h"

namespace cluster::member {

// The old value and the new one are in the map together for a moment.
inline constexpr std::size_t kLargeSettingBytesMax = 3u << 20;

// Another one with each change. Empty: there is no such value.
std::string VersionOfLargeSetting(const map::UserMap& map, const std::string& name);
// Errors: kNotFound, kCorrupt (pieces are missing).
base::Result<std::string> ReadLargeSetting(const map::UserMap& map, const std::string& name);

// The entries that change it, in their order; cut short, they leave the old value or the new one. `map` has all that
// `writer` has written before, and `mark` was never used. Of two nodes that write at once one wins.
std::vector<map::Set> WriteLargeSetting(const map::UserMap& map, const std::string& name, std::string_view value,
                                        map::NodeId writer, const std::string& mark);

}  // namespace cluster::member
