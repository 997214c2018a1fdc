#include "base/size.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>

#include <fmt/format.h>

namespace base {
namespace {

// Removes the digits at the front of `text`.
std::string_view TakeDigits(std::string_view* text) {
  const std::string_view digits = text->substr(0, text->find_first_not_of("0123456789"));
  text->remove_prefix(digits.size());
  return digits;
}

std::optional<int> ShiftOfUnit(std::string_view text) {
  std::string unit(text.substr(std::min(text.find_first_not_of(' '), text.size())));
  std::ranges::transform(unit, unit.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; });
  if (unit.empty() || unit == "b") return 0;
  const std::size_t power = std::string_view("kmgt").find(unit.front());
  const std::string_view rest = std::string_view(unit).substr(1);
  if (power == std::string_view::npos || !(rest.empty() || rest == "b" || rest == "ib")) return std::nullopt;
  return static_cast<int>(10 * (power + 1));
}

std::optional<std::uint64_t> BytesOfSize(std::string_view text) {
  const std::string_view whole = TakeDigits(&text);
  const bool has_point = text.starts_with('.') || text.starts_with(',');
  if (has_point) text.remove_prefix(1);
  const std::string_view fraction = TakeDigits(&text);
  const std::optional<int> shift = ShiftOfUnit(text);
  if (!shift || (whole.empty() && fraction.empty()) || fraction.size() > 2 || (has_point && *shift == 0)) {
    return std::nullopt;
  }
  std::uint64_t number = 0;
  const std::errc error = std::from_chars(whole.data(), whole.data() + whole.size(), number).ec;
  if (error == std::errc::result_out_of_range || number > UINT64_MAX >> *shift) return std::nullopt;
  std::uint64_t hundredths = 0;
  for (std::size_t i = 0; i < 2; ++i) hundredths = 10 * hundredths + (i < fraction.size() ? fraction[i] - '0' : 0);
  return (number << *shift) + (hundredths << *shift) / 100;
}

}  // namespace

Result<std::uint64_t> ParseSize(std::string_view text) {
  if (const std::optional<std::uint64_t> bytes = BytesOfSize(text)) return *bytes;
  return Error(
      Errc::kInvalid,
      fmt::format("\"{}\" is not a size; write a number with at most two decimals, and KiB, MiB, GiB or TiB", text));
}

}  // namespace base
