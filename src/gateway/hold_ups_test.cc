#include "gateway/hold_ups.h"

#include <gtest/gtest.h>

#include "replog/body.h"

namespace gateway {
namespace {

using namespace std::chrono_literals;

class HoldUpsTest : public testing::Test {
 protected:
  static constexpr replog::PartitionId kOne{1};
  static constexpr replog::PartitionId kLast{3};

  void Pass(replog::PartitionId partition, std::chrono::milliseconds took) {
    const HoldUps::Passage mail(&hold_ups_, partition, 100);
    clock_.Advance(took);
  }

  base::SimClock clock_;
  HoldUps hold_ups_{&clock_, 4};
};

TEST_F(HoldUpsTest, OneMailThatWaitsASecondHoldsItsPartitionUpThoughOthersPass) {
  const HoldUps::Passage mail(&hold_ups_, kLast, 100);
  Pass(kLast, 999ms);
  EXPECT_FALSE(hold_ups_.IsHeldUp(kLast));
  Pass(kLast, 1ms);
  EXPECT_TRUE(hold_ups_.IsHeldUp(kLast));
  EXPECT_FALSE(hold_ups_.IsHeldUp(kOne));
}

TEST_F(HoldUpsTest, ALateMailCountsUntilAQuickOneComesOrItIsForgotten) {
  Pass(kOne, 1s);
  EXPECT_TRUE(hold_ups_.IsHeldUp(kOne));
  Pass(kOne, 10ms);
  EXPECT_FALSE(hold_ups_.IsHeldUp(kOne));
  Pass(kOne, 1s);
  clock_.Advance(base::slow::kPartitionSlowFor - 1ms);
  EXPECT_TRUE(hold_ups_.IsHeldUp(kOne));
  clock_.Advance(1ms);
  EXPECT_FALSE(hold_ups_.IsHeldUp(kOne));
}

TEST_F(HoldUpsTest, TheQueueOfOneSlowNodeIsHeldUpAndExcusesNoMailbox) {
  const replog::PartitionId slow(replog::kFirstQueuePartition.value() + replog::kPartitionsOfAQueue);
  const HoldUps::Passage mail(&hold_ups_, kOne, 100);
  const HoldUps::Passage queued(&hold_ups_, slow, 100);
  clock_.Advance(2s);
  EXPECT_FALSE(hold_ups_.IsHeldUp(slow));
  Pass(slow.Next(), 10ms);
  EXPECT_TRUE(hold_ups_.IsHeldUp(slow));
  EXPECT_TRUE(hold_ups_.IsHeldUp(kOne));
}

TEST_F(HoldUpsTest, QueuesThatRefuseAreHeldUpAndOneThatDoesNotStillHelps) {
  const replog::PartitionId first(replog::kFirstQueuePartition.value() + replog::kPartitionsOfAQueue);
  for (const replog::PartitionId full : {kOne, first, first.Next()})
    HoldUps::Passage(&hold_ups_, full, 100).WasRefused();
  EXPECT_TRUE(hold_ups_.IsHeldUp(first));
  EXPECT_FALSE(hold_ups_.IsHeldUp(kOne));
  Pass(first.Next().Next(), 10ms);
  EXPECT_TRUE(hold_ups_.IsHeldUp(kOne));
}

TEST_F(HoldUpsTest, NothingIsHeldUpThatIsAboutAsSlowAsTheQueue) {
  const HoldUps::Passage mail(&hold_ups_, kOne, 100);
  Pass(replog::kFirstQueuePartition, 1s);
  clock_.Advance(3s);
  EXPECT_FALSE(hold_ups_.IsHeldUp(kOne));
  clock_.Advance(1ms);
  EXPECT_TRUE(hold_ups_.IsHeldUp(kOne));
}

TEST_F(HoldUpsTest, ARefusalCountsWhateverPassesUnlessTheQueueRefusesToo) {
  HoldUps::Passage(&hold_ups_, kOne, 100).WasRefused();
  Pass(kOne, 1ms);
  EXPECT_TRUE(hold_ups_.IsHeldUp(kOne));
  HoldUps::Passage(&hold_ups_, replog::kFirstQueuePartition, 100).WasRefused();
  EXPECT_FALSE(hold_ups_.IsHeldUp(kOne));
}

TEST_F(HoldUpsTest, ALargeMailMayTakeLonger) {
  const HoldUps::Passage mail(&hold_ups_, kOne, 40 * replog::BodyWriter::kPartBytes);
  clock_.Advance(11s - 1ms);
  EXPECT_FALSE(hold_ups_.IsHeldUp(kOne));
  clock_.Advance(1ms);
  EXPECT_TRUE(hold_ups_.IsHeldUp(kOne));
}

}  // namespace
}  // namespace gateway
