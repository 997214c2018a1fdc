#include "cluster/member/load_tally.h"

#include <gtest/gtest.h>

#include "cluster/map/map_testing.h"
#include "cluster/map/partition_load.h"

namespace cluster::member {
namespace {

class LoadTallyTest : public testing::Test {
 protected:
  static constexpr map::PartitionId kLed{7};
  static constexpr std::uint64_t kMiB = 1 << 20;
  static constexpr std::uint64_t kVolumeBytes = 4096 * kMiB;

  // As its leader would, with a look each minute. Returns how many notes were made.
  int Lead(std::chrono::minutes time, std::uint64_t bytes_per_second) {
    int notes = 0;
    for (; time.count() > 0; --time) {
      now_ += std::chrono::minutes(1);
      tally_.Look(now_, {{kLed, 60 * bytes_per_second}}, kVolumeBytes);
      for (const map::PartitionId partition : tally_.ToCount()) tally_.Counted(partition, bytes_);
      for (const map::Set& note : tally_.Notes(map_)) {
        map::MustApply(note, &map_);
        ++notes;
      }
    }
    return notes;
  }
  map::PartitionLoad noted() const { return map::LoadOf(map_, kLed); }
  double noted_mebibytes_per_second() const { return static_cast<double>(noted().bytes_per_second) / kMiB; }

  LoadTally tally_;
  map::UserMap map_ = map::ClusterIn({""}, 8);
  base::SteadyTime now_;
  std::uint64_t bytes_ = 0;
};

TEST_F(LoadTallyTest, NotesNothingOfASmallAndQuietPartition) {
  bytes_ = kMiB - 1;
  EXPECT_EQ(Lead(std::chrono::hours(2), 900), 0);
}

TEST_F(LoadTallyTest, NotesASizeWhenItHasChangedMuchUpOrDown) {
  bytes_ = 640 * kMiB;
  EXPECT_EQ(Lead(std::chrono::minutes(1), 0), 1);
  bytes_ = 659 * kMiB;
  EXPECT_EQ(Lead(LoadTally::kCountedEvery, 0), 0);
  bytes_ = 620 * kMiB;
  EXPECT_EQ(Lead(LoadTally::kCountedEvery, 0), 1);
  EXPECT_EQ(noted().bytes, bytes_);
}

TEST_F(LoadTallyTest, CountsAFewAtATimeAndFirstThoseThatHaveGrown) {
  std::map<map::PartitionId, std::uint64_t> new_bytes;
  for (std::uint32_t id = 1; id <= 36; ++id) new_bytes[map::PartitionId(id)] = id == 36 ? kMiB : 0;
  for (const std::size_t count : {32, 5, 1}) {
    tally_.Look(now_ += std::chrono::seconds(1), new_bytes, kVolumeBytes);
    const std::vector<map::PartitionId> due = tally_.ToCount();
    ASSERT_EQ(due.size(), count);
    EXPECT_EQ(due.front(), map::PartitionId(36));
    for (const map::PartitionId partition : due) tally_.Counted(partition, 0);
  }
}

TEST_F(LoadTallyTest, ABurstCountsLittle) {
  Lead(std::chrono::minutes(1), kMiB);
  Lead(std::chrono::hours(1), 0);
  EXPECT_NEAR(noted_mebibytes_per_second(), 1.0 / 15, 0.01);
}

TEST_F(LoadTallyTest, NightsAndWeekendsChangeNothingAndAQuietWeekDoes) {
  Lead(std::chrono::hours(8), kMiB);
  EXPECT_NEAR(noted_mebibytes_per_second(), 1, 0.07);
  for (const int hours : {16, 64, 16, 16, 64}) {
    EXPECT_EQ(Lead(std::chrono::hours(hours), 0) + Lead(std::chrono::hours(8), kMiB), 0);
  }
  Lead(std::chrono::days(7), kMiB / 4);
  EXPECT_NEAR(noted_mebibytes_per_second(), 0.25, 0.02);
}

TEST_F(LoadTallyTest, ANewLeaderKeepsWhatWasNoted) {
  const map::PartitionLoad load{.bytes = 100 * kMiB, .bytes_per_second = kMiB};
  map::MustApply(map::NoteOf(kLed, load), &map_);
  tally_.Look(now_, {{kLed, 0}}, kVolumeBytes);
  EXPECT_TRUE(tally_.Notes(map_).empty()) << "it has not counted yet";
  bytes_ = load.bytes;
  EXPECT_EQ(Lead(std::chrono::days(2), 0), 0);
}

TEST_F(LoadTallyTest, SaysNothingOfWhatIsNoLongerLedHere) {
  tally_.Look(now_, {{kLed, 100 * kMiB}}, kVolumeBytes);
  ASSERT_EQ(tally_.Notes(map_).size(), 1u);
  tally_.Look(now_, {}, kVolumeBytes);
  EXPECT_TRUE(tally_.Notes(map_).empty());
}

}  // namespace
}  // namespace cluster::member
