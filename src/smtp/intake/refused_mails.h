// RefusedMails: which mails were put off after their last byte, so that they are known when they come again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace smtp {

// A mail is named by a hash. A later one that falls into its cell takes its place, so after 100,000 more refusals one
// in ten is forgotten. One in 32,768 others is taken for it.
//
// Thread: the owner's. Memory: 2 MiB from the first refusal on.
class RefusedMails {
 public:
  void Add(std::uint64_t name) {
    cells_.resize(kCells);
    cells_[name % kCells] = TagOf(name);
  }
  bool Contains(std::uint64_t name) const { return !cells_.empty() && cells_[name % kCells] == TagOf(name); }

 private:
  static constexpr std::size_t kCells = 1u << 20;

  // Never 0, which is an empty cell.
  static std::uint16_t TagOf(std::uint64_t name) { return static_cast<std::uint16_t>(name >> 48 | 1); }

  std::vector<std::uint16_t> cells_;
};

}  // namespace smtp
