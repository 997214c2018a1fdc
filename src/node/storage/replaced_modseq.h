// The file `replaced-modseq`, by which a full restore tells the node the highest MODSEQ that the volumes it has
// replaced have given to clients. docs/design/storage.md, "UIDs after a restore"
#pragma once

#include <cstdint>

#include "base/result.h"
#include "node/config/config.h"

namespace node {

// Returns 0 if the file is missing or unreadable. Blocks.
std::uint64_t ReadReplacedModseq(const NodeConfig& config);
// Writes the file unless it has at least this value. Blocks.
base::Result<> RaiseReplacedModseq(const NodeConfig& config, std::uint64_t modseq);

}  // namespace node
