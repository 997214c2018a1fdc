#include "base/read_write_lock.h"

#include <atomic>
#include <cstdint>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(ReadWriteLock, ReadersHoldItTogether) {
  ReadWriteLock lock;
  const auto first = lock.ToRead();
  bool has_read = false;
  std::jthread([&] {
    const auto second = lock.ToRead();
    has_read = true;
  }).join();
  EXPECT_TRUE(has_read);
}

TEST(ReadWriteLock, ReadersThatNeverPauseSeeWholeChangesAndHoldNoneUp) {
  ReadWriteLock lock;
  std::uint64_t left = 0;
  std::uint64_t right = 0;
  std::atomic<int> torn = 0;
  std::vector<std::jthread> readers;
  for (int i = 0; i < 4; ++i) {
    readers.emplace_back([&](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
        const auto hold = lock.ToRead();
        if (left != right) torn += 1;
      }
    });
  }
  for (int i = 0; i < 200; ++i) {
    const auto hold = lock.ToChange();
    left += 1;
    std::this_thread::yield();
    right += 1;
  }
  readers.clear();
  EXPECT_EQ(torn, 0);
}

}  // namespace
}  // namespace base
