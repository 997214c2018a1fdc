// posthorn mffs dump: what lies at one place of a volume, or the life of one mail. docs/reference/storage.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace app {

// Lines of 16 bytes: offset, hexadecimal, and what is printable of them; at last how many of `bytes_total` are missing.
std::string HexLines(std::string_view bytes, std::uint64_t bytes_total, std::string_view indent);

}  // namespace app
