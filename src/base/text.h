// The small steps of parsing text. Pure functions that do not allocate.
#pragma once

#include <algorithm>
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

// Removes the text up to the first `separator`, and the separator, and returns that text: all of it if there is none.
inline std::string_view TakeUntil(std::string_view* text, char separator) {
  const std::string_view part = text->substr(0, text->find(separator));
  text->remove_prefix(std::min(part.size() + 1, text->size()));
  return part;
}

// Removes `prefix` if the text begins with it, and says whether it did.
inline bool TakePrefix(std::string_view* text, std::string_view prefix) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

}  // namespace base
