#include "deliver/local/claimed_invitation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "deliver/local/local_courier.h"
#include "deliver/testing.h"

namespace deliver {
namespace {

class ClaimedInvitationTest : public testing::Test {
 protected:
  TestBed bed_;
  collections::Collections collections_{bed_.mailboxes(), &bed_.node().clock()};
  const scheduling::World world_{.collections = &collections_, .addresses = nullptr};
};

TEST_F(ClaimedInvitationTest, ATemporaryFailureDefersOnlyYoungMail) {
  bed_.Enqueue({kAlice});
  queue::Claim claim = bed_.NextClaim();
  ClaimedInvitation invitation(&world_, base::Error(base::Errc::kBusy, "too busy"));
  EXPECT_FALSE(bed_.node().Run(invitation.Apply(&claim, 0, std::string(kAlice))));
  claim.queued_at -= ClaimedInvitation::kRetriedFor;
  EXPECT_TRUE(bed_.node().Run(invitation.Apply(&claim, 0, std::string(kAlice))));
  queue::RecipientOutcome outcome{0, queue::Outcome::kDelivered, "2.0.0"};
  invitation.Explain(&outcome);
  EXPECT_EQ(queue::Render(outcome.ToAttempt(), queue::Reader::kAdministrator),
            "2.0.0 {calendar: not applied, an error of the server}");
}

TEST_F(ClaimedInvitationTest, AMailIsNotFiledUnseenAfterOneFailedRead) {
  // A mail of this size is read from the device.
  bed_.Enqueue({kAlice}, "Content-Type: text/calendar\r\n\r\n" + std::string(300u << 10, 'x') + "\r\n");
  const queue::Claim claim = bed_.NextClaim();
  LocalCourier courier(bed_.queue(), bed_.mailboxes(), &bed_.node().clock(), {});
  courier.SetScheduling(&world_);
  bed_.node().device().Plant({.kind = mffs::PlantedFault::Kind::kFail, .on = mffs::SimOperation::kRead});
  std::vector<queue::RecipientOutcome> outcomes;
  for (int attempt = 0; attempt < 2; ++attempt) bed_.node().Run(courier.Deliver(claim, &outcomes));
  EXPECT_EQ(outcomes.at(0).outcome, queue::Outcome::kRetryLater) << outcomes.at(0).answer;
  EXPECT_THAT(queue::Render(outcomes.at(1).ToAttempt(), queue::Reader::kAdministrator),
              testing::HasSubstr("{calendar: "));
}

}  // namespace
}  // namespace deliver
