// The mail that a delivery causes, such as a redirect: it is queued once, however often the delivery is repeated.
#include <gtest/gtest.h>

#include "queue/mail_queue.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace queue {
namespace {

class FollowUps : public ::testing::Test {
 protected:
  ~FollowUps() override { node_->Shut(false); }
  void Restart(mffs::SimImage image) {
    node_ = std::make_unique<QueueRig>(&clock_, std::move(image), MailQueueOptions{});
  }
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(node_->context, std::move(task));
  }
  static async::Task<base::Result<>> Send(MailQueue* queue, QueueId cause, std::uint32_t recipient, std::uint8_t slot) {
    replog::BodyWriter writer = queue->NewNoticeBody();
    CO_RETURN_IF_ERROR(co_await writer.Write("away"));
    ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
    co_return co_await queue->FollowUp(cause, recipient, slot,
                                       {.envelope = EnvelopeTo({"far@y.test"}), .body = std::move(body)});
  }
  bool FollowUp(std::uint32_t recipient, std::uint8_t slot) {
    return Run(Send(node_->queue.get(), cause_, recipient, slot)).has_value();
  }
  std::uint64_t Queued() const { return node_->queue->Status().mails; }

  base::SimClock clock_;
  std::unique_ptr<QueueRig> node_ = std::make_unique<QueueRig>(&clock_, std::nullopt, MailQueueOptions{});
  QueueId cause_ = *Run(EnqueueText(node_->queue.get(), EnvelopeTo({"a@x.test", "b@x.test"}), "text"));
};

TEST_F(FollowUps, EachSlotOfEachRecipientQueuesOneMail) {
  for (int round = 0; round < 3; ++round) {
    ASSERT_TRUE(FollowUp(0, 0) && FollowUp(0, 7) && FollowUp(1, 0));
    EXPECT_EQ(Queued(), 4u) << "round " << round;
    if (round == 1) ASSERT_TRUE(Run(node_->log->SnapshotNow(cause_.partition)).has_value());
    Restart(node_->Shut(true));
  }
}

TEST_F(FollowUps, NoneFollowsADeliveryThatIsOver) {
  const Claim claim = Run(node_->queue->NextClaim());
  ASSERT_TRUE(Run(node_->queue->Record(
                      claim, std::vector<RecipientOutcome>{{.recipient = 0, .outcome = Outcome::kDelivered},
                                                           {.recipient = 1, .outcome = Outcome::kQuarantined}}))
                  .has_value());
  EXPECT_EQ(node_->queue->Show(cause_)->recipients.at(1).state, RecipientState::kHeld);
  ASSERT_TRUE(FollowUp(0, 0) && FollowUp(2, 0));
  EXPECT_EQ(Queued(), 1u);
}

}  // namespace
}  // namespace queue
