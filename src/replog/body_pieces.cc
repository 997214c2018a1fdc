#include "replog/body_pieces.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"
#include "base/crc32c.h"

namespace replog {

void BodyPieces::Add(mffs::Buffer buffer) {
  const auto free = std::ranges::find(buffers_, 0u, &mffs::Buffer::capacity);
  CHECK(free != buffers_.end());
  *free = std::move(buffer);
}

mffs::Buffer& BodyPieces::last() {
  std::size_t at = buffers_.size() - 1;
  while (at > 0 && buffers_[at].capacity() == 0) --at;
  return buffers_[at];
}

std::uint32_t BodyPieces::capacity_bytes() const {
  std::uint32_t bytes = 0;
  for (const mffs::Buffer& buffer : buffers_) bytes += buffer.capacity();
  return bytes;
}

std::uint32_t BodyPieces::size_bytes() const {
  std::uint32_t bytes = 0;
  for (const mffs::Buffer& buffer : buffers_) bytes += buffer.size();
  return bytes;
}

BodyPieces::Views BodyPieces::views() const {
  Views views;
  std::ranges::transform(buffers_, views.begin(), &mffs::Buffer::view);
  return views;
}

std::uint32_t BodyPieces::Checksum() const {
  std::uint32_t checksum = 0;
  for (const std::string_view piece : views()) checksum = base::Crc32c(base::AsBytes(piece), checksum);
  return checksum;
}

std::string BodyPieces::CopyHead() const {
  std::string head;
  for (const std::string_view piece : views()) head.append(piece.substr(0, kHeadBytes - head.size()));
  return head;
}

BodyPieces BodyPieces::TakeHead() {
  BodyPieces head;
  std::size_t taken = 0;
  while (taken < buffers_.size() && head.size_bytes() < kHeadBytes) {
    head.buffers_[taken] = std::move(buffers_[taken]);
    ++taken;
  }
  std::shift_left(buffers_.begin(), buffers_.end(), static_cast<std::ptrdiff_t>(taken));
  return head;
}

mffs::Buffer BodyPieces::TakeJoined(mffs::BufferPool* pool) {
  BodyPieces pieces = std::exchange(*this, BodyPieces());
  if (pieces.buffers_[1].capacity() == 0) return std::move(pieces.buffers_[0]);
  mffs::Buffer joined = pool->TryAcquire(pieces.size_bytes());
  if (joined.capacity() == 0) return joined;
  char* to = joined.data();
  for (const std::string_view piece : pieces.views()) to = std::ranges::copy(piece, to).out;
  joined.set_size(pieces.size_bytes());
  return joined;
}

}  // namespace replog
