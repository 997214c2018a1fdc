#include "base/checked_clock.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace base {
namespace {

using std::chrono::days;
using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;
using std::chrono::years;

// A node that has just started for the first time.
class CheckedClockTest : public ::testing::Test {
 protected:
  void Look() { checked_->RecentJump(); }
  WallTime::duration Since(WallTime then) const { return clock_.WallNow() - CorrectedTime(*checked_, then); }
  WallTime::duration Age(WallTime then) const { return AgeOf(*checked_, then); }
  // Returns the time at its end.
  WallTime RunFor(WallTime::duration time) {
    clock_.Advance(time);
    Look();
    return clock_.WallNow();
  }
  void Jump(WallTime::duration by) {
    clock_.JumpWall(by);
    Look();
  }
  void Restart(WallTime::duration later) { StartFrom(checked_->Save(), later); }
  void StartFrom(const std::string& saved, WallTime::duration later) {
    clock_ = SimClock(clock_.WallNow() + later);
    ASSERT_TRUE(checked_.emplace(&clock_).Restore(saved));
  }

  SimClock clock_;
  std::optional<CheckedClock> checked_{&clock_};
};

TEST_F(CheckedClockTest, AClockThatGoesRightIsBelieved) {
  const WallTime then = clock_.WallNow() - hours(200);
  clock_.Advance(hours(5));
  Look();
  EXPECT_EQ(Since(then), hours(205));
}

TEST_F(CheckedClockTest, AStepIsNotTimeThatPassed) {
  for (const auto by : {WallTime::duration(years(40)), WallTime::duration(-years(10)), WallTime::duration(hours(-3))}) {
    clock_.Advance(minutes(3));
    const WallTime before = clock_.WallNow();
    clock_.Advance(minutes(10));
    Look();
    clock_.JumpWall(by);
    EXPECT_GE(Since(before), minutes(0)) << "before the next look";
    Look();
    EXPECT_EQ(Since(before), minutes(10));
    const WallTime behind = clock_.WallNow();
    clock_.Advance(seconds(30));
    Look();
    EXPECT_EQ(Since(behind), seconds(30));
  }
}

TEST_F(CheckedClockTest, ThereAndBackIsAsIfNothingHadBeen) {
  const WallTime first = clock_.WallNow() - hours(1);
  clock_.JumpWall(years(10));
  Look();
  clock_.Advance(hours(1));
  const WallTime ahead = clock_.WallNow();
  clock_.JumpWall(-years(10));
  Look();
  clock_.Advance(hours(1));
  EXPECT_EQ(Since(first), hours(3));
  EXPECT_EQ(Since(ahead), hours(1));
}

TEST_F(CheckedClockTest, BehindARestartATimeThatCannotBeCountsAsTheStart) {
  const WallTime in_1970(seconds(90));
  const WallTime to_come = clock_.WallNow() + years(10);
  clock_.Advance(hours(2));
  EXPECT_EQ(Since(in_1970), hours(2));
  EXPECT_EQ(Since(to_come), hours(2));
}

TEST_F(CheckedClockTest, RestartsWithWrongClocksDoNotAddUpAndTheRightClockUndoesThem) {
  const WallTime stamp = RunFor(days(30));
  for (int start = 0; start < 20; ++start) {
    Restart(years(1));
    EXPECT_EQ(Age(stamp), days(2));
  }
  Restart(-years(20));
  EXPECT_EQ(Age(stamp), days(0));
}

TEST_F(CheckedClockTest, ExpiryResumesAfterALongDowntime) {
  const WallTime before = RunFor(days(30));
  Restart(days(100));
  EXPECT_EQ(checked_->RecentJump().value().by, days(100));
  const WallTime after = clock_.WallNow();
  RunFor(days(12));
  EXPECT_EQ(Age(before), days(14));
  EXPECT_EQ(Age(after), days(12));
  EXPECT_FALSE(checked_->RecentJump());
  EXPECT_EQ(EarliestPossibleNow(*checked_), before + days(14));
  const WallTime now = RunFor(days(19));
  EXPECT_EQ(EarliestPossibleNow(*checked_), now);
}

TEST_F(CheckedClockTest, ShortRestartsAfterALongDowntimeKeepTheOrderOfTimestamps) {
  RunFor(days(30));
  Restart(days(100));
  const WallTime first = RunFor(seconds(1));
  for (int start = 0; start < 10; ++start) {
    Restart(seconds(25));
    const WallTime later = RunFor(seconds(1));
    EXPECT_EQ(CorrectedTime(*checked_, first), first) << start;
    EXPECT_EQ(CorrectedTime(*checked_, later), later) << start;
  }
}

TEST_F(CheckedClockTest, AMachineThatIsOffEveryNightIsBelieved) {
  const WallTime stamp = clock_.WallNow();
  for (int day = 0; day < 30; ++day) {
    RunFor(hours(8));
    Restart(hours(16));
    EXPECT_FALSE(checked_->RecentJump());
  }
  EXPECT_EQ(Age(stamp), days(30));
}

TEST_F(CheckedClockTest, WhatWasStampedAfterTheLastSaveIsProtected) {
  RunFor(days(30));
  Restart(days(2));
  const std::string saved = checked_->Save();
  const WallTime stamp = RunFor(minutes(9));
  StartFrom(saved, years(1));
  EXPECT_EQ(Age(stamp), days(0));
}

TEST_F(CheckedClockTest, AClockInThePastNeitherAgesItsOwnTimestampsNorHoldsBackOthers) {
  const WallTime right = RunFor(days(300));
  Restart(-days(100));
  const WallTime wrong = RunFor(hours(1));
  Jump(days(100));
  Restart(hours(1));
  EXPECT_EQ(Age(wrong), hours(1));
  EXPECT_EQ(Age(right), hours(2));
}

TEST_F(CheckedClockTest, TheFirstClockIsBelievedAfterAWeek) {
  const WallTime stamp = clock_.WallNow() - days(365);
  EXPECT_EQ(Age(stamp), days(2));
  RunFor(days(6));
  EXPECT_EQ(Age(stamp), days(8));
  EXPECT_LT(EarliestPossibleNow(*checked_), stamp);
  RunFor(days(1));
  EXPECT_EQ(Age(stamp), days(372));
}

TEST_F(CheckedClockTest, TheSlowestClockOfAClusterThatMayHaveMadeATimestampDecides) {
  const WallTime own = RunFor(days(30));
  NotePeerTime(*checked_, own - days(100));
  NotePeerTime(*checked_, own + days(100));
  const WallTime now = RunFor(hours(1));
  for (const int off : {-100, 0, 100}) EXPECT_EQ(Age(own + days(off)), hours(1)) << off;
  EXPECT_EQ(Age(own - days(101)), hours(25));
  EXPECT_THAT(PossibleNows(*checked_), testing::ElementsAre(now, now - days(100), now + days(100)));
}

TEST_F(CheckedClockTest, AClockThatPeersOnlyPassOnIsForgottenAfterThirtyDays) {
  const WallTime own = RunFor(days(30));
  NotePeerTime(*checked_, own - days(10));
  RunFor(days(29));
  const std::vector<OtherClock> others = OtherClocks(*checked_);
  ASSERT_EQ(others.size(), 1);
  NoteOtherClock(*checked_, others.front());
  EXPECT_EQ(Age(own - days(10)), days(29));
  EXPECT_EQ(Age(own), days(29));
  RunFor(days(2));
  EXPECT_TRUE(OtherClocks(*checked_).empty());
}

TEST_F(CheckedClockTest, PassedOnClocksForWhichThereIsNoRoomAreNoNewsEachTime) {
  const WallTime own = RunFor(days(30));
  for (int round = 0; round < 10; ++round) {
    checked_->Save();
    for (int i = 1; i <= 100; ++i) NoteOtherClock(*checked_, {.now = own - hours(i * i), .last = own - hours(i * i)});
  }
  EXPECT_FALSE(checked_->HasNews());
}

TEST_F(CheckedClockTest, ManyJumpsTakeLimitedSpaceAndAgeNothing) {
  std::vector<WallTime> stamps{RunFor(days(30))};
  for (int jump = 1; jump <= 500; ++jump) {
    Jump(days(jump));
    stamps.push_back(clock_.WallNow());
  }
  for (const WallTime stamp : stamps) EXPECT_EQ(Age(stamp), days(0));
  EXPECT_LT(checked_->Save().size(), 1500u);
}

TEST_F(CheckedClockTest, ATruncatedFileIsRefused) {
  const std::string saved = checked_->Save();
  for (std::size_t size = 0; size < saved.size(); ++size)
    EXPECT_FALSE(checked_->Restore(saved.substr(0, size))) << size;
}

}  // namespace
}  // namespace base
