// Sketch: how a mail reads, in 64 bytes. Mails of one campaign have like sketches, though names, numbers and links in
// them differ.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>

namespace filter::learn {

// The words of the text fall into so many buckets; of each the least hash is kept, a byte of it. 0: it has none.
inline constexpr std::size_t kSketchBuckets = 64;
using Sketch = std::array<std::uint8_t, kSketchBuckets>;

// `words`: their hashes, each once. All zeros of a text of a few words: it would be like too many others.
Sketch SketchOf(std::span<const std::uint32_t> words);

// About the share of their words that both have, 0 to 1. 0 where there are too few to tell.
double Likeness(const Sketch& a, const Sketch& b);

// Two bits of each bucket of a sketch: enough to see in a nanosecond that nearly all others are not like it.
class Outline {
 public:
  explicit Outline(const Sketch& sketch);
  // False: the likeness of the sketches is one half at most.
  bool MayBeLike(const Outline& other) const {
    return std::popcount((low_ ^ other.low_) | (high_ ^ other.high_)) < int{kSketchBuckets / 2};
  }

 private:
  std::uint64_t low_ = 0;
  std::uint64_t high_ = 0;
};

}  // namespace filter::learn
