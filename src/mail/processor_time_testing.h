// For tests that limit the work of a function: time that others take of the machine does not count.
#pragma once

#include <chrono>

#include <time.h>

namespace mail {

// How many times slower the code may run in this build. A test of linear time divides its input by this, or multiplies
// its time limit.
inline constexpr unsigned kSanitizerSlowdown = __has_feature(address_sanitizer) ? 16 : 1;

// What this thread has used so far.
inline std::chrono::nanoseconds ProcessorTime() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

}  // namespace mail
