// ByteQueue: bytes that are added at one end and taken from the other, in any pieces.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace base {

// Taking moves no bytes, and adding moves no more than were taken.
//
// Thread: one. Pure. It holds at most twice what has waited at a time.
class ByteQueue {
 public:
  bool empty() const { return size() == 0; }
  std::size_t size() const { return bytes_.size() - taken_; }
  // Valid until the next Add(), as is what Take() returns.
  std::string_view view() const { return std::string_view(bytes_).substr(taken_); }

  void Add(std::string_view bytes) {
    if (taken_ >= size()) bytes_.erase(0, std::exchange(taken_, 0));
    bytes_ += bytes;
  }
  std::string_view Take(std::size_t bytes_max) {
    const std::string_view piece = view().substr(0, bytes_max);
    taken_ += piece.size();
    return piece;
  }

 private:
  std::string bytes_;
  std::size_t taken_ = 0;  // Of those.
};

}  // namespace base
