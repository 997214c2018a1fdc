// MailQueue: mail that waits while the routes change.
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace queue {
namespace {

using ::testing::ElementsAre;

class MailQueueRoutesTest : public ::testing::Test {
 protected:
  ~MailQueueRoutesTest() override { rig_.Shut(false); }

  MailQueue& queue() { return *rig_.queue; }
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(rig_.context, std::move(task));
  }
  QueueId Add(std::vector<std::string> recipients) {
    return Run(EnqueueText(&queue(), EnvelopeTo(std::move(recipients)), "text")).value();
  }
  Claim Take() { return Run(queue().NextClaim()); }
  void PutOff(const Claim& claim) {
    std::vector<RecipientOutcome> outcomes;
    for (const std::uint32_t recipient : claim.recipients) outcomes.push_back({recipient, Outcome::kRetryLater, "451"});
    EXPECT_TRUE(Run(queue().Record(claim, std::move(outcomes))).has_value());
  }
  // The names of those that mail waits for.
  std::vector<std::string> Destinations() const {
    std::vector<std::string> names;
    for (const DestinationStatus& status : rig_.queue->Destinations()) names.push_back(status.destination);
    return names;
  }
  void ChangeRoute(const std::string& domain, const std::string& destination) {
    routes_[domain] = destination;
    Run(queue().RouteAnew());
  }

  base::SimClock clock_;
  std::map<std::string, std::string> routes_{{"a.test", "old"}, {"b.test", "old"}, {"c.test", "other"}};
  QueueRig rig_{&clock_, std::nullopt, {.retry = {.jitter_percent = 0}}, {}, [this](const std::string& recipient) {
                  return routes_.at(RouteByDomain(recipient));
                }};
};

TEST_F(MailQueueRoutesTest, WhatWaitsGoesTheNewWayAtItsNextAttempt) {
  Add({"x@a.test"});
  PutOff(Take());
  ChangeRoute("a.test", "new");
  EXPECT_THAT(Destinations(), ElementsAre("new"));
  clock_.Advance(std::chrono::seconds(60));
  const Claim claim = Take();
  EXPECT_EQ(claim.destination, "new");
  EXPECT_EQ(claim.attempts, 1u);
}

TEST_F(MailQueueRoutesTest, RecipientsOfOneMailPartAndMeet) {
  const QueueId id = Add({"x@a.test", "y@b.test", "z@c.test"});
  ChangeRoute("b.test", "other");
  EXPECT_THAT(Destinations(), ElementsAre("old", "other"));
  const Claim first = Take();
  EXPECT_THAT(first.recipients, ElementsAre(0));
  const Claim second = Take();
  EXPECT_EQ(second.destination, "other");
  EXPECT_THAT(second.recipients, ElementsAre(1, 2));
  queue().GiveBack(first);
  queue().GiveBack(second);
  ASSERT_TRUE(Run(queue().Remove(id)).has_value());
  EXPECT_THAT(Destinations(), ElementsAre());
}

TEST_F(MailQueueRoutesTest, WhatACourierHasGoesTheNewWayOnceHeBringsItBack) {
  const QueueId id = Add({"x@a.test", "y@b.test"});
  const Claim claim = Take();
  EXPECT_THAT(claim.recipients, ElementsAre(0, 1));
  ChangeRoute("a.test", "new");
  EXPECT_THAT(Destinations(), ElementsAre("old"));
  queue().Report(claim, Reach::kReached, "");
  ASSERT_TRUE(
      Run(queue().Record(claim, {{0, Outcome::kRetryLater, "451"}, {1, Outcome::kDelivered, "250"}})).has_value());
  EXPECT_EQ(queue().Show(id)->recipients[0].destination, "new");
  clock_.Advance(std::chrono::seconds(60));
  EXPECT_EQ(Take().destination, "new");
}

TEST_F(MailQueueRoutesTest, WhoJoinedWhatACourierHasIsRoutedAnewWithIt) {
  const QueueId id = Add({"x@a.test", "z@c.test"});
  const Claim claim = Take();
  EXPECT_THAT(claim.recipients, ElementsAre(0));
  ChangeRoute("c.test", "old");
  ChangeRoute("c.test", "new");
  queue().GiveBack(claim);
  EXPECT_EQ(queue().Show(id)->recipients[0].destination, "old");
  EXPECT_EQ(queue().Show(id)->recipients[1].destination, "new");
}

}  // namespace
}  // namespace queue
