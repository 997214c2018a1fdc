// A message for many on its way to the leaders of two partitions on another node.
#include "gateway/named_mails.h"

#include <gtest/gtest.h>

#include "async/hop.h"
#include "gateway/client.h"
#include "gateway/router.h"
#include "queue/testing.h"
#include "replog/shared_messages.h"
#include "store/inbox_testing.h"

namespace gateway {
namespace {

class NamedMailsTest : public testing::TestWithParam<std::size_t> {
 protected:
  static constexpr NodeNumber kNear{1};
  static constexpr NodeNumber kFar{2};
  static constexpr std::array kRecipients{"alice@example.test", "bob@example.test"};

  NamedMailsTest() {
    for (const replog::PartitionId partition : MailboxPartitions(near_.log())) {
      near_router_.leaders().Set(partition, kFar, false);
    }
    for (const char* const address : kRecipients) accounts_.push_back(far_.AddAccount(address).id);
    base::Random random(GetParam());
    while (text_.size() < GetParam()) text_ += static_cast<char>('a' + random.Below(26));
  }
  ~NamedMailsTest() override {
    near_.Run(near_router_.Stop());
    far_.Run(far_router_.Stop());
  }

  static store::TestNodeOptions NodeWithQueue(queue::MailQueue** queue, bool packs) {
    return {.log = {.packs = packs}, .make_queue = queue::MakeQueueInto(queue)};
  }
  Router::World WorldOf(store::TestNode* node, NodeNumber own) {
    return {.executor = node->executor(),
            .log = &node->log(),
            .store = &node->store(),
            .clock = &node->clock(),
            .send = std::bind_front(&NamedMailsTest::Carry, this),
            .own_number = [own] { return own; }};
  }
  async::Task<base::Result<std::string>> Carry(NodeNumber to, std::string question) {
    bytes_sent_ += question.size();
    if (to == kNear && is_pull_lost_) co_return base::Error(base::Errc::kClosed, "the link has ended");
    Router& router = to == kFar ? far_router_ : near_router_;
    const async::Executor there = (to == kFar ? far_ : near_).executor();
    std::string answer = co_await async::hop::Cross<std::string>(
        there, std::bind_front(&RpcServer::Answer, &router.server(), std::move(question)), false);
    bytes_sent_ += answer.size();
    co_return answer;
  }
  template <class T>
  T RunOnBothNodes(async::Task<T> task) {
    std::optional<T> result;
    asio::co_spawn(near_.executor(), std::move(task),
                   [&result](const std::exception_ptr&, T value) { result = std::move(value); });
    while (!result.has_value()) {
      for (store::TestNode* const node : {&near_, &far_}) {
        node->context().restart();
        node->context().poll();
      }
    }
    return *std::move(result);
  }

  replog::SharedMessages::Message Share() {
    const replog::Body plain = near_.MakeBody(text_);
    return near_.Do(client_.MakeShared(&plain)).shared();
  }
  // As if the near node had made it from that mail of the far node's queue.
  replog::SharedMessages::Message ShareQueued(std::string queued_text) {
    const mail::Envelope envelope{.id = "m1", .sender = "", .recipients = {{.address = kRecipients[0]}}};
    far_.Do(queue::EnqueueText(far_queue_, envelope, std::move(queued_text)));
    const queue::Claim claim = far_.Run(far_queue_->NextClaim());
    const replog::SharedName name{.size_bytes = text_.size(), .queue = claim.id.partition, .body = claim.body.id};
    replog::SharedMessages* const shared = &near_.log().shared_messages();
    return near_.Do(
        shared->Make({}, name, std::bind_front(&replog::SharedMessages::Read, shared, Share()), mffs::Need::kAccepted));
  }
  store::Delivery DeliveryTo(const char* address, const replog::SharedMessages::Message& message) {
    store::Delivery delivery;
    delivery.targets.push_back({.address = address, .delivery_id = near_.RandomDeliveryId(), .prefix = ""});
    delivery.body = replog::Body::Of(message);
    return delivery;
  }
  void ExpectDelivered(const replog::SharedMessages::Message& message) {
    for (const char* const address : kRecipients)
      ASSERT_TRUE(RunOnBothNodes(client_.Deliver(DeliveryTo(address, message))));
    for (const store::AccountId account : accounts_)
      EXPECT_TRUE(store::MailsOfInbox(far_, account) == std::vector{text_});
  }
  // How often the message has crossed the link.
  std::size_t Crossings() const { return bytes_sent_ / text_.size(); }

  queue::MailQueue* near_queue_ = nullptr;
  queue::MailQueue* far_queue_ = nullptr;
  store::TestNode near_{NodeWithQueue(&near_queue_, true)};
  // As a node that has just joined, it would not begin to pack by itself.
  store::TestNode far_{NodeWithQueue(&far_queue_, false)};
  Router near_router_{WorldOf(&near_, kNear)};
  Router far_router_{WorldOf(&far_, kFar)};
  Client client_{{.executor = near_.executor(), .log = &near_.log(), .store = &near_.store(), .router = &near_router_}};
  std::vector<store::AccountId> accounts_;
  std::string text_ = "Subject: for many\r\n\r\n";
  std::size_t bytes_sent_ = 0;
  bool is_pull_lost_ = false;
};

TEST_P(NamedMailsTest, CrossesTheLinkOnce) {
  ExpectDelivered(Share());
  EXPECT_EQ(Crossings(), 1U);
}

TEST_P(NamedMailsTest, DoesNotCrossToANodeWithTheQueuedMail) {
  ExpectDelivered(ShareQueued(text_));
  EXPECT_EQ(Crossings(), 0U);
}

TEST_P(NamedMailsTest, IsPulledIfTheHintLeadsToAnotherMail) {
  ExpectDelivered(ShareQueued(std::string(text_.size(), 'x')));
  EXPECT_EQ(Crossings(), 1U);
}

TEST_P(NamedMailsTest, OfAClientIsPulledBeforeItsCall) {
  ASSERT_TRUE(RunOnBothNodes(client_.DeliverDirectly(DeliveryTo(kRecipients[0], Share()), {})));
  EXPECT_TRUE(store::MailsOfInbox(far_, accounts_[0]) == std::vector{text_});
  EXPECT_EQ(Crossings(), 1U);
}

TEST_P(NamedMailsTest, IsSentWithEachCallIfThePullFails) {
  is_pull_lost_ = true;
  ExpectDelivered(Share());
  EXPECT_EQ(Crossings(), 2U);
}

INSTANTIATE_TEST_SUITE_P(SmallAndInParts, NamedMailsTest, testing::Values(40'000, 1'400'000));

}  // namespace
}  // namespace gateway
