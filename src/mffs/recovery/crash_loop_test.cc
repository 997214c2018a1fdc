// Crash loops: mount after mount, each cut short within its first operations. None may use the volume up: the first
// mount that is left alone must succeed, lose nothing, and have room for mail again once its owner drains it.
#include <array>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/task_group.h"
#include "base/sample_testing.h"
#include "mffs/format/format.h"
#include "mffs/space/space_map.h"
#include "mffs/volume_testing.h"

namespace mffs {
namespace {

using namespace std::chrono_literals;

constexpr std::array kStreamsOfMail{Stream::kTransit, Stream::kParked, Stream::kMailbox, Stream::kHistory,
                                    Stream::kBrief};
constexpr std::array kStreams{Stream::kMeta,    Stream::kTransit, Stream::kParked,
                              Stream::kMailbox, Stream::kHistory, Stream::kBrief};
// Of a volume without mail: that of checkpoints, that of notes of moves, and that of copies.
constexpr std::uint64_t kSegmentsInUse = 3;

async::Task<void> AppendOne(ModelOwner* owner, Stream stream, std::uint64_t index) {
  ModelRecord& record = owner->records[index];
  record.head = "head " + std::to_string(index);
  record.body = std::string(1000 + index % 3000, static_cast<char>('a' + index % 26));
  const auto location = co_await owner->volume->AppendCopy(stream, TestKey(index), record.head, record.body);
  if (location.has_value()) record.location = *location;
}

// What a log does at once: entries in all streams, each alone, and again.
async::Task<void> Write(ModelOwner* owner, std::uint64_t first) {
  for (std::uint64_t i = 0; i < 20; ++i) co_await AppendOne(owner, kStreams[i % kStreams.size()], first + i);
}

class CrashLoop {
 public:
  explicit CrashLoop(std::uint64_t segments) : image_(MakeVolume(segments)) {}

  // One life of the volume: opened, written to, and cut after `operations`.
  void CutAfter(std::uint64_t operations) {
    TestMachine machine(image_, ++seed_);
    const auto opened = machine.Open(TestMachine::Options());
    ASSERT_TRUE(opened) << opened.error().message();
    ExpectMatches(machine, owner_);
    owner_.Adopt(machine);
    machine.device.CutPowerAfter(operations);
    machine.Start(&owner_);
    const std::uint64_t first = owner_.records.empty() ? 1 : owner_.records.rbegin()->first + 1;
    bool ended = false;
    asio::co_spawn(machine.context, Write(&owner_, first), [&](const std::exception_ptr&) { ended = true; });
    machine.context.restart();
    // A life that comes to rest before it is cut is cut then.
    for (int i = 0; i < 20'000 && !machine.device.PowerWasCut() && machine.context.poll_one() > 0; ++i) {
    }
    if (!machine.device.PowerWasCut()) machine.device.CutPowerNow();
    image_ = machine.device.ImageAfter(seed_);
    // What is left of the life meets errors only.
    machine.device.FailWhatWasCut();
    machine.context.restart();
    while (!ended) CHECK(machine.context.run_one() > 0);
  }

  // Mounted and left alone it drains, and takes mail again. What the last cut left keeps its segments for that mount;
  // in the next one all are free but those that a volume without mail needs.
  void ExpectItRecovers() {
    {
      TestMachine machine(image_, ++seed_);
      ASSERT_NO_FATAL_FAILURE(Drain(machine));
      const auto live = machine.volume->Status().live_bytes_by_stream;
      for (const Stream stream : kStreamsOfMail) {
        EXPECT_EQ(live[static_cast<std::size_t>(stream)], 0u) << "of stream " << ToString(stream);
      }
      ExpectRoomFor(machine, Stream::kTransit);
      ASSERT_TRUE(machine.Close());
      image_ = machine.device.Snapshot();
    }
    TestMachine machine(image_, ++seed_);
    ASSERT_NO_FATAL_FAILURE(Drain(machine));
    const SpaceStatus space = machine.volume->Status().space;
    EXPECT_GE(space.free_segments + kSegmentsInUse, space.segments) << SegmentsInUse(machine);
    for (const Stream stream : kStreams) ExpectRoomFor(machine, stream);
    EXPECT_TRUE(machine.Close());
  }

 private:
  // Opens it undisturbed and gives all mail up.
  void Drain(TestMachine& machine) {
    ASSERT_TRUE(machine.Open());
    ExpectMatches(machine, owner_);
    owner_.Adopt(machine);
    machine.Start(&owner_);
    for (auto& [index, record] : owner_.records) {
      if (!record.location.has_value() || std::exchange(record.release_begun, true)) continue;
      machine.volume->Release(*record.location);
    }
    // The first gives up what is left, and cleaning moves what is still needed; the next ones free the segments.
    for (int i = 0; i < 3; ++i) {
      const auto checkpoint = machine.Checkpoint();
      ASSERT_TRUE(checkpoint) << checkpoint.error().message();
      RunReady(machine.context);
    }
  }
  void ExpectRoomFor(TestMachine& machine, Stream stream) {
    const std::uint64_t index = owner_.records.empty() ? 1 : owner_.records.rbegin()->first + 1;
    ModelRecord& record = owner_.records[index];
    record.body = std::string(300'000, 'm');
    const auto mail = machine.Append(stream, TestKey(index), "", record.body);
    EXPECT_TRUE(mail) << mail.error().message();
    if (mail.has_value()) record.location = *mail;
  }
  static std::string SegmentsInUse(TestMachine& machine) {
    const auto map = async::RunTask(machine.context, ReadSpaceMap(&machine.device, {}));
    if (!map.has_value()) return map.error().message();
    std::string text;
    for (std::size_t i = 0; i < map->segments.size(); ++i) {
      const SegmentSpace& segment = map->segments[i];
      if (segment.state == SegmentState::kFree) continue;
      text +=
          fmt::format("segment {}: state {}, stream {}, {} of {} records live\n", i, static_cast<int>(segment.state),
                      ToString(segment.stream), segment.counts.live_records, segment.counts.records);
    }
    return text;
  }
  static SimImage MakeVolume(std::uint64_t segments) {
    TestMachine machine{SimImage((segments + 2) * kMiB)};
    CHECK(machine.Format().has_value());
    return machine.device.Snapshot();
  }

  SimImage image_;
  ModelOwner owner_;
  std::uint64_t seed_ = 0;
};

class CrashLoops : public testing::TestWithParam<std::uint64_t> {};

TEST_P(CrashLoops, OfAnyLengthLeaveTheVolumeUsable) {
  for (std::uint64_t operations = 1; operations <= 40 && !HasFailure(); operations += base::SampleOrWhole(11, 1)) {
    SCOPED_TRACE("each cut after " + std::to_string(operations));
    CrashLoop loop(GetParam());
    for (int life = 1; life <= 40 && !HasFailure(); ++life) loop.CutAfter(operations);
    if (!HasFailure()) loop.ExpectItRecovers();
  }
}

TEST_P(CrashLoops, OfChangingLengthLeaveTheVolumeUsable) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(2u, 20u) && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::Random random(seed);
    CrashLoop loop(GetParam());
    for (int life = 1; life <= 60 && !HasFailure(); ++life) loop.CutAfter(1 + random.Below(40));
    if (!HasFailure()) loop.ExpectItRecovers();
  }
}

INSTANTIATE_TEST_SUITE_P(Segments, CrashLoops, testing::Values(16, 32));

}  // namespace
}  // namespace mffs
