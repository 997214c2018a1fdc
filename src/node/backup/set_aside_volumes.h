// The volumes that full restores have left beside the node's own. They have mail that no erasure overwrites.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace node {

// What follows the volume's path in the name of a replaced one, and in that of an unfinished new one.
inline constexpr std::string_view kSetAsideInfix = ".before-";
inline constexpr std::string_view kRestoringSuffix = ".restoring";

// Returns a sentence that names these files and says what to do, or nothing if there is none. Blocks.
std::optional<std::string> DescribeSetAsideVolumes(const std::string& volume_path);

}  // namespace node
