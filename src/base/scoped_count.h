// ScopedCount: counts one more for as long as it lives, also when its task is cancelled.
#pragma once

namespace base {

// `Count` is a number, or an atomic one.
template <class Count>
class ScopedCount {
 public:
  explicit ScopedCount(Count* count) : count_(count) { *count_ += 1; }
  ~ScopedCount() { *count_ -= 1; }
  ScopedCount(const ScopedCount&) = delete;
  ScopedCount& operator=(const ScopedCount&) = delete;

 private:
  Count* count_;
};

}  // namespace base
