// MailQueue: a busy mailbox, sender or list lets others' mail go first.
#include <algorithm>

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace queue {
namespace {

async::Task<void> TakeAllDue(MailQueue* queue, std::vector<Claim>* claims) {
  for (;;) claims->push_back(co_await queue->NextClaim());
}

class MailQueueSharesTest : public ::testing::Test {
 protected:
  ~MailQueueSharesTest() override { rig_.Shut(false); }

  void Add(const std::string& sender, std::vector<std::string> recipients, mail::Class cls = mail::Class::kNormal,
           const std::string& client_ip = "192.0.2.1") {
    mail::Envelope envelope = EnvelopeTo(std::move(recipients), cls);
    envelope.sender = sender;
    envelope.client_ip = client_ip;
    const auto id = async::RunTask(rig_.context, EnqueueText(rig_.queue.get(), std::move(envelope), "text"));
    ASSERT_TRUE(id.has_value()) << id.error().message();
    clock_.Advance(std::chrono::microseconds(1));
  }
  // Whom the mails are for that can go now, in their order.
  std::vector<std::string> Order() {
    std::vector<Claim> claims;
    async::TaskGroup group(rig_.context.get_executor(), "taker");
    group.Spawn(TakeAllDue(rig_.queue.get(), &claims));
    rig_.context.restart();
    rig_.context.poll();
    async::RunTask(rig_.context, group.Stop());
    std::vector<std::string> order;
    for (const Claim& claim : claims) order.push_back(claim.envelope.recipients.front().address);
    return order;
  }
  static std::size_t PlaceOf(const std::vector<std::string>& order, const std::string& address) {
    return static_cast<std::size_t>(std::ranges::find(order, address) - order.begin());
  }

  base::SimClock clock_;
  QueueRig rig_{&clock_, std::nullopt, {.destinations = {.claims_max = 1000}}};
};

TEST_F(MailQueueSharesTest, AMailboxThatGetsAFloodKeepsNoOtherWaiting) {
  for (int i = 0; i < 80; ++i) Add("sender" + std::to_string(i) + "@far.test", {"busy@x.test"});
  Add("bob@far.test", {"ann@x.test"});
  const std::vector<std::string> order = Order();
  ASSERT_EQ(order.size(), 81u);
  EXPECT_EQ(PlaceOf(order, "ann@x.test"), 50u);  // After what is within the budget of the busy one.
}

TEST_F(MailQueueSharesTest, NorDoTwoThatGetItTogether) {
  for (int i = 0; i < 80; ++i) Add("sender" + std::to_string(i) + "@far.test", {"busy@x.test", "deputy@x.test"});
  Add("bob@far.test", {"ann@x.test", "busy@x.test"});
  EXPECT_EQ(PlaceOf(Order(), "ann@x.test"), 50u);
}

TEST_F(MailQueueSharesTest, NorDoesOneWhoseMailIsJudgedFromTheQueue) {
  std::vector<QueueId> ids;
  for (int i = 0; i <= 80; ++i) {
    mail::Envelope envelope = EnvelopeTo({i < 80 ? "busy@x.test" : "ann@x.test"}, mail::Class::kUnjudged);
    envelope.sender = "sender" + std::to_string(i) + "@far.test";
    ids.push_back(*async::RunTask(rig_.context, EnqueueText(rig_.queue.get(), std::move(envelope), "text")));
    clock_.Advance(std::chrono::microseconds(1));
  }
  for (const QueueId id : ids) {
    ASSERT_TRUE(async::RunTask(rig_.context, rig_.queue->Judge(id, mail::Class::kNormal, "")).has_value());
  }
  EXPECT_EQ(PlaceOf(Order(), "ann@x.test"), 50u);
}

TEST_F(MailQueueSharesTest, ASenderOfMuchMailKeepsNoOtherWaiting) {
  for (int i = 0; i < 80; ++i) Add("list@far.test", {"user" + std::to_string(i) + "@x.test"});
  Add("bob@far.test", {"ann@x.test"});
  const std::vector<std::string> order = Order();
  ASSERT_EQ(order.size(), 81u);
  EXPECT_EQ(PlaceOf(order, "ann@x.test"), 50u);
}

TEST_F(MailQueueSharesTest, WhoSendsInAnothersNamePutsOnlyHisOwnMailBehind) {
  for (int i = 0; i < 80; ++i) {
    Add("bob@far.test", {"user" + std::to_string(i) + "@x.test"}, mail::Class::kNormal, "198.51.100.7");
  }
  Add("bob@far.test", {"ann@x.test"});
  EXPECT_EQ(PlaceOf(Order(), "ann@x.test"), 50u);
}

TEST_F(MailQueueSharesTest, AFloodOfSuspectMailPutsNoOtherMailOfItsRecipientBehind) {
  for (int i = 0; i < 80; ++i) {
    Add("spam" + std::to_string(i) + "@far.test", {"ann@x.test"}, mail::Class::kSuspect);
  }
  for (int i = 0; i < 3; ++i) Add("sender" + std::to_string(i) + "@far.test", {"eve@x.test"});
  Add("bob@far.test", {"ann@x.test"});
  const std::vector<std::string> order = Order();
  EXPECT_EQ(PlaceOf(order, "ann@x.test"), 3u);
}

TEST_F(MailQueueSharesTest, AMailToManyLetsSmallOnesGoFirst) {
  std::vector<std::string> members;
  for (int i = 0; i < 60; ++i) members.push_back("member" + std::to_string(i) + "@x.test");
  Add("list@far.test", members);
  Add("list@far.test", members);
  Add("bob@far.test", {"ann@x.test"});
  EXPECT_EQ(Order(), (std::vector<std::string>{"ann@x.test", "member0@x.test", "member0@x.test"}));
}

}  // namespace
}  // namespace queue
