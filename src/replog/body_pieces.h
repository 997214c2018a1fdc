// BodyPieces: the memory that a small mail, or a part of a large one, was read into: a few buffers, one after the
// other.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "mffs/write/buffer_pool.h"

namespace replog {

// Thread: the log's shard. Movable; what was moved from is empty. The bytes stay where they are when it is moved.
class BodyPieces {
 public:
  // Buffers of 8, 64 and 256 KiB: a mail of a part's size of which nobody said how long it would be.
  static constexpr std::size_t kCountMax = 3;
  // What is kept of a mail whose parts have left memory: its header, unless that is longer.
  static constexpr std::uint32_t kHeadBytes = mffs::BufferPool::kMediumBytes;

  using Views = std::array<std::string_view, kCountMax>;

  void Add(mffs::Buffer buffer);
  // The buffer that was added last; one without memory when there is none.
  mffs::Buffer& last();

  std::uint32_t size_bytes() const;
  std::uint32_t capacity_bytes() const;
  Views views() const;  // In order, the empty ones last.
  std::uint32_t Checksum() const;
  std::string CopyHead() const;

  // Gives away the first buffers, as many as hold kHeadBytes.
  BodyPieces TakeHead();
  // Gives away all bytes in one buffer: the only one as it is, of several a copy. Without memory when the pool has none
  // to spare.
  mffs::Buffer TakeJoined(mffs::BufferPool* pool);

 private:
  std::array<mffs::Buffer, kCountMax> buffers_;  // Those without memory last.
};

}  // namespace replog
