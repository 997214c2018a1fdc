// For tests: a record with a field of every kind.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/record.h"

namespace base {

struct RecordOfAllKinds {
  static constexpr std::uint8_t kRecordVersion = 2;

  enum class Colour : std::uint8_t { kRed, kGreen, kBlue };
  struct Part {
    std::string name;
    std::optional<std::uint16_t> size;
    friend auto Fields(Of<Part> auto& v) { return std::tie(v.name, v.size); }
    friend bool operator==(const Part&, const Part&) = default;
  };

  bool flag = false;
  std::uint64_t number = 0;
  Colour colour = Colour::kRed;
  Id<struct RecordOfAllKindsTag, std::uint32_t> id;
  WallTime time;
  std::string text;
  std::array<std::uint8_t, 4> digest{};
  std::vector<Part> parts;
  std::pair<std::uint32_t, std::string> pair;

  friend constexpr Colour LastOf(Colour /*any*/) { return Colour::kBlue; }
  friend auto Fields(Of<RecordOfAllKinds> auto& v) {
    return std::tie(v.flag, v.number, v.colour, v.id, v.time, v.text, v.digest, v.parts, v.pair);
  }
  friend bool operator==(const RecordOfAllKinds&, const RecordOfAllKinds&) = default;
};

}  // namespace base
