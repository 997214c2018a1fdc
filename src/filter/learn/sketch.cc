#include "filter/learn/sketch.h"

#include <algorithm>
#include <limits>

namespace filter::learn {
namespace {

constexpr std::size_t kWordsMin = 16;
constexpr unsigned kSameMin = 10;  // Buckets that agree.

}  // namespace

Sketch SketchOf(std::span<const std::uint32_t> words) {
  constexpr int kShift = 32 - 6;  // 64 buckets.
  constexpr std::uint32_t kNone = std::numeric_limits<std::uint32_t>::max();
  std::array<std::uint32_t, kSketchBuckets> least;
  least.fill(kNone);
  for (const std::uint32_t word : words) least[word >> kShift] = std::min(least[word >> kShift], word);
  Sketch sketch = {};
  if (words.size() < kWordsMin) return sketch;
  // The lower bits: the upper ones are small in every least hash.
  for (std::size_t i = 0; i < kSketchBuckets; ++i) {
    if (least[i] != kNone) sketch[i] = static_cast<std::uint8_t>(1 + least[i] % 255);
  }
  return sketch;
}

double Likeness(const Sketch& a, const Sketch& b) {
  std::uint8_t same = 0;
  std::uint8_t either = 0;
  for (std::size_t i = 0; i < kSketchBuckets; ++i) {
    same = static_cast<std::uint8_t>(same + (a[i] == b[i] && a[i] != 0 ? 1 : 0));
    either = static_cast<std::uint8_t>(either + ((a[i] | b[i]) != 0 ? 1 : 0));
  }
  return same < kSameMin ? 0 : static_cast<double>(same) / either;
}

Outline::Outline(const Sketch& sketch) {
  for (const std::uint8_t byte : sketch) {
    low_ = low_ << 1 | (byte & 1);
    high_ = high_ << 1 | (byte >> 1 & 1);
  }
}

}  // namespace filter::learn
