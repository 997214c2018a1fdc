// ScopedCount: counts one more for as long as it lives, also when its task is cancelled.
#pragma once

#include <cstdint>

namespace admin {

class ScopedCount {
 public:
  explicit ScopedCount(std::uint32_t* count) : count_(count) { *count_ += 1; }
  ~ScopedCount() { *count_ -= 1; }
  ScopedCount(const ScopedCount&) = delete;
  ScopedCount& operator=(const ScopedCount&) = delete;

 private:
  std::uint32_t* count_;
};

}  // namespace admin
