// The priority of a thread's disk requests. Only some I/O schedulers heed it.
#pragma once

#include <cstdint>

namespace base {

enum class DiskPriority : std::uint8_t {
  kLow,   // The lowest level of the best-effort class: served last, but never starved.
  kIdle,  // Served only while nobody else uses the disk.
};

// Sets the priority of the calling thread, which the threads and processes that it starts inherit. A refusal by the
// kernel is ignored, because the work is worth doing at any priority.
void LowerDiskPriority(DiskPriority priority);

}  // namespace base
