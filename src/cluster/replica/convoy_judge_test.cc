#include "cluster/replica/convoy_judge.h"

#include <gtest/gtest.h>

namespace cluster::replica {
namespace {

using namespace std::chrono_literals;

class ConvoyJudgeTest : public testing::Test {
 protected:
  // The writes of a bunch end together.
  bool AfterASecondOf(int writes, std::chrono::milliseconds each, int bunches = 10) {
    for (int n = 0; n < writes; ++n) {
      const base::SteadyTime end = now_ + 1000ms / bunches * (1 + n * bunches / writes);
      judge_.Written(end - each, end);
    }
    now_ += 1s;
    return judge_.Look(now_);
  }
  bool Begins() { return AfterASecondOf(200, 300ms); }

  base::SteadyTime now_{1h};
  ConvoyJudge judge_;
};

TEST_F(ConvoyJudgeTest, WantsNoneWhereTheDiskKeepsUpOrLittleIsWritten) {
  EXPECT_FALSE(AfterASecondOf(0, 0ms));
  EXPECT_FALSE(AfterASecondOf(20'000, 2ms));
  EXPECT_FALSE(AfterASecondOf(1000, 99ms));
  EXPECT_FALSE(AfterASecondOf(99, 900ms));
  EXPECT_TRUE(AfterASecondOf(100, 100ms));
}

TEST_F(ConvoyJudgeTest, EndsThemWhenTheDiskIsIdleForAQuarterOfTheTimeOrTheLoadIsOver) {
  ASSERT_TRUE(Begins());
  EXPECT_TRUE(AfterASecondOf(50, 75ms));
  EXPECT_FALSE(AfterASecondOf(2000, 74ms));
  EXPECT_FALSE(AfterASecondOf(200, 90ms));
  ASSERT_TRUE(Begins());
  EXPECT_FALSE(AfterASecondOf(49, 300ms));
}

TEST_F(ConvoyJudgeTest, EndsThemWhenAQuickDiskIsAlwaysWriting) {
  ASSERT_TRUE(Begins());
  EXPECT_TRUE(AfterASecondOf(1000, 20ms, 1000));
  EXPECT_FALSE(AfterASecondOf(1000, 19ms, 1000));
}

TEST_F(ConvoyJudgeTest, TakesNoRestAfterShortLoads) {
  for (int n = 0; n < 3; ++n) {
    ASSERT_TRUE(Begins());
    ASSERT_FALSE(AfterASecondOf(0, 0ms));
  }
}

TEST_F(ConvoyJudgeTest, RestsWhenTheyHaveStarvedTheDiskAtOnceTwiceInARow) {
  for (const int good_seconds : {0, 1, 0, 0}) {
    ASSERT_TRUE(Begins());
    for (int n = 0; n < good_seconds; ++n) ASSERT_TRUE(AfterASecondOf(200, 80ms));
    ASSERT_FALSE(AfterASecondOf(200, 30ms));
  }
  for (auto rested = 1s; rested < ConvoyJudge::kRest; ++rested) ASSERT_FALSE(Begins());
  EXPECT_TRUE(Begins());
}

}  // namespace
}  // namespace cluster::replica
