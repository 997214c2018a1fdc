#include "base/rush.h"

#include <chrono>

#include <gtest/gtest.h>

namespace base {
namespace {

constexpr std::chrono::milliseconds kRushInterval{5};
constexpr std::chrono::milliseconds kRushLasts{100};
constexpr SteadyTime kRushBegin{std::chrono::hours(1)};

TEST(Rush, ABurstAndThenOneInEachIntervalAreCalm) {
  Rush rush(kRushInterval, 4);
  for (int i = 0; i < 4; ++i) EXPECT_FALSE(rush.Comes(kRushBegin, kRushLasts));
  for (int i = 1; i < 100; ++i) EXPECT_FALSE(rush.Comes(kRushBegin + i * kRushInterval, kRushLasts));
}

TEST(Rush, TheFirstOfTheNextBunchBelongsToItButNotOneAfterAPause) {
  Rush rush(kRushInterval, 4);
  for (int i = 0; i < 4; ++i) rush.Comes(kRushBegin, kRushLasts);
  EXPECT_TRUE(rush.Comes(kRushBegin, kRushLasts));
  EXPECT_TRUE(rush.Comes(kRushBegin + kRushLasts / 2, kRushLasts));
  EXPECT_FALSE(rush.Comes(kRushBegin + kRushLasts, kRushLasts));
}

}  // namespace
}  // namespace base
