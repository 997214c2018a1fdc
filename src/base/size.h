// Sizes as people write them, in the configuration, in commands, in account files and in directories.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/result.h"

namespace base {

// Reads "4096", "512 MiB", "1.5G" or "1,5 GB" as bytes, rounded down. "GB" and "G" mean GiB, as in Dovecot's quotas and
// in mail clients. A fraction needs a unit and has at most two digits, because "1,024" may mean a thousand.
// Errors: kInvalid.
Result<std::uint64_t> ParseSize(std::string_view text);

}  // namespace base
