// Which read waits at the gate, and for what.
#include "mffs/read/read_gate.h"

#include <deque>

#include <gtest/gtest.h>

#include "async/testing.h"

namespace mffs {
namespace {

class ReadGateTest : public testing::Test {
 protected:
  ReadGate::Turn& Ask(std::uint64_t bytes) { return turns_.emplace_back(&gate_, bytes); }

  asio::io_context context_;
  bool is_behind_ = true;
  ReadGate gate_{context_.get_executor(), std::chrono::milliseconds(10), [this] { return is_behind_; }};
  std::deque<ReadGate::Turn> turns_;
};

TEST_F(ReadGateTest, AReadOfAnySizeBeginsAlone) {
  EXPECT_FALSE(gate_.is_reading());
  EXPECT_TRUE(Ask(10 * base::slow::kReadBytesMax).has_come());
  EXPECT_TRUE(gate_.is_reading());
  turns_.clear();
  EXPECT_FALSE(gate_.is_reading());
}

TEST_F(ReadGateTest, NoReadPassesOneThatWaits) {
  Ask(base::slow::kReadBytesMax);
  const ReadGate::Turn& large = Ask(base::slow::kReadBytesMax);
  const ReadGate::Turn& small = Ask(1);
  turns_.pop_front();
  EXPECT_TRUE(large.has_come());
  EXPECT_FALSE(small.has_come());
  is_behind_ = false;
  const ReadGate::Turn& late = Ask(1);
  EXPECT_FALSE(late.has_come());
  turns_.pop_front();
  EXPECT_TRUE(small.has_come() && late.has_come());
}

TEST_F(ReadGateTest, OneThatIsGivenUpLeavesTheLine) {
  Ask(base::slow::kReadBytesMax);
  Ask(base::slow::kReadBytesMax);
  turns_.pop_back();
  const ReadGate::Turn& next = Ask(1);
  EXPECT_FALSE(next.has_come());
  turns_.pop_front();
  EXPECT_TRUE(next.has_come());
}

// Else each reader of a disk that hangs would wait for the deadlines of all before it.
TEST_F(ReadGateTest, NobodyWaitsForEver) {
  Ask(base::slow::kReadBytesMax);
  ReadGate::Turn& second = Ask(1);
  async::RunTask(context_, second.Await());
  EXPECT_TRUE(second.has_come());
}

}  // namespace
}  // namespace mffs
