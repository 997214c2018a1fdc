#include "gateway/queue_choice.h"

#include <algorithm>
#include <map>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace gateway {
namespace {

using mail::Class;
using testing::ElementsAre;
using testing::Key;

class QueueChoiceTest : public testing::Test {
 protected:
  // The queue of this number; that of number 1 is this node's.
  void Offer(std::uint32_t number, std::uint32_t busy_percent) {
    for (std::uint32_t n = 0; n < replog::kPartitionsOfAQueue; ++n) {
      queues_.push_back({.partition = replog::PartitionId(replog::kFirstQueuePartition.value() +
                                                          number * replog::kPartitionsOfAQueue + n),
                         .leader = number == 1 ? kThisNode : NodeNumber(number),
                         .is_offered = true,
                         .busy_percent = busy_percent});
    }
    choice_.Set(queues_);
  }
  // How many of a thousand mails go to which partition, counted from the first of the site; or to which queue.
  std::map<std::uint32_t, int> Spread(Class cls, bool stays = false,
                                      std::uint32_t together = replog::kPartitionsOfAQueue) {
    std::map<std::uint32_t, int> mails;
    for (int n = 0; n < 1000; ++n)
      mails[(choice_.Choose(cls, stays).value() - replog::kFirstQueuePartition.value()) / together] += 1;
    return mails;
  }

  std::vector<NodeQueue> queues_;
  base::SimClock clock_;
  HoldUps hold_ups_{&clock_, 1};
  QueueChoice choice_{&hold_ups_, 1};
};

TEST_F(QueueChoiceTest, TheSiteTakesWhatNoNodeOffersToTake) {
  EXPECT_THAT(Spread(Class::kNormal), ElementsAre(Key(0)));
  Offer(2, 0);
  Offer(3, 0);
  EXPECT_THAT(Spread(Class::kNormal), ElementsAre(Key(2), Key(3)));
  EXPECT_THAT(Spread(Class::kNormal, true), ElementsAre(Key(0)));
  for (NodeQueue& queue : queues_) queue.is_offered = false;
  choice_.Set(queues_);
  EXPECT_THAT(Spread(Class::kNormal), ElementsAre(Key(0)));
}

TEST_F(QueueChoiceTest, ANodeWithTimeKeepsItsMailAndPartsItByClass) {
  Offer(1, QueueChoice::kBusyPercent - 1);
  Offer(2, 0);
  EXPECT_THAT(Spread(Class::kNormal, false, 1), ElementsAre(Key(4), Key(5), Key(6)));
  EXPECT_THAT(Spread(Class::kSuspect, false, 1), ElementsAre(Key(7)));
}

TEST_F(QueueChoiceTest, ARecipientsQuarantineStaysInOnePartitionUnlessANewQueueTakesIt) {
  const auto places = [this] {
    std::vector<std::uint32_t> all(300);
    for (std::size_t n = 0; n < all.size(); ++n) {
      const replog::PartitionId chosen = choice_.Choose(Class::kHeld, n % 2 == 0, std::to_string(n) + "@example.test");
      all[n] = chosen.value() - replog::kFirstQueuePartition.value();
    }
    return all;
  };
  Offer(1, 0);
  Offer(2, 90);
  const std::vector<std::uint32_t> before = places();
  EXPECT_EQ(places(), before);
  Offer(3, 0);
  const std::vector<std::uint32_t> after = places();
  for (std::size_t n = 0; n < after.size(); ++n) EXPECT_THAT(after[n], testing::AnyOf(before[n], 15U));
  for (const std::uint32_t partition : {7U, 11U, 15U}) EXPECT_GT(std::ranges::count(after, partition), 60);
}

TEST_F(QueueChoiceTest, APartitionThatKeepsAMailWaitingGetsNoMore) {
  Offer(1, 0);
  const HoldUps::Passage waits(&hold_ups_, queues_[0].partition, 100);
  clock_.Advance(base::slow::kPartitionWait);
  const HoldUps::Passage quick(&hold_ups_, queues_[1].partition, 100);
  EXPECT_THAT(Spread(Class::kNormal, false, 1), ElementsAre(Key(5), Key(6)));
}

TEST_F(QueueChoiceTest, ABusyNodeGivesHalfOfTheDifferenceAndNothingToABusierOne) {
  Offer(1, 80);
  Offer(2, 40);
  EXPECT_NEAR(Spread(Class::kNormal)[2], 250, 50);
  EXPECT_THAT(Spread(Class::kNormal, true), ElementsAre(Key(1)));
  Offer(3, 80);
  EXPECT_THAT(Spread(Class::kNormal), ElementsAre(Key(1), Key(2)));
}

}  // namespace
}  // namespace gateway
