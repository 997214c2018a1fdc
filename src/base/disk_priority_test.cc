#include "base/disk_priority.h"

#include <thread>

#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace base {
namespace {

// Returns what ioprio_get(2) says of the calling thread: its class times 8192, plus its level.
long DiskPriorityOfThisThread() {
  return ::syscall(SYS_ioprio_get, 1, 0);
}

TEST(DiskPriority, ChangesOnlyTheCallingThread) {
  const long before = DiskPriorityOfThisThread();
  std::thread([] {
    LowerDiskPriority(DiskPriority::kLow);
    EXPECT_EQ(DiskPriorityOfThisThread(), 16391);
    LowerDiskPriority(DiskPriority::kIdle);
    EXPECT_EQ(DiskPriorityOfThisThread(), 24576);
  }).join();
  EXPECT_EQ(DiskPriorityOfThisThread(), before);
}

}  // namespace
}  // namespace base
