#include "node/storage/space_alarm.h"

#include <gtest/gtest.h>

namespace node {
namespace {

using enum SpaceShortage;

mffs::SpaceStatus VolumeFilledTo(std::uint64_t percent) {
  constexpr std::uint64_t kSegmentBytes = 16u << 20;
  return {.capacity_bytes = 1000 * kSegmentBytes,
          .live_bytes = 10 * percent * kSegmentBytes,
          .free_segments = 1000 - 10 * percent,
          .segments = 1000};
}

TEST(SpaceAlarm, AShortageBeginsBeforeMailIsDeferredUnlessTheVolumeCanGrow) {
  EXPECT_EQ(ShortageOf(mffs::SpaceLevel::kAllWelcome, VolumeFilledTo(84)), kNone);
  EXPECT_EQ(ShortageOf(mffs::SpaceLevel::kAllWelcome, VolumeFilledTo(86)), kNearlyFull);
  EXPECT_EQ(ShortageOf(mffs::SpaceLevel::kNewRefused, VolumeFilledTo(93)), kFull);
  EXPECT_EQ(ShortageOf(mffs::SpaceLevel::kNewRefused, VolumeFilledTo(20)), kNone);
}

TEST(SpaceAlarm, AVolumeIsFullOnceTwoChecksInARowFindNewMailDeferred) {
  SpaceAlarm alarm;
  EXPECT_EQ(alarm.Check(kNone, true), kNone);
  EXPECT_EQ(alarm.Check(kNone, false), kNone);
  EXPECT_EQ(alarm.Check(kNearlyFull, true), kNearlyFull);
  EXPECT_EQ(alarm.Check(kNone, true), kFull);
  EXPECT_EQ(alarm.Check(kNone, false), kNone);
}

TEST(SpaceAlarm, MailsWhenItGetsWorseAndOtherwiseOnceADay) {
  const base::SteadyTime start(std::chrono::days(3));
  SpaceAlarm alarm;
  EXPECT_FALSE(alarm.IsDue(kNone, start));
  EXPECT_TRUE(alarm.IsDue(kNearlyFull, start));
  alarm.NoteMailed(kNearlyFull, start);
  EXPECT_FALSE(alarm.IsDue(kNearlyFull, start));
  EXPECT_TRUE(alarm.IsDue(kFull, start));
  alarm.NoteMailed(kFull, start);
  for (const SpaceShortage shortage : {kNearlyFull, kFull}) {
    EXPECT_FALSE(alarm.IsDue(shortage, start + std::chrono::hours(23)));
    EXPECT_TRUE(alarm.IsDue(shortage, start + std::chrono::hours(24)));
  }
}

}  // namespace
}  // namespace node
