// Readers of the fields that many log entries have.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/bytes.h"

namespace store {

inline bool ReadU32(base::Decoder& in, std::uint32_t& value) {
  const std::uint64_t wide = in.Varint();
  value = static_cast<std::uint32_t>(wide);
  return in.ok() && wide <= UINT32_MAX;
}

inline bool ReadBool(base::Decoder& in, bool& value) {
  const std::uint8_t byte = in.U8();
  value = byte == 1;
  return in.ok() && byte <= 1;
}

inline bool ReadText(base::Decoder& in, std::string_view& value) {
  value = in.Text();
  return in.ok();
}

}  // namespace store
