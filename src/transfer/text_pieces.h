// Words, lines and digests, as the text formats of mail systems have them. Pure functions of hostile bytes.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace transfer {

// What stands between spaces, tabs and line ends.
std::vector<std::string_view> WordsOf(std::string_view text);

// Takes a line with its end off the front.
std::string_view TakeLine(std::string_view& rest);

// A digest in lower-case hexadecimal.
std::string HexOf(const std::array<std::uint8_t, 16>& digest);

}  // namespace transfer
