// IdlePages: tells when the memory of idle buffers can go back to the kernel.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace mffs {

// The kernel takes back whole pages only. On arm64 a page may have 16 or 64 KiB and hold several buffers, and giving it
// back zeroes all of them. Both sizes are powers of two, and offsets count from a page boundary.
class IdlePages {
 public:
  struct Range {
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;
  };

  IdlePages(std::uint64_t buffer_bytes, std::uint64_t page_bytes)
      : unit_bytes_(std::max(buffer_bytes, page_bytes)), buffers_per_unit_(unit_bytes_ / buffer_bytes) {}

  // The buffer at `offset` needs no memory until MarkBusy(). Returns the pages that have only such buffers now.
  std::optional<Range> MarkIdle(std::uint64_t offset) {
    const std::uint64_t unit = offset / unit_bytes_;
    if (unit >= idle_buffers_.size()) idle_buffers_.resize(unit + 1);
    if (++idle_buffers_[unit] < buffers_per_unit_) return std::nullopt;
    return Range{.offset = unit * unit_bytes_, .bytes = unit_bytes_};
  }
  void MarkBusy(std::uint64_t offset) { --idle_buffers_[offset / unit_bytes_]; }

 private:
  std::uint64_t unit_bytes_;  // A buffer or a page, whichever is larger.
  std::uint64_t buffers_per_unit_;
  std::vector<std::uint8_t> idle_buffers_;  // Of each unit.
};

}  // namespace mffs
