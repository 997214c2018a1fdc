// A volume on a device that has become longer: it takes the new space in, and a power cut at any moment of that leaves
// the old size or the new one, with every record.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mffs/check/image_geometry.h"
#include "mffs/format/superblock.h"
#include "mffs/volume_testing.h"

namespace mffs {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kLongerBytes = TestMachine::kDiskBytes + 8 * kMiB;
constexpr std::uint64_t kOldSegments = 16;
constexpr std::uint64_t kNewSegments = 24;
constexpr std::uint64_t kLeftAlone = 6;  // By new mail.

SimImage Longer(const SimImage& image, std::uint64_t bytes = kLongerBytes) {
  SimImage longer(bytes);
  for (std::uint64_t i = 0; i < image.size_bytes() / kSectorBytes; ++i) longer.SetSector(i, image.Sector(i));
  return longer;
}

// A volume with some records, the newest behind its last checkpoint.
struct UsedVolume {
  UsedVolume() {
    OpenVolume opened;
    for (std::uint64_t i = 1; i <= 12; ++i) {
      if (i == 9) CHECK(opened.machine.Checkpoint().has_value());
      std::string body(i % 3 == 0 ? 300'000 : 500, static_cast<char>('a' + i));
      const Location location = opened.Append(i, body);
      model.records[i] = {.head = "head", .body = std::move(body), .location = location};
    }
    image = opened.machine.device.IfCutNow().ImageAfter(1);
  }
  ModelOwner model;
  SimImage image{TestMachine::kDiskBytes};
};

// As a log would after a start.
void OpenAgain(TestMachine& machine, ModelOwner* owner) {
  ASSERT_TRUE(machine.Open());
  ExpectMatches(machine, *owner);
  owner->Adopt(machine);
  machine.Start(owner);
}

base::Result<> Grow(TestMachine& machine) {
  return async::RunTask(machine.context, machine.volume->Grow());
}

std::uint64_t SegmentsOf(const TestMachine& machine) {
  return machine.volume->Status().space.segments;
}

TEST(GrowingVolume, TakesInWhatItsDeviceHasMoreAndUsesIt) {
  UsedVolume used;
  TestMachine machine(Longer(used.image));
  OpenAgain(machine, &used.model);
  EXPECT_EQ(SegmentsOf(machine), kOldSegments);
  const auto grown = Grow(machine);
  ASSERT_TRUE(grown) << grown.error().message();
  const SpaceStatus space = machine.volume->Status().space;
  EXPECT_EQ(space.segments, kNewSegments);
  EXPECT_EQ(space.capacity_bytes, kNewSegments * kMiB);
  std::set<std::uint32_t> new_segments;
  for (std::uint64_t i = 100;; ++i) {
    std::string body(400'000, static_cast<char>('A' + i % 26));
    const auto location = machine.Append(Stream::kTransit, TestKey(i), "head", body);
    if (!location.has_value()) break;
    if (location->segment >= kOldSegments) new_segments.insert(location->segment);
    used.model.records[i] = {.head = "head", .body = std::move(body), .location = *location};
  }
  EXPECT_GE(new_segments.size(), kNewSegments - kOldSegments - kLeftAlone);
  ASSERT_TRUE(machine.Close());
  TestMachine next(machine.device.Snapshot());
  ASSERT_TRUE(next.Open());
  EXPECT_EQ(SegmentsOf(next), kNewSegments);
  ExpectMatches(next, used.model);
}

TEST(GrowingVolume, IsRefusedWithoutRoomForASegmentMore) {
  OpenVolume opened;
  EXPECT_EQ(Grow(opened.machine).error().code(), base::Errc::kInvalid);
  ModelOwner owner;
  TestMachine machine(Longer(FormattedImage(), TestMachine::kDiskBytes + kMiB - kSectorBytes));
  OpenAgain(machine, &owner);
  const auto grown = Grow(machine);
  ASSERT_FALSE(grown);
  EXPECT_THAT(grown.error().message(), testing::HasSubstr("at least 4096 more"));
  EXPECT_EQ(SegmentsOf(machine), kOldSegments);
}

TEST(GrowingVolume, GrowsAgainAndAgain) {
  UsedVolume used;
  SimImage image = used.image;
  for (std::uint64_t segments = kOldSegments + 1; segments < kOldSegments + 5; ++segments) {
    TestMachine machine(Longer(image, (segments + 2) * kMiB));
    OpenAgain(machine, &used.model);
    ASSERT_TRUE(Grow(machine));
    EXPECT_EQ(SegmentsOf(machine), segments);
    ASSERT_TRUE(machine.Close());
    image = machine.device.Snapshot();
  }
}

// What it may have become when the power went.
void ExpectOldOrNew(const SimImage& image, const ModelOwner& model, bool has_grown) {
  ModelOwner next = model;
  TestMachine machine(image);
  const auto opened = machine.Open();
  ASSERT_TRUE(opened) << opened.error().message();
  const std::uint64_t segments = SegmentsOf(machine);
  EXPECT_TRUE(segments == kNewSegments || (segments == kOldSegments && !has_grown)) << segments;
  const auto found = async::RunTask(machine.context, FindGeometry(&machine.device, 10s));
  ASSERT_TRUE(found);
  EXPECT_EQ(found->geometry.segment_count, segments) << "the tools see another size than a start";
  ExpectMatches(machine, model);
  // And it can go on, whichever it is.
  next.Adopt(machine);
  machine.Start(&next);
  if (segments == kOldSegments) {
    const auto grown = Grow(machine);
    ASSERT_TRUE(grown) << grown.error().message();
  }
  EXPECT_EQ(SegmentsOf(machine), kNewSegments);
}

TEST(GrowingVolume, SurvivesAPowerCutAtEveryOperation) {
  UsedVolume used;
  TestMachine machine(Longer(used.image));
  OpenAgain(machine, &used.model);
  ASSERT_TRUE(machine.Checkpoint());
  std::vector<SimCut> cuts;
  machine.before_operation = [&] { cuts.push_back(machine.device.IfCutNow()); };
  ASSERT_TRUE(Grow(machine));
  machine.before_operation = nullptr;
  EXPECT_GT(cuts.size(), 10u);
  for (std::size_t cut = 0; cut < cuts.size() && !testing::Test::HasFailure(); ++cut) {
    std::vector<WriteFate> fates(cuts[cut].UnflushedUnits().size(), WriteFate::kLost);
    ASSERT_LE(fates.size(), 2u);
    do {
      SCOPED_TRACE(testing::Message() << "cut before operation " << cut << " of " << cuts.size());
      ExpectOldOrNew(cuts[cut].ImageAfter(fates, cut), used.model, false);
    } while (NextFates(fates) && !testing::Test::HasFailure());
  }
  ExpectOldOrNew(machine.device.IfCutNow().ImageAfter(1), used.model, true);
}

// The device has become longer once more: nothing at its end tells where the volume's copies are.
TEST(GrowingVolume, IsFoundOnADeviceThatWasMadeLongerAfterTheCut) {
  UsedVolume used;
  TestMachine machine(Longer(used.image));
  OpenAgain(machine, &used.model);
  std::vector<SimImage> images;
  machine.before_operation = [&] { images.push_back(machine.device.IfCutNow().ImageAfter(images.size())); };
  ASSERT_TRUE(Grow(machine));
  machine.before_operation = nullptr;
  for (const SimImage& image : images) {
    TestMachine next(Longer(image, kLongerBytes + 5 * kMiB));
    const auto opened = next.Open();
    ASSERT_TRUE(opened) << opened.error().message();
    ExpectMatches(next, used.model);
  }
}

// A partition that is enlarged over what was once another, larger volume.
TEST(GrowingVolume, IsNotTakenForAFormerOneThatReachedToTheDevicesEnd) {
  ModelOwner nobody;
  TestMachine former{SimImage(kLongerBytes)};
  ASSERT_TRUE(former.Format());
  ASSERT_TRUE(former.Open());
  former.Start(&nobody);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(former.Checkpoint());
  ASSERT_TRUE(former.Close());
  UsedVolume used;
  SimImage image = former.device.Snapshot();
  for (std::uint64_t i = 0; i < used.image.size_bytes() / kSectorBytes; ++i) image.SetSector(i, used.image.Sector(i));
  TestMachine machine(image);
  OpenAgain(machine, &used.model);
  EXPECT_EQ(SegmentsOf(machine), kOldSegments);
  ASSERT_TRUE(Grow(machine));
  EXPECT_EQ(SegmentsOf(machine), kNewSegments);
}

}  // namespace
}  // namespace mffs
