// TaskLock: one task of a shard at a time, for work that waits in between.
#pragma once

#include <memory>

#include "async/asio.h"
#include "async/notifier.h"

namespace async {

// Thread: one shard. Outlives who holds it or waits for it. Those who wait get it in no certain order.
class TaskLock {
 public:
  struct Release {
    void operator()(TaskLock* lock) const {
      lock->is_held_ = false;
      lock->released_.NotifyAll();
    }
  };
  // Until it is destroyed, also by a cancellation.
  using Held = std::unique_ptr<TaskLock, Release>;

  explicit TaskLock(Executor executor) : released_(executor) {}

  Task<Held> Take() {
    while (is_held_) co_await released_.Wait();
    is_held_ = true;
    co_return Held(this);
  }
  bool is_held() const { return is_held_; }

 private:
  Notifier released_;
  bool is_held_ = false;
};

}  // namespace async
