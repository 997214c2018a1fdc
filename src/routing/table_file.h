// Reading a table's file whole. Blocks.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace routing {

// Returns the text as one sees it (mail/text/typed_text.h). A pipe is refused, because it could hold up the start.
// Errors: those of base::ReadFile, without the path, which the caller knows.
base::Result<std::string> ReadTableFile(const std::string& path, std::uint64_t bytes_max);

}  // namespace routing
