// Rush: tells whether more things keep coming than a Pace would let go.
#pragma once

#include <chrono>
#include <cstdint>

#include "base/clock.h"
#include "base/pace.h"

namespace base {

// A rush outlasts the last one that came too soon. Else the first of each bunch would count as calm, however many come.
//
// Thread: one at a time. Pure.
class Rush {
 public:
  // Calm are `burst` without a pause, and one more for each `interval` that has passed.
  Rush(std::chrono::microseconds interval, std::uint32_t burst) : pace_(interval, burst) {}

  // One more comes. True: it is too soon, or one was within `lasts` before it.
  bool Comes(SteadyTime now, std::chrono::microseconds lasts) {
    if (now < pace_.earliest()) until_ = now + lasts;
    pace_.Went(now);
    return now < until_;
  }

 private:
  Pace pace_;
  SteadyTime until_{};
};

}  // namespace base
