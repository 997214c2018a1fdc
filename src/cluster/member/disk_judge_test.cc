#include "cluster/member/disk_judge.h"

#include <gtest/gtest.h>

namespace cluster::member {
namespace {

using std::chrono::seconds;

class DiskJudgeTest : public testing::Test {
 protected:
  DiskPace After(seconds time, bool holds_up, std::uint64_t own, const std::vector<std::uint64_t>& others) {
    for (const base::SteadyTime end = now_ + time; now_ < end; now_ += seconds(1)) {
      judge_.Look(now_, {.disk_bytes_per_second = own, .disk_holds_up = holds_up}, others);
    }
    return judge_.pace();
  }

  base::SteadyTime now_;
  DiskJudge judge_{seconds(600)};
};

TEST_F(DiskJudgeTest, NoDiskIsSlowThatKeepsUpOrDoesAsMuchAsMostOrHasNoTwoBesideIt) {
  EXPECT_EQ(After(seconds(900), false, 10, {100, 100}), DiskPace::kWell);
  EXPECT_EQ(After(seconds(900), true, 30, {100, 100}), DiskPace::kWell);
  EXPECT_EQ(After(seconds(900), true, 10, {100, 10, 10}), DiskPace::kWell);
  EXPECT_EQ(After(seconds(900), true, 10, {100, 0}), DiskPace::kWell);
}

TEST_F(DiskJudgeTest, SomeBadSecondsCountForNothing) {
  for (int round = 0; round < 300; ++round) {
    After(seconds(4), true, 10, {100, 100});
    ASSERT_EQ(After(seconds(1), false, 10, {100, 100}), DiskPace::kWell);
  }
}

TEST_F(DiskJudgeTest, ASlowDiskLosesItsLeadsSoonItsCopiesLateAndGetsThemBackLater) {
  EXPECT_EQ(After(seconds(7), true, 10, {100, 10, 100}), DiskPace::kSlow);
  EXPECT_EQ(After(seconds(50), false, 10, {100, 100}), DiskPace::kSlow);
  EXPECT_EQ(After(seconds(20), false, 10, {100, 100}), DiskPace::kWell);
  EXPECT_EQ(After(seconds(590), true, 10, {100, 100}), DiskPace::kSlow);
  EXPECT_EQ(After(seconds(20), true, 10, {100, 100}), DiskPace::kTooSlow);
  EXPECT_EQ(After(seconds(3500), false, 10, {100, 100}), DiskPace::kTooSlow);
  EXPECT_EQ(After(seconds(200), false, 10, {100, 100}), DiskPace::kWell);
}

}  // namespace
}  // namespace cluster::member
