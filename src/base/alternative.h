// AlternativeAt: the alternative of a variant that a number names, for what is read from bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <variant>

namespace base {

// With its default value. Nothing: the variant has no such alternative.
template <class Variant, std::size_t kFrom = 0>
std::optional<Variant> AlternativeAt(std::uint64_t index) {
  if constexpr (kFrom == std::variant_size_v<Variant>) {
    return std::nullopt;
  } else {
    return index == kFrom ? Variant(std::in_place_index<kFrom>) : AlternativeAt<Variant, kFrom + 1>(index);
  }
}

}  // namespace base
