#include "mffs/write/low_priority_queue.h"

#include <algorithm>
#include <deque>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "mffs/volume_testing.h"

namespace mffs {
namespace {

using namespace std::chrono_literals;

// What a device takes for a write: a flush, and so much for each KiB.
struct Speed {
  std::chrono::nanoseconds flush;
  std::chrono::nanoseconds a_kib;
  std::chrono::nanoseconds For(std::size_t bytes) const { return flush + a_kib * (bytes / 1024); }
};
constexpr Speed kSlow{.flush = 1ms, .a_kib = 32us};  // 32 MB/s.

class LowPriorityQueueTest : public ::testing::Test {
 protected:
  static constexpr std::size_t kLanes = 3;

  // Writes of many sizes.
  void Learn(const Speed& speed, int writes = 100) {
    for (int i = 0; i < writes; ++i) {
      const std::size_t bytes = 4096 + random_.Below(256u << 10);
      const base::SteadyTime begun = clock_.SteadyNow();
      clock_.Advance(std::chrono::duration_cast<std::chrono::microseconds>(speed.For(bytes)));
      load_.Written(bytes, begun);
    }
  }
  void Add(std::size_t lane, std::size_t bytes) {
    bodies_.emplace_back(bytes, 'b');
    requests_.emplace_back(AppendRequest{.body = {bodies_.back()}});
    queue_.Add(lane, &requests_.back());
  }
  // The lanes of those that the next write takes with it.
  std::vector<std::size_t> LetIn() {
    std::vector<std::size_t> lanes;
    queue_.LetIn([&lanes](std::size_t lane, AppendRequest*) { lanes.push_back(lane); });
    return lanes;
  }

  base::Random random_{1};
  base::SimClock clock_;
  DiskLoad load_{&clock_};
  LowPriorityQueue queue_{&load_, kLanes};
  std::deque<std::string> bodies_;
  std::deque<AppendRequest> requests_;
};

TEST_F(LowPriorityQueueTest, IsNeededWhereALargeWriteTakesMuchLongerThanASmallOne) {
  struct Case {
    const char* what;
    Speed speed;
    bool is_needed;
  };
  EXPECT_FALSE(queue_.IsNeeded()) << "nothing was measured";
  for (const Case& test :
       {Case{"a slow disk", kSlow, true}, Case{"a fast disk", {50us, 1us}, false},
        Case{"a rotating disk", {8ms, 7us}, false}, Case{"a slow flush", {30ms, 0ns}, false},
        Case{"a disk that became slow", kSlow, true}, Case{"a clock that stands", {0ns, 0ns}, false}}) {
    Learn(test.speed);
    EXPECT_EQ(queue_.IsNeeded(), test.is_needed) << test.what;
  }
}

TEST_F(LowPriorityQueueTest, LetsInWhatIsWrittenInTwoMillisecondsButOneAtLeast) {
  Learn(kSlow);
  for (int i = 0; i < 6; ++i) Add(0, 20'000);
  EXPECT_EQ(LetIn().size(), 3u);
  EXPECT_EQ(LetIn().size(), 3u);
  EXPECT_TRUE(queue_.empty());
  for (int i = 0; i < 2; ++i) Add(0, 500'000);
  EXPECT_EQ(LetIn().size(), 1u);
  EXPECT_EQ(LetIn().size(), 1u);
  EXPECT_THAT(LetIn(), testing::IsEmpty());
}

TEST_F(LowPriorityQueueTest, NobodyNoticesWhatTakesAMillisecondOrNoLongerThanAFlush) {
  EXPECT_GT(load_.BytesUnnoticed(), 1u << 30) << "nothing was measured";
  Learn({50us, 32us});
  EXPECT_NEAR(static_cast<double>(load_.BytesUnnoticed()), 32'000, 2'000);
  Learn({8ms, 8us}, 300);
  EXPECT_NEAR(static_cast<double>(load_.BytesUnnoticed()), 1'024'000, 50'000);
}

TEST_F(LowPriorityQueueTest, ALaneWithMuchKeepsNoOtherWaiting) {
  Learn(kSlow);
  for (int i = 0; i < 9; ++i) Add(0, 300'000);
  Add(1, 300'000);
  Add(2, 300'000);
  std::vector<std::size_t> first;
  for (int i = 0; i < 3; ++i) first.push_back(LetIn().at(0));
  EXPECT_THAT(first, testing::UnorderedElementsAre(0, 1, 2));
}

TEST_F(LowPriorityQueueTest, LetsAllInWhenTheDeviceIsFastAgain) {
  Learn(kSlow);
  for (int i = 0; i < 20; ++i) Add(i % kLanes, 300'000);
  Learn({50us, 1us}, 200);
  EXPECT_EQ(LetIn().size(), 20u);
}

TEST_F(LowPriorityQueueTest, GivesAwayWhatWillNotBeWritten) {
  Learn(kSlow);
  Add(0, 10);
  Add(1, 10);
  Add(1, 10);
  RequestList list = queue_.TakeAll(1);
  EXPECT_EQ(list.PopFront(), &requests_[1]);
  EXPECT_EQ(list.PopFront(), &requests_[2]);
  EXPECT_TRUE(list.empty());
  EXPECT_EQ(LetIn(), (std::vector<std::size_t>{0}));
  EXPECT_TRUE(queue_.empty());
}

// A volume whose device ends a write when the test says so.
class SlowVolume : public ::testing::Test {
 protected:
  explicit SlowVolume(SimImage image = FormattedImage()) : opened_(TestMachine::Options(), {}, std::move(image)) {
    bytes_written_ = opened_.machine.volume->Status().bytes_written;
    opened_.machine.device.HoldSyncs(true);
    for (std::size_t i = 0; i < 30; ++i) {
      Append(1000 + 2000 * i, false);
      EndWrite();
    }
  }
  std::uint64_t Append(std::size_t bytes, bool yields, bool is_patient = false) {
    bodies_.emplace_back(bytes, 'b');
    AppendRequest& request =
        requests_.emplace_back(AppendRequest{.stream = is_patient ? Stream::kParked : Stream::kMailbox,
                                             .patient = is_patient,
                                             .yields = yields,
                                             .key = TestKey(requests_.size() + 1),
                                             .body = {bodies_.back()}});
    const std::uint64_t number = requests_.size();
    request.done = [this, number](const base::Result<Location>& location) {
      ASSERT_TRUE(location.has_value()) << location.error().message();
      done_.push_back(number);
    };
    opened_.machine.volume->Append(&request);
    return number;
  }
  // Lets the device end what it holds, and hold what comes then. Which records that were.
  std::vector<std::uint64_t> EndWrite() {
    RunReady(opened_.machine.context);
    const VolumeStatus before = opened_.machine.volume->Status();
    opened_.machine.clock.Advance(std::chrono::duration_cast<std::chrono::microseconds>(
        kSlow.For(static_cast<std::size_t>(before.bytes_written - bytes_written_))));
    bytes_written_ = before.bytes_written;
    done_.clear();
    opened_.machine.device.HoldSyncs(false);
    RunUntil(opened_.machine.context, [&] { return opened_.machine.volume->Status().commits > before.commits; });
    opened_.machine.device.HoldSyncs(true);
    RunReady(opened_.machine.context);
    return done_;
  }

  std::uint64_t bytes_written_ = 0;
  std::deque<std::string> bodies_;
  std::deque<AppendRequest> requests_;
  std::vector<std::uint64_t> done_;
  OpenVolume opened_;
};

TEST_F(SlowVolume, SmallRecordsPassLargeOnesThatYield) {
  Append(1000, false);
  RunReady(opened_.machine.context);
  std::vector<std::uint64_t> large;
  for (int i = 0; i < 4; ++i) large.push_back(Append(200'000, true));
  large.push_back(Append(200'000, false, true));
  const std::uint64_t small = Append(1000, false);
  EndWrite();
  const std::vector<std::uint64_t> next = EndWrite();
  EXPECT_THAT(next, testing::Contains(small));
  EXPECT_EQ(next.size(), 2u) << "and one of the large ones";
  std::size_t ended = next.size() - 1;
  while (ended < large.size()) ended += EndWrite().size();
  EXPECT_EQ(ended, large.size());
}

TEST_F(SlowVolume, HasSpareTimeUnlessMuchIsToBeWritten) {
  const Volume& volume = *opened_.machine.volume;
  EXPECT_TRUE(volume.HasSpareTime());
  Append(1000, false);
  EXPECT_TRUE(volume.HasSpareTime());
  const std::uint64_t large = Append(200'000, true);
  do {
    EXPECT_FALSE(volume.HasSpareTime());
  } while (std::ranges::count(EndWrite(), large) == 0);
  EXPECT_TRUE(volume.HasSpareTime());
}

// Many blocks have room in a segment, so that one may follow the other without an end.
class SlowVolumeOfLargeSegments : public SlowVolume {
 protected:
  static constexpr std::uint32_t kSegmentBytes = 32u << 20;
  SlowVolumeOfLargeSegments() : SlowVolume(FormattedImage((2u << 20) + 16ull * kSegmentBytes, kSegmentBytes)) {}
};

TEST_F(SlowVolumeOfLargeSegments, WhatYieldsIsWrittenThoughOthersAlwaysFillABlock) {
  Append(1000, false);
  RunReady(opened_.machine.context);
  const std::uint64_t large = Append(200'000, true);
  // It is let in behind what waits by then: some writes more where the device ends them one at a time.
  constexpr int kWritesMax = 30;
  int writes = 0;
  for (bool is_written = false; !is_written && writes < kWritesMax; ++writes) {
    for (int i = 0; i < 40; ++i) Append(100'000, false);
    is_written = std::ranges::count(EndWrite(), large) > 0;
  }
  EXPECT_LT(writes, kWritesMax);
}

TEST_F(SlowVolume, ClosesWithAllThatYieldedWritten) {
  for (int i = 0; i < 5; ++i) Append(200'000, true);
  done_.clear();
  opened_.machine.device.HoldSyncs(false);
  ASSERT_TRUE(opened_.machine.Close());
  EXPECT_EQ(done_.size(), 5u);
}

}  // namespace
}  // namespace mffs
