#include "base/pace.h"

#include <chrono>

#include <gtest/gtest.h>

namespace base {
namespace {

constexpr std::chrono::milliseconds kPaceInterval{5};
constexpr SteadyTime kPaceBegin{std::chrono::hours(1)};

int CountThatGoAtOnce(Pace* pace, SteadyTime now) {
  int count = 0;
  for (; pace->earliest() <= now; ++count) pace->Went(now);
  return count;
}

TEST(Pace, LetsABurstGoAndThenOneInEachInterval) {
  Pace pace(kPaceInterval, 4);
  EXPECT_EQ(CountThatGoAtOnce(&pace, kPaceBegin), 4);
  EXPECT_EQ(pace.earliest(), kPaceBegin + kPaceInterval);
  EXPECT_EQ(CountThatGoAtOnce(&pace, kPaceBegin + kPaceInterval), 1);
  EXPECT_EQ(CountThatGoAtOnce(&pace, kPaceBegin + 3 * kPaceInterval), 2);
}

TEST(Pace, SavesNoMoreThanABurst) {
  Pace pace(kPaceInterval, 4);
  EXPECT_EQ(CountThatGoAtOnce(&pace, kPaceBegin), 4);
  EXPECT_EQ(CountThatGoAtOnce(&pace, kPaceBegin + std::chrono::hours(1)), 4);
}

TEST(Pace, ThoseThatGoTooEarlyMakeNobodyWaitLongerThanAnInterval) {
  Pace pace(kPaceInterval, 4);
  for (int i = 0; i < 1000; ++i) pace.Went(kPaceBegin);
  EXPECT_EQ(pace.earliest(), kPaceBegin + kPaceInterval);
}

}  // namespace
}  // namespace base
