#include "node/storage/growth_plan.h"

#include <gtest/gtest.h>

#include "node/config/config.h"
#include "replog/spare_space.h"

namespace node {
namespace {

constexpr std::uint64_t kPlanMiB = 1u << 20;
constexpr std::uint64_t kPlanGiB = 1u << 30;
constexpr std::uint64_t kPlanSegmentBytes = 16 * kPlanMiB;

mffs::SpaceStatus VolumeInFile(std::uint64_t file_bytes, std::uint64_t live_bytes) {
  const std::uint64_t segments = (file_bytes - 2 * kPlanMiB) / kPlanSegmentBytes;
  return {.capacity_bytes = segments * kPlanSegmentBytes,
          .live_bytes = live_bytes,
          .free_segments = segments - live_bytes / kPlanSegmentBytes - 1,
          .segments = segments};
}

VolumeSpace WholeFile(std::uint64_t file_bytes, std::uint64_t free_bytes) {
  return {.file_bytes = file_bytes, .allocated_bytes = file_bytes, .free_bytes = free_bytes};
}

TEST(GrowthPlan, SpaceIsLowBeforeMailIsDeferredUnlessTheVolumeCanGrow) {
  const auto is_low = [](std::uint64_t used_gib, std::uint64_t size_max) {
    const mffs::SpaceStatus volume = VolumeInFile(100 * kPlanGiB, used_gib * kPlanGiB);
    return IsSpaceLow(PlanGrowth(volume, WholeFile(100 * kPlanGiB, 500 * kPlanGiB), size_max).largest);
  };
  EXPECT_FALSE(is_low(84, 0));
  EXPECT_TRUE(is_low(86, 0));
  EXPECT_TRUE(is_low(95, 0));
  EXPECT_FALSE(is_low(95, 200 * kPlanGiB));
}

TEST(GrowthPlan, GrowsByAQuarterOnceThreeQuartersAreUsed) {
  const VolumeSpace file = WholeFile(16 * kPlanGiB, 500 * kPlanGiB);
  EXPECT_EQ(PlanGrowth(VolumeInFile(16 * kPlanGiB, 11 * kPlanGiB), file, 100 * kPlanGiB).next_file_bytes, 0u);
  const GrowthPlan plan = PlanGrowth(VolumeInFile(16 * kPlanGiB, 12 * kPlanGiB), file, 100 * kPlanGiB);
  EXPECT_EQ(plan.next_file_bytes, 20 * kPlanGiB - 14 * kPlanMiB);
  EXPECT_EQ(plan.largest.capacity_bytes, 100 * kPlanGiB - kPlanSegmentBytes);
  EXPECT_FALSE(plan.lacks_room);
}

TEST(GrowthPlan, StaysAsItIsWithoutALimitOrAtTheLimit) {
  const mffs::SpaceStatus volume = VolumeInFile(16 * kPlanGiB, 14 * kPlanGiB);
  for (const std::uint64_t size_max : {std::uint64_t{0}, kPlanGiB, 16 * kPlanGiB, 16 * kPlanGiB + kPlanMiB}) {
    const GrowthPlan plan = PlanGrowth(volume, WholeFile(16 * kPlanGiB, 500 * kPlanGiB), size_max);
    EXPECT_EQ(plan.next_file_bytes, 0u) << size_max;
    EXPECT_EQ(plan.largest.capacity_bytes, volume.capacity_bytes) << size_max;
    EXPECT_FALSE(plan.lacks_room) << size_max;
  }
}

TEST(GrowthPlan, LeavesTheIndexesTheirSpace) {
  const mffs::SpaceStatus volume = VolumeInFile(16 * kPlanGiB, 13 * kPlanGiB);
  const GrowthPlan plan = PlanGrowth(volume, WholeFile(16 * kPlanGiB, 5 * kPlanGiB), 100 * kPlanGiB);
  ASSERT_GT(plan.next_file_bytes, 17 * kPlanGiB);
  EXPECT_GE(21 * kPlanGiB - plan.next_file_bytes, BytesLeftForIndexes(plan.next_file_bytes));
  EXPECT_LT(plan.largest.capacity_bytes, plan.next_file_bytes);

  const GrowthPlan blocked = PlanGrowth(volume, WholeFile(16 * kPlanGiB, 3 * kPlanGiB), 100 * kPlanGiB);
  EXPECT_EQ(blocked.next_file_bytes, 0u);
  EXPECT_TRUE(blocked.lacks_room);
}

TEST(GrowthPlan, ByDefaultOnlyTheFileSystemLimitsIt) {
  const mffs::SpaceStatus volume = VolumeInFile(16 * kPlanGiB, 13 * kPlanGiB);
  const GrowthPlan plan = PlanGrowth(volume, WholeFile(16 * kPlanGiB, 1086 * kPlanGiB), NodeConfig().volume_size_max);
  EXPECT_GT(plan.next_file_bytes, 16 * kPlanGiB);
  EXPECT_EQ(plan.largest.capacity_bytes, 1000 * kPlanGiB - kPlanSegmentBytes);
  EXPECT_TRUE(plan.is_limited_by_file_system);
  EXPECT_FALSE(PlanGrowth(volume, WholeFile(16 * kPlanGiB, 1086 * kPlanGiB), 100 * kPlanGiB).is_limited_by_file_system);
}

TEST(GrowthPlan, CountsTheHolesOfASparseFileAsTaken) {
  const VolumeSpace file{.file_bytes = 16 * kPlanGiB, .allocated_bytes = 13 * kPlanGiB, .free_bytes = 6 * kPlanGiB};
  EXPECT_TRUE(PlanGrowth(VolumeInFile(16 * kPlanGiB, 13 * kPlanGiB), file, 100 * kPlanGiB).lacks_room);
}

TEST(GrowthPlan, FinishesAStepThatWasInterrupted) {
  const mffs::SpaceStatus volume = VolumeInFile(16 * kPlanGiB, 13 * kPlanGiB);
  EXPECT_EQ(PlanGrowth(volume, WholeFile(22 * kPlanGiB, 0), 100 * kPlanGiB).next_file_bytes, 22 * kPlanGiB);
}

TEST(GrowthPlan, KeepsEverySizeAwayFromDeferringMail) {
  std::uint64_t file_bytes = 512 * kPlanMiB;
  for (std::uint64_t live = 0; live < 2000 * kPlanGiB; live += 64 * kPlanMiB + live / 50) {
    const auto plan = [&] {
      return PlanGrowth(VolumeInFile(file_bytes, live), WholeFile(file_bytes, 9000 * kPlanGiB), 4000 * kPlanGiB);
    };
    const mffs::SpaceStatus volume = VolumeInFile(file_bytes, live);
    ASSERT_GT(replog::BytesUntilDeferral(volume), static_cast<std::int64_t>(volume.capacity_bytes / 20)) << live;
    while (plan().next_file_bytes != 0) file_bytes = plan().next_file_bytes;
  }
}

}  // namespace
}  // namespace node
