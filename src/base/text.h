// The small steps of parsing text. Pure functions that do not allocate.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace base {

// All of `text` as a decimal number, in the syntax of std::from_chars: no white space, no '+', and a '-' only for a
// signed type. A floating-point type also takes "inf" and "nan". Nothing: it is no number, or out of the type's range.
template <class Number>
std::optional<Number> ParseNumber(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

}  // namespace base
