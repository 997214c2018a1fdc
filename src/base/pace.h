// Pace: lets things go at once while they are few, and one in each interval when they are many.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/clock.h"

namespace base {

// For work that is handed to another thread. To wake a thread costs as much as several small jobs do, so under load
// they should gather; but the first few after a quiet time should not wait for company that will not come.
//
// Thread: one at a time. Pure.
class Pace {
 public:
  // `burst` may go without a pause, and one more for each `interval` that has passed.
  Pace(std::chrono::microseconds interval, std::uint32_t burst)
      : interval_(interval), credit_(interval * (burst - 1)) {}

  // When the next one may go.
  SteadyTime earliest() const { return paid_until_ - credit_; }
  void Went(SteadyTime now) { paid_until_ = std::min(std::max(paid_until_, now), now + credit_) + interval_; }

 private:
  std::chrono::microseconds interval_;
  std::chrono::microseconds credit_;
  SteadyTime paid_until_{};
};

}  // namespace base
