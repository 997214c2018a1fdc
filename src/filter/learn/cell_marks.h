// CellMarks: which cells of a table have changed since they were last saved, so that only those are written.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace filter::learn {

// What a Write() writes.
enum class Written : std::uint8_t { kAll, kChanges };

class CellMarks {
 public:
  explicit CellMarks(std::size_t cells) : words_((cells + kBits - 1) / kBits) {}

  void Mark(std::size_t cell) { words_[cell / kBits] |= std::uint64_t{1} << (cell % kBits); }
  bool Has(std::size_t cell) const { return (words_[cell / kBits] >> (cell % kBits) & 1) != 0; }
  // Calls take(cell) for each marked one, ascending.
  template <class Take>
  void ForEach(Take take) const {
    for (std::size_t i = 0; i < words_.size(); ++i) {
      for (std::uint64_t left = words_[i]; left != 0; left &= left - 1) {
        take(i * kBits + static_cast<std::size_t>(std::countr_zero(left)));
      }
    }
  }
  void Clear() { std::ranges::fill(words_, 0); }
  // The cells to write: these, or null for all.
  const CellMarks* For(Written which) const { return which == Written::kChanges ? this : nullptr; }

 private:
  static constexpr std::size_t kBits = 64;
  std::vector<std::uint64_t> words_;
};

}  // namespace filter::learn
