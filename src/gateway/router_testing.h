// For tests: two nodes with a store each. The near one asks, and the far one leads all partitions.
#pragma once

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "async/deadline.h"
#include "gateway/client.h"
#include "gateway/router.h"
#include "store/inbox_testing.h"
#include "store/testing.h"

namespace gateway {

class RouterTest : public testing::Test {
 protected:
  static constexpr NodeNumber kFar{2};
  static constexpr const char* kAnn = "ann@example.test";

  // What becomes of a question.
  enum class Fate : std::uint8_t { kAnswered, kNotSent, kQuestionLost, kAnswerLost, kRefused, kNotKnown };

  RouterTest() {
    for (const replog::PartitionId partition : MailboxPartitions(near_.log()))
      router_.leaders().Set(partition, kFar, false);
    account_ = far_.AddAccount(kAnn).id;
    inbox_ = far_.Do(far_.store().FindMailbox(account_, "INBOX")).id;
  }
  ~RouterTest() override {
    near_.Run(router_.Stop());
    far_.Run(far_router_.Stop());
  }

  base::Result<store::Delivered> DeliverText(const std::string& text, std::size_t names = 1) {
    store::Delivery delivery;
    delivery.internal_date = base::WallTimeOf(++mails_);
    delivery.targets.assign(names, {.address = kAnn, .delivery_id = {}, .prefix = ""});
    delivery.body = near_.MakeBody(text);
    store::DeliveryOrigin origin;
    origin.mark = "the same for equal mails";
    return near_.Run(client_.DeliverDirectly(std::move(delivery), std::move(origin)));
  }
  std::vector<std::string> Inbox() { return store::MailsOfInbox(far_, account_); }
  replog::PartitionId partition() const { return store::PartitionOf(account_); }

  static Router::World WorldOf(store::TestNode* node, gateway::Send send, RecentTracker* recent = nullptr) {
    return {node->executor(), &node->log(), &node->store(), &node->clock(), std::move(send), nullptr, {}, recent};
  }
  async::Task<base::Result<std::string>> Send(std::string question) {
    const Fate fate = fates_.empty() ? Fate::kAnswered : fates_.front();
    if (!fates_.empty()) fates_.pop_front();
    if (fate == Fate::kNotSent) co_return base::Error(base::Errc::kBusy, "no link");
    if (fate == Fate::kQuestionLost) co_return base::Error(base::Errc::kClosed, "the link has ended");
    if (fate == Fate::kRefused) co_return Refusal(base::Error(base::Errc::kNoSpace, "the volume is full"));
    if (fate == Fate::kNotKnown) co_return UnknownCallAnswer();
    questions_.push_back(question);
    last_answer_ = far_.Run(far_router_.server().Answer(std::move(question)));
    if (fate == Fate::kAnswerLost) co_return base::Error(base::Errc::kClosed, "the link has ended");
    co_return last_answer_;
  }

  async::Task<void> LeadWhenAsked() {
    while (questions_.empty()) co_await async::Sleep(std::chrono::milliseconds(1));
    far_router_.leaders().Set(partition(), kThisNode, true);
    router_.leaders().Set(partition(), kFar, false);
  }

  async::Task<void> HandOverWhenAsked() {
    while (questions_.empty()) co_await async::Sleep(std::chrono::milliseconds(1));
    router_.leaders().SetServes(false);
    far_router_.leaders().Set(partition(), kThisNode, true);
  }

  store::TestNode near_;
  store::TestNode far_;
  Router router_{WorldOf(&near_, [this](NodeNumber, std::string question) { return Send(std::move(question)); })};
  RecentTracker far_recent_;
  Router far_router_{WorldOf(&far_, nullptr, &far_recent_)};
  Client client_{{.executor = near_.executor(), .log = &near_.log(), .store = &near_.store(), .router = &router_}};
  store::AccountId account_;
  store::MailboxId inbox_;
  std::deque<Fate> fates_;  // Of the next ones.
  std::vector<std::string> questions_;
  std::string last_answer_;
  std::int64_t mails_ = 0;
};

}  // namespace gateway
