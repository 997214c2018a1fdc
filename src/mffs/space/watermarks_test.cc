// The watermarks of free space, on a volume so large that they refuse mail long before few segments are left.
#include <numeric>

#include <gtest/gtest.h>

#include "mffs/volume_testing.h"

namespace mffs {
namespace {

constexpr std::uint32_t kSegments = 1000;

// docs/format/mffs.md, "Space".
TEST(Watermarks, EachStreamIsRefusedBelowItsShareOfFreeSpace) {
  struct Row {
    const char* what;
    Stream stream;
    Need need;
    std::uint64_t free_percent_min;
  };
  const Row rows[] = {
      {"mail that may wait", Stream::kParked, Need::kNew, 12},
      {"mail in the queue", Stream::kTransit, Need::kNew, 7},
      {"mail in a mailbox", Stream::kMailbox, Need::kNew, 7},
      {"mail that goes soon", Stream::kBrief, Need::kNew, 7},
      {"history", Stream::kHistory, Need::kNew, 7},
      {"a notice to a sender", Stream::kTransit, Need::kAccepted, 3},
      {"mail from the queue to a mailbox", Stream::kMailbox, Need::kAccepted, 3},
      {"accepted mail that may wait", Stream::kParked, Need::kAccepted, 3},
      {"the owner's states", Stream::kMeta, Need::kState, 0},
      {"copies of the cleaner", Stream::kCold, Need::kNew, 0},
  };
  ModelOwner owner;
  TestMachine machine{SimImage((kSegments + 2) * kMiB)};
  ASSERT_TRUE(machine.Format());
  ASSERT_TRUE(machine.Open());
  machine.Start(&owner);
  ASSERT_TRUE(machine.Checkpoint());
  for (std::uint64_t i = 1; i <= 5; ++i) {
    ASSERT_TRUE(machine.Append(Stream::kMailbox, TestKey(i), "", std::string(400'000, 'm')));
  }
  const auto live = machine.volume->Status().live_bytes_by_stream;
  const std::uint64_t free = kSegments * kMiB - std::accumulate(live.begin(), live.end(), std::uint64_t{0});
  for (const Row& row : rows) {
    SCOPED_TRACE(row.what);
    // Any size may be asked for: this one stands for all the mail that fills a volume up to the watermark.
    const std::uint64_t room = free - kSegments * kMiB / 100 * row.free_percent_min;
    EXPECT_TRUE(machine.volume->Admit(row.stream, room, row.need));
    const auto refused = machine.volume->Admit(row.stream, room + 1, row.need);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code(), base::Errc::kNoSpace);
  }
}

TEST(Watermarks, AcceptedMailFindsSegmentsAfterNewMailHasTakenItsLast) {
  ModelOwner owner;
  TestMachine machine{SimImage((128 + 2) * kMiB)};
  ASSERT_TRUE(machine.Format());
  ASSERT_TRUE(machine.Open());
  machine.Start(&owner);
  ASSERT_TRUE(machine.Checkpoint());
  // Records of this size leave the end of each segment unused, so the segments run out before the share of bytes does.
  const std::string body(220'000, 'm');
  std::uint64_t index = 0;
  while (const auto location = machine.Append(Stream::kMailbox, TestKey(++index), "", body))
    owner.records[index] = {.head = "", .body = body, .location = *location};
  const SpaceStatus space = machine.volume->Status().space;
  ASSERT_GT(space.FreeBytes(), space.capacity_bytes / 10);
  // The record in each of these streams takes a new segment.
  for (const Stream stream : {Stream::kTransit, Stream::kBrief, Stream::kParked}) {
    SCOPED_TRACE(ToString(stream));
    EXPECT_FALSE(machine.volume->Admit(stream, body.size(), Need::kNew));
    const auto location = async::RunTask(
        machine.context, machine.volume->AppendCopy(stream, TestKey(++index), "", body, Need::kAccepted));
    ASSERT_TRUE(location);
    owner.records[index] = {.head = "", .body = body, .location = *location};
  }
}

}  // namespace
}  // namespace mffs
