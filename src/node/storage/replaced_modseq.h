// The file `replaced-modseq`, which keeps the highest MODSEQ era of this machine's volumes when they are replaced or
// lost. A full restore and each raise of ids write it. docs/design/storage.md, "UIDs after a restore"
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
