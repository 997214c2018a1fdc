#include "mffs/write/disk_load.h"

#include <gtest/gtest.h>

#include "base/slow_thresholds.h"

namespace mffs {
namespace {

using namespace std::chrono_literals;

class DiskLoadTest : public testing::Test {
 protected:
  // Commits of one write each, which follow each other after `pause`.
  void Commit(int count, std::chrono::milliseconds took, std::chrono::milliseconds pause = {},
              std::uint64_t bytes = 100'000) {
    for (int i = 0; i < count; ++i) {
      clock_.Advance(pause);
      const base::SteadyTime begun = clock_.SteadyNow();
      clock_.Advance(took);
      load_.Written(bytes, begun);
      load_.CountCommit();
    }
  }

  base::SimClock clock_;
  DiskLoad load_{&clock_};
};

TEST_F(DiskLoadTest, IsSaturatedOnlyIfTheDiskIsNearlyAlwaysWritingAndCommitsAreSlow) {
  struct Case {
    const char* what;
    std::chrono::milliseconds took;
    std::chrono::milliseconds pause;
    bool is_saturated;
  };
  for (const Case& test : {Case{"a fast disk that is always writing", 19ms, 0ms, false},
                           Case{"a slow disk that is always writing", 21ms, 0ms, true},
                           Case{"a slow disk that is idle for a quarter of the time", 75ms, 25ms, false},
                           Case{"a slow disk with short pauses", 85ms, 15ms, true},
                           Case{"writes that are longer than a window", 2000ms, 0ms, true}}) {
    Commit(100, test.took, test.pause);
    EXPECT_EQ(load_.IsSaturated(), test.is_saturated) << test.what;
  }
}

TEST_F(DiskLoadTest, StaysSaturatedWhereverAWindowWouldCutAWrite) {
  Commit(2, 300ms);
  for (int i = 0; i < 20; ++i) {
    Commit(1, 300ms);
    ASSERT_TRUE(load_.IsSaturated()) << i;
  }
}

TEST_F(DiskLoadTest, AnIdleTimeDoesNotHideTheSlowWriteAfterIt) {
  Commit(1, 1ms);
  Commit(1, 1s, 1h);
  EXPECT_TRUE(load_.IsBehind());
}

TEST_F(DiskLoadTest, IsBehindForAWhileAfterItWasSaturated) {
  EXPECT_FALSE(load_.IsBehind());
  Commit(1, 1s);
  clock_.Advance(base::slow::kBehindFor - 1ms);
  EXPECT_FALSE(load_.IsSaturated());
  EXPECT_TRUE(load_.IsBehind());
  clock_.Advance(1ms);
  EXPECT_FALSE(load_.IsBehind());
}

TEST_F(DiskLoadTest, StaysSaturatedDuringAVeryLongWrite) {
  Commit(1, 100ms, 0ms, 100'000);
  Commit(1, 900ms, 0ms, 900'000);
  load_.SetBacklog(1'000'000);
  clock_.Advance(5s);
  EXPECT_TRUE(load_.IsSaturated());
  load_.SetBacklog(0);
  EXPECT_FALSE(load_.IsSaturated());
}

TEST_F(DiskLoadTest, TheThroughputLeavesOutIdleTime) {
  EXPECT_EQ(load_.bytes_per_second(), 0u);
  Commit(20, 10ms, 90ms);
  EXPECT_NEAR(static_cast<double>(load_.bytes_per_second()), 10'000'000, 1);
  Commit(2, 50ms, 1min);
  EXPECT_NEAR(static_cast<double>(load_.bytes_per_second()), 2'000'000, 1);
}

TEST_F(DiskLoadTest, WritesThatOverlapCountTheirTimeOnce) {
  const base::SteadyTime begun = clock_.SteadyNow();
  clock_.Advance(30ms);
  EXPECT_EQ(load_.Written(4096, begun), 30ms);
  clock_.Advance(10ms);
  EXPECT_EQ(load_.Written(4096, begun), 10ms);
  EXPECT_EQ(load_.writing_time(), 40ms);
}

}  // namespace
}  // namespace mffs
