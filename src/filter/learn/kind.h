// Kind: what a feature of a mail speaks of. The names of an opinion's reasons.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <string_view>

namespace filter::learn {

enum class Kind : std::uint8_t { kSender, kSubject, kHeader, kWords, kLinks, kStructure, kFacts };
inline constexpr std::size_t kKinds = 7;

inline std::string_view ToString(Kind kind) {
  constexpr std::array<std::string_view, kKinds> kNames = {"sender", "subject",   "header", "words",
                                                           "links",  "structure", "facts"};
  return kNames[static_cast<std::size_t>(kind)];
}

// A sum for each kind.
using Sums = std::array<double, kKinds>;

inline double Total(const Sums& sums) {
  return std::accumulate(sums.begin(), sums.end(), 0.0);
}

}  // namespace filter::learn
