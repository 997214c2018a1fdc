// How long the calling thread has run.
#pragma once

#include <chrono>
#include <ctime>

namespace async {

// A system call. A signal's handler may make it.
inline std::chrono::nanoseconds ProcessorTime() {
  timespec now{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

}  // namespace async
