// SmallBody: where a mail lies that is read whole, and with others.
#pragma once

#include <cstdint>
#include <optional>

#include "replog/types.h"

namespace replog {

struct SmallBody {
  static constexpr std::uint64_t kBytesMax = 64u << 10;  // Of larger ones a part is read at a time.

  // Nothing: it is large, or there is none.
  static std::optional<SmallBody> Of(const BodyRef& body) {
    if (body.extents.size() != 1 || IsInParts(body.id) || body.size_bytes > kBytesMax) return std::nullopt;
    return SmallBody{.id = body.id, .place = body.extents.front(), .size_bytes = body.extent_bytes.front()};
  }

  BodyId id;
  mffs::Location place;
  std::uint32_t size_bytes = 0;
};

}  // namespace replog
