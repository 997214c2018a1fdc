#include "base/disk_priority.h"

#include <sys/syscall.h>
#include <unistd.h>

namespace base {

void LowerDiskPriority(DiskPriority priority) {
  // The values are those of ioprio_set(2). Some releases of <linux/ioprio.h> name a parameter `class`, and so do not
  // compile as C++.
  constexpr int kWhoThread = 1;
  constexpr int kClassShift = 13;
  constexpr int kBestEffortLowest = (2 << kClassShift) | 7;
  constexpr int kIdleClass = 3 << kClassShift;
  ::syscall(SYS_ioprio_set, kWhoThread, 0, priority == DiskPriority::kIdle ? kIdleClass : kBestEffortLowest);
}

}  // namespace base
