// The volumes that full restores have left beside the node's own. They have mail that no erasure overwrites.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/config/config.h"

namespace node {

// What follows the volume's path in the name of a replaced one, and in that of an unfinished new one.
inline constexpr std::string_view kSetAsideInfix = ".before-";
inline constexpr std::string_view kRestoringSuffix = ".restoring";
// What follows it in the name of an empty file that stands for a replaced volume which the operator has moved away.
inline constexpr std::string_view kMovedSuffix = ".moved";

// Returns a sentence that names these files and says what to do, or nothing if there is none. Blocks.
std::optional<std::string> DescribeSetAsideVolumes(const NodeConfig& config);

}  // namespace node
