// ReplaceFile: a small file gets new bytes, all or none.
#pragma once

#include <string>
#include <string_view>

#include <sys/types.h>

#include "base/result.h"

namespace base {

struct ReplaceOptions {
  ::mode_t mode = 0600;
  bool is_durable = true;  // False: after a power cut the file may be empty.
};

// Blocks. Writes PATH.new and renames it, so one at a time may replace a file. Errors: those of errno, with the path.
Result<> ReplaceFile(const std::string& path, std::string_view bytes, ReplaceOptions options = {});

}  // namespace base
