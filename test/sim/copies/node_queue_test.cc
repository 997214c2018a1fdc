// A partition of a node's queue is run by whoever leads it, and takes a mail once however often it is offered.
#include "gateway/router.h"
#include "mail_copies.h"

namespace cluster::replica {
namespace {

constexpr PartitionId kOwn{replog::kFirstQueuePartition.value() + replog::kPartitionsOfAQueue};

class NodeQueue : public MailCopies {
 protected:
  std::uint32_t AwaitLeader() {
    CHECK(Await([this] { return rig().LeaderOf(kOwn) != 0; }));
    return rig().LeaderOf(kOwn);
  }
  void Idle() {
    for (int step = 0; step < 20; ++step) rig().Step();
  }
  static mail::Envelope Envelope() {
    mail::Envelope envelope;
    envelope.sender = "sender@example.test";
    envelope.recipients.push_back({.address = "bob@example.org"});
    return envelope;
  }
  static Task<Result<replog::Body>> Body(queue::MailQueue* queue) {
    replog::BodyWriter writer = queue->NewBody(mail::Class::kNormal);
    CO_RETURN_IF_ERROR(co_await writer.Write("to be sent"));
    co_return co_await writer.Finish();
  }
  queue::QueueId Enqueue(std::uint32_t node) {
    return Do(QueueOf(node).EnqueueInto(kOwn, Envelope(), Do(Body(&QueueOf(node)))));
  }
  gateway::Router::World WorldOf(std::uint32_t node, gateway::Send send) {
    return {rig().executor(), rig().at(node).log.get(), &StoreOf(node), &clock_, std::move(send), &QueueOf(node)};
  }

  base::SimClock clock_;
};

TEST_F(NodeQueue, GivesClaimsOnlyWhereItIsLedAndRun) {
  rig().Found(kOwn, {1, 2, 3});
  const std::uint32_t first = AwaitLeader();
  const queue::QueueId id = Enqueue(first);
  async::TaskGroup workers(rig().executor(), "workers");
  std::array<std::optional<queue::Claim>, 3> claims;
  for (std::uint32_t node = 1; node <= 3; ++node) {
    workers.Spawn(Take(&QueueOf(node), &claims[node - 1]));
    if (node != first) rig().Run(QueueOf(node).Run(kOwn));
  }
  Idle();
  EXPECT_EQ(std::ranges::count_if(claims, [](const auto& claim) { return claim.has_value(); }), 0);
  EXPECT_EQ(QueueOf(first).Status().mails, 0u);
  EXPECT_EQ(QueueOf(first).StatusOf({&kOwn, 1}).mails, 1u);

  rig().Run(QueueOf(first).Run(kOwn));
  ASSERT_TRUE(Await([&] { return claims[first - 1].has_value(); }));
  EXPECT_EQ(QueueOf(first).CountClaimed(kOwn), 1u);
  QueueOf(first).GiveBack(*std::exchange(claims[first - 1], {}));
  QueueOf(first).Rest(kOwn);
  workers.Spawn(Take(&QueueOf(first), &claims[first - 1]));
  Idle();
  EXPECT_FALSE(claims[first - 1].has_value());
  rig().Run(QueueOf(first).Run(kOwn));
  ASSERT_TRUE(Await([&] { return claims[first - 1].has_value(); }));

  rig().CutPower(first);
  const std::uint32_t second = AwaitLeader();
  rig().Run(QueueOf(second).Run(kOwn));
  ASSERT_TRUE(Await([&] { return claims[second - 1].has_value(); }));
  EXPECT_EQ(claims[second - 1]->id, id);
  Do(QueueOf(second).Record(*claims[second - 1], {{.recipient = 0, .outcome = queue::Outcome::kDelivered}}));
  EXPECT_EQ(QueueOf(second).Status().mails, 0u);
  rig().Run(workers.Stop());
}

TEST_F(NodeQueue, GivesNoClaimOnceItsLeadHasGoneThoughNobodyHasSaidSo) {
  rig().Found(kOwn, {1, 2, 3});
  const std::uint32_t first = AwaitLeader();
  rig().Run(QueueOf(first).Run(kOwn));
  Enqueue(first);
  const std::uint32_t second = first % 3 + 1;
  ASSERT_TRUE(Await([&] {
    rig().at(first).replicas->HandOver(kOwn, NodeId(second));
    return rig().LeaderOf(kOwn) == second;
  }));
  async::TaskGroup workers(rig().executor(), "workers");
  std::optional<queue::Claim> claim;
  workers.Spawn(Take(&QueueOf(first), &claim));
  Idle();
  EXPECT_FALSE(claim.has_value());
  rig().Run(workers.Stop());
}

// The first attempt gets no answer.
Task<Result<std::string>> SendAndLose(gateway::Router* far, bool* acts, int* attempts, std::string question) {
  const bool is_first = (*attempts)++ == 0;
  std::string answer;
  if (!is_first || *acts) answer = co_await far->server().Answer(std::move(question));
  if (is_first) co_return base::Error(base::Errc::kClosed, "the link has ended");
  co_return answer;
}

TEST_F(NodeQueue, HasAMailOnceWhoseQuestionOrAnswerWasLostAndAnEqualOneToo) {
  rig().Found(kOwn, {1, 2, 3});
  const std::uint32_t leader = AwaitLeader();
  const std::uint32_t other = leader % 3 + 1;
  bool acts = false;
  int attempts = 0;
  gateway::Router far(WorldOf(leader, nullptr));
  gateway::Router near(WorldOf(other, [&](gateway::NodeNumber, std::string question) {
    return SendAndLose(&far, &acts, &attempts, std::move(question));
  }));
  far.SetNodeQueues({{{.partition = kOwn, .leader = gateway::kThisNode, .takes_mail = true}}});
  near.SetNodeQueues({{{.partition = kOwn, .leader = gateway::NodeNumber(leader)}}});
  for (std::uint64_t mails = 1; mails <= 4; ++mails) {
    acts = mails % 2 == 0;
    attempts = 0;
    const base::WallTime date = base::WallTimeOf(static_cast<std::int64_t>(mails));
    const queue::QueueId id = Do(near.Bring<gateway::call::EnqueueInto>(
        {kOwn, Envelope(), Do(Body(&QueueOf(other))), "the same for equal mails", date}));
    EXPECT_EQ(attempts, 2);
    const std::vector<queue::QueuedMail> queued = QueueOf(leader).ListPartition({kOwn, {}}, 9);
    ASSERT_EQ(queued.size(), mails);
    EXPECT_EQ(queued.back().id, id);
  }
  rig().Run(near.Stop());
  rig().Run(far.Stop());
}

TEST_F(NodeQueue, RaisesNoAlarmWhileItBeginsWithOneMember) {
  rig().at(1).replicas->SetCopiesMin(2);
  rig().Found(kOwn, {1});
  AwaitLeader();
  Idle();
  EXPECT_FALSE(rig().at(1).replicas->LacksSecondCopy());
}

}  // namespace
}  // namespace cluster::replica
