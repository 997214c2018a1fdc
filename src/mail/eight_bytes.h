// Looks at eight bytes of a text at a time. The compiler does not do that by itself for loops that may end early.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.h"

namespace mail {

inline constexpr std::uint64_t kEachByte = 0x0101010101010101u;

// `limit` is 128 at most.
constexpr bool HasByteBelow(std::uint64_t eight, std::uint8_t limit) {
  return ((eight - limit * kEachByte) & ~eight & 0x80 * kEachByte) != 0;
}

// Where the first byte from `at` on stands that is above ASCII; else the text's size.
inline std::size_t FindHighByte(std::string_view text, std::size_t at = 0) {
  for (; at + 8 <= text.size(); at += 8) {
    const std::uint64_t high = base::LoadLe<std::uint64_t>(text.data() + at) & 0x80 * kEachByte;
    if (high != 0) return at + static_cast<std::size_t>(std::countr_zero(high)) / 8;
  }
  while (at < text.size() && static_cast<unsigned char>(text[at]) < 0x80) ++at;
  return at;
}

// The same of a byte below the space.
inline std::size_t FindControl(std::string_view text, std::size_t at = 0) {
  while (at + 8 <= text.size() && !HasByteBelow(base::LoadLe<std::uint64_t>(text.data() + at), ' ')) at += 8;
  while (at < text.size() && static_cast<unsigned char>(text[at]) >= ' ') ++at;
  return at;
}

}  // namespace mail
