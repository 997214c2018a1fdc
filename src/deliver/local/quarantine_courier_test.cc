#include "deliver/local/quarantine_courier.h"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/given.h"
#include "deliver/local/local_courier.h"
#include "deliver/testing.h"
#include "gateway/queues.h"

namespace deliver {
namespace {

using queue::Outcome;
using queue::RecipientState;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class HeldCourierTest : public ::testing::Test {
 protected:
  HeldCourierTest() { bed_.node().Do(key_.Ensure()); }

  queue::QueueId Hold() {
    mail::Envelope envelope{
        .id = "held", .sender = "spammer@remote.test", .recipients = {{.address = std::string(kAlice)}}};
    envelope.cls = mail::Class::kHeld;
    return bed_.node().Do(queue::EnqueueText(bed_.queue(), std::move(envelope), "Subject: held\r\n\r\n"));
  }
  std::string AddressFor(queue::QueueId mail) {
    held::ReleaseName name{.mail = mail, .recipient = 0, .proof = {}};
    name.proof = held::ProofOf(key_.bytes(), name, "held", kAlice);
    return name.ToString() + "@example.test";
  }
  // What becomes of a mail to this address.
  queue::RecipientOutcome Write(const std::string& address, const std::string& text) {
    bed_.Enqueue({address}, text);
    std::vector<queue::RecipientOutcome> outcomes;
    const queue::Claim claim = bed_.NextClaim();
    bed_.node().Run(courier_.Deliver(claim, &outcomes));
    EXPECT_THAT(outcomes, SizeIs(1));
    bed_.node().Do(bed_.queue()->Remove(claim.id));
    bed_.queue()->GiveBack(claim);
    return outcomes.at(0);
  }

  TestBed bed_;
  held::ReleaseKey key_{&bed_.node().store()};
  LocalCourier mailboxes_{bed_.queue(), bed_.mailboxes(), &bed_.node().clock(), {}};
  const gateway::Queues queues_{bed_.queue(), nullptr};
  held::Releases releases_{{.show = std::bind_front(&gateway::Queues::Show, queues_),
                            .release = std::bind_front(&gateway::Queues::Release, queues_),
                            .key = &key_,
                            .owner_of = [this](const std::string& recipient, base::WallTime) {
                              return async::Given(base::Result<std::string>(mailboxes_.AccountOf(recipient)));
                            }}};
  QuarantineCourier courier_{bed_.queue(), &releases_, &bed_.node().clock(), &mailboxes_};
};

TEST_F(HeldCourierTest, ReleasesOnceAndNotForPrograms) {
  const queue::QueueId held = Hold();
  const std::string address = AddressFor(held);
  const auto automatic = Write(address, "Subject: away\r\nAuto-Submitted: auto-replied (vacation)\r\n\r\n");
  EXPECT_EQ(automatic.outcome, Outcome::kDelivered);
  EXPECT_THAT(automatic.answer, HasSubstr("releases nothing"));
  EXPECT_EQ(bed_.queue()->Show(held)->recipients[0].state, RecipientState::kHeld);

  const auto wanted = Write(address, "Auto-Submitted: no\r\n\r\n");
  EXPECT_EQ(wanted.outcome, Outcome::kDelivered) << wanted.answer;
  EXPECT_EQ(bed_.queue()->Show(held)->recipients[0].state, RecipientState::kWaiting);
  bed_.node().Do(bed_.queue()->Remove(held));

  const auto repeated = Write(address, "\r\n");
  EXPECT_EQ(repeated.outcome, Outcome::kRejected);
  EXPECT_THAT(repeated.answer, HasSubstr("5.7.1 That mail is not in quarantine any more"));
}

TEST_F(HeldCourierTest, BringsOtherMailToItsMailbox) {
  EXPECT_EQ(Write(std::string(kAlice), "Subject: s\r\n\r\n").outcome, Outcome::kDelivered);
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
}

}  // namespace
}  // namespace deliver
