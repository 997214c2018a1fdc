// A mail that its client sends again is there once, and one that only looks the same is there too, whichever nodes the
// two come to.
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "front/testing.h"
#include "gateway/testing.h"

namespace front {
namespace {

using smtp::kAlice;
using smtp::kBob;
using ::testing::StartsWith;

const std::string kAlarm = "Subject: Motion\r\n\r\nMotion at the door.\r\n";

// So that a test knows which link a mail's words take.
void LeaveAllMailsToNodeZero(TestCluster* cluster) {
  cluster->node(1).may_own = cluster->node(2).may_own = false;
  cluster->AwaitOwners();
}

// For one recipient a mail goes directly, for these two through the queue.
class MailsAtFronts : public ::testing::TestWithParam<std::vector<std::string_view>> {
 protected:
  MailsAtFronts() { LeaveAllMailsToNodeZero(&cluster_); }

  void SendAndLeave(std::size_t node, const std::string& text = kAlarm) {
    smtp::TestClient& client = cluster_.Connect(node);
    EXPECT_THAT(client.SendMail(GetParam(), text), StartsWith("250"));
    client.HangUp();
    cluster_.bed().Join();
  }
  void SendWithoutReadingTheAnswer(std::size_t node, const std::string& text) {
    smtp::TestClient& client = cluster_.Connect(node);
    client.BeginData(GetParam());
    client.Send(text + ".\r\n");
    client.HangUp();
  }
  // Enough of them for each node to own some.
  std::vector<std::string> SpreadOwners() {
    cluster_.node(1).may_own = cluster_.node(2).may_own = true;
    cluster_.AwaitOwners();
    std::vector<std::string> texts(12, kAlarm);
    for (std::size_t n = 0; n < texts.size(); ++n) texts[n] += fmt::format("Camera {}\r\n", n);
    return texts;
  }
  // It writes nothing more, and node 1 is the coordinator.
  void Kill(std::size_t node) {
    cluster_.Isolate(node);
    cluster_.MakeCoordinator(1);
    cluster_.AwaitOwners();
  }
  // Up to the final dot, from which on front 1 gets only so many more writes through.
  smtp::TestClient& SendAtFrontThatFails(std::size_t writes) {
    smtp::TestClient& client = cluster_.Connect(1);
    client.BeginData(GetParam());
    pipe().writes_max[1] = pipe().writes[1] + writes;
    client.Send(kAlarm + ".\r\n");
    return client;
  }
  cluster::member::Pipe& pipe() { return *cluster_.node(1).links[0]; }
  std::size_t Copies() { return cluster_.bed().Mails(kAlice).size() + cluster_.bed().Queued().size(); }

  TestCluster cluster_;
};

TEST_P(MailsAtFronts, AreOneWhileTheAnswerIsLostAndTwoOnceItHasArrived) {
  std::size_t copies = 0;
  for (const std::size_t first : {0U, 1U}) {
    for (const std::size_t again : {0U, 1U, 2U}) {
      SCOPED_TRACE(fmt::format("at node {}, then at node {}", first, again));
      SendWithoutReadingTheAnswer(first, kAlarm);
      SendAndLeave(again);
      EXPECT_EQ(Copies(), ++copies);
      SendAndLeave(2);
      EXPECT_EQ(Copies(), ++copies);
    }
  }
}

TEST_P(MailsAtFronts, AreTwoWhileTheFirstClientIsStillThere) {
  smtp::TestClient& first = cluster_.Connect(1);
  EXPECT_THAT(first.SendMail(GetParam(), kAlarm), StartsWith("250"));
  cluster_.bed().Advance(std::chrono::seconds(10));
  EXPECT_THAT(cluster_.Connect(2).SendMail(GetParam(), kAlarm), StartsWith("250"));
  EXPECT_EQ(Copies(), 2U);
}

TEST_P(MailsAtFronts, AreTwoFromAClientThatSendsBothAndLeaves) {
  smtp::TestClient& client = cluster_.Connect(1);
  std::string one = "MAIL FROM:<camera@remote.test>\r\n";
  for (const std::string_view recipient : GetParam()) one += fmt::format("RCPT TO:<{}>\r\n", recipient);
  one += fmt::format("BDAT {} LAST\r\n{}", kAlarm.size(), kAlarm);
  client.Ask("EHLO camera.remote.test");
  client.Send(one + one);
  client.HangUp();
  cluster_.bed().Join();
  EXPECT_EQ(Copies(), 2U);
}

TEST_P(MailsAtFronts, AreOneIfTheFrontDiesBeforeItTellsThatItHasStoredIt) {
  smtp::TestClient& client = SendAtFrontThatFails(1);
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  cluster_.Isolate(1);
  client.HangUp();
  SendAndLeave(2);
  EXPECT_EQ(Copies(), 1U);
  SendAndLeave(2);
  EXPECT_EQ(Copies(), 2U);
}

TEST_P(MailsAtFronts, AreTwoIfTheLinkBreaksBeforeTheFrontTellsThatTheAnswerHasArrived) {
  smtp::TestClient& client = SendAtFrontThatFails(1);
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(client.Ask("QUIT"), StartsWith("221"));
  cluster_.Isolate(1);
  ASSERT_TRUE(cluster_.Until([&] { return cluster_.node(0).answers.lost() == 1; }));
  cluster_.node(1).is_isolated = false;
  SendAndLeave(1);
  EXPECT_EQ(Copies(), 2U);
}

// The answer to the earlier one is still open in its partition, and must not be taken for that of the later one.
TEST_P(MailsAtFronts, AreTwoIfTheLinkBreaksBeforeTheSecondIsStored) {
  cluster_.Run(cluster_.node(0).answers.GiveUp());
  SendAndLeave(1);
  ASSERT_TRUE(cluster_.Until([&] { return pipe().unread[1].empty(); }));
  const std::size_t heard = pipe().writes_max[0] = pipe().writes[0];
  smtp::TestClient& client = SendAtFrontThatFails(1);
  ASSERT_TRUE(cluster_.Until([&] { return pipe().writes[0] > heard; }));
  pipe().Break();
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_EQ(Copies(), 2U);
}

TEST_P(MailsAtFronts, HaveOwnersAtAllNodesAndAreOneAfterTheirOwnerHasDied) {
  const std::vector<std::string> texts = SpreadOwners();
  for (const std::string& text : texts) SendWithoutReadingTheAnswer(1, text);
  cluster_.bed().Join();
  const auto lost_at = [this](std::size_t node) { return cluster_.node(node).answers.lost(); };
  ASSERT_TRUE(cluster_.Until([&] { return lost_at(0) + lost_at(1) + lost_at(2) == texts.size(); }));
  EXPECT_TRUE(lost_at(0) > 0 && lost_at(1) > 0 && lost_at(2) > 0);
  Kill(0);
  for (const std::string& text : texts) SendAndLeave(2, text);
  EXPECT_EQ(Copies(), texts.size());
  for (const std::string& text : texts) SendAndLeave(2, text);
  EXPECT_EQ(Copies(), 2 * texts.size());
}

// The logs show all these answers as open: those that have arrived, and those of the attempts that were repeated.
TEST_P(MailsAtFronts, AreTwoThoughTheirOwnerHasDiedBeforeItClosedTheAnswers) {
  const std::vector<std::string> texts = SpreadOwners();
  cluster_.Run(cluster_.node(0).answers.GiveUp());
  for (const std::string& text : texts) {
    SendAndLeave(2, text);
    SendWithoutReadingTheAnswer(2, text);
    cluster_.bed().Join();
    SendAndLeave(1, text);
  }
  Kill(0);
  for (const std::string& text : texts) SendAndLeave(1, text);
  EXPECT_EQ(Copies(), 3 * texts.size());
}

// Node 2 tells of the repetition at once, when node 1 does not know yet that it is the owner.
TEST_P(MailsAtFronts, AreTwoThoughTheirNewOwnerIsTheLastToHearOfIt) {
  cluster_.Run(cluster_.node(0).answers.GiveUp());
  SendWithoutReadingTheAnswer(2, kAlarm);
  cluster_.bed().Join();
  SendAndLeave(2);
  ASSERT_TRUE(cluster_.Until([&] { return cluster_.node(0).answers.lost() == 0; }));
  const std::uint64_t before = cluster_.node(2).peers->list().id();
  pipe().is_held[0] = true;
  cluster_.node(0).may_own = false;
  cluster_.node(1).may_own = true;
  ASSERT_TRUE(cluster_.Until([&] { return cluster_.node(2).peers->list().id() != before; }));
  cluster_.Run(cluster_.node(2).peers->Flush());
  pipe().is_held[0] = false;
  pipe().changed.NotifyAll();
  cluster_.AwaitOwners();
  SendAndLeave(2);
  EXPECT_EQ(Copies(), 2U);
}

TEST_P(MailsAtFronts, AreTwoThoughTheirOwnerHasDiedWhileTheFirstClientIsStillThere) {
  const std::vector<std::string> texts = SpreadOwners();
  for (const std::string& text : texts) EXPECT_THAT(cluster_.Connect(2).SendMail(GetParam(), text), StartsWith("250"));
  Kill(0);
  for (const std::string& text : texts) EXPECT_THAT(cluster_.Connect(1).SendMail(GetParam(), text), StartsWith("250"));
  EXPECT_EQ(Copies(), 2 * texts.size());
}

INSTANTIATE_TEST_SUITE_P(DirectAndQueued, MailsAtFronts,
                         ::testing::Values(std::vector{kAlice}, std::vector{kAlice, kBob}));

// The look for what a front has stored without a word may take longer than the front to come back.
TEST(FarAnswers, AMailThatIsResumedIsNotLostByItsEarlierConversation) {
  smtp::TestBed bed;
  const smtp::MailMark mark{.digest = {7}, .recipients = {1}};
  const auto lost_after = [&](bool has_ended_first, bool is_the_same) {
    std::unique_ptr<smtp::Answer> earlier = bed.answers().BeginFar(mark, {});
    const base::WallTime date = *earlier->date() + std::chrono::hours(is_the_same ? 0 : 1);
    earlier->Stored(replog::PartitionId(1), replog::Index(5));
    if (has_ended_first) earlier.reset();
    const std::unique_ptr<smtp::Answer> resumed = bed.answers().Resume(mark, {}, date, {});
    earlier.reset();
    return bed.answers().lost();
  };
  EXPECT_EQ(lost_after(false, true), 0U);
  EXPECT_EQ(lost_after(true, true), 0U);
  EXPECT_EQ(lost_after(false, false), 1U);
}

// The leader of alice's partition dies while a mail is on its way there from the node of the parameter.
class MailsInDoubt : public ::testing::TestWithParam<std::size_t> {
 protected:
  using Death = gateway::FarPartition::Death;

  MailsInDoubt() {
    LeaveAllMailsToNodeZero(&cluster_);
    cluster_.bed().services().mail = far_.client();
    cluster_.bed().node().Do(far_.client()->FindAccount(std::string(kAlice)));
  }
  ~MailsInDoubt() override { cluster_.bed().Stop(); }

  std::string SendAt(std::size_t node, Death death = Death::kNone) {
    smtp::TestClient& client = cluster_.Connect(node);
    client.BeginData({kAlice});
    far_.death = death;
    client.Send(kAlarm + ".\r\n");
    std::string reply = client.ReadReply();
    client.Ask("QUIT");
    cluster_.bed().Join();
    far_.SetLeader(gateway::FarPartition::kFar);
    return reply;
  }
  std::size_t Copies() { return cluster_.bed().Mails(kAlice).size() + cluster_.bed().Queued().size(); }

  TestCluster cluster_;
  gateway::FarPartition far_{&cluster_.bed().node(), &cluster_.bed().queue(), kAlice};
};

TEST_P(MailsInDoubt, AreThereOnceWhenTheyHaveComeAgainAndAnEqualOneToo) {
  std::size_t copies = 0;
  for (const Death death : {Death::kBeforeItAnswers, Death::kBeforeItActs}) {
    for (const std::size_t again : {0U, 2U}) {
      SCOPED_TRACE(fmt::format("death {}, again at node {}", static_cast<int>(death), again));
      EXPECT_THAT(SendAt(GetParam(), death), StartsWith("451"));
      EXPECT_THAT(SendAt(again), StartsWith("250"));
      EXPECT_EQ(Copies(), ++copies);
      EXPECT_THAT(SendAt(again), StartsWith("250"));
      EXPECT_EQ(Copies(), ++copies);
    }
  }
}

TEST_P(MailsInDoubt, AreRefusedForNowWhileTheirPartitionCannotTell) {
  EXPECT_THAT(SendAt(GetParam(), Death::kBeforeItAnswers), StartsWith("451"));
  gateway::Leaders& at_home = cluster_.node(TestCluster::kHome).router.leaders();
  const replog::PartitionId partition = far_.client()->PartitionOf(kAlice);
  at_home.SetServes(false);  // Else the question would wait for a leader.
  at_home.Set(partition, gateway::kNobody, false);
  for (const std::size_t again : {0U, 2U}) EXPECT_THAT(SendAt(again), StartsWith("451")) << again;
  at_home.Set(partition, gateway::kThisNode, true);
  EXPECT_THAT(SendAt(2), StartsWith("250"));
  EXPECT_EQ(Copies(), 1U);
}

INSTANTIATE_TEST_SUITE_P(AtHomeAndAtAFront, MailsInDoubt, ::testing::Values(0U, 1U));

TEST(FarAnswers, AMailOfAFrontThatDiesWithItsPartitionsLeaderIsRefusedForNow) {
  TestCluster cluster;
  LeaveAllMailsToNodeZero(&cluster);
  smtp::TestClient& client = cluster.Connect(1);
  client.BeginData({kAlice});
  cluster::member::Pipe& pipe = *cluster.node(1).links[0];
  pipe.writes_max[1] = pipe.writes[1] + 1;
  client.Send(kAlarm + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  gateway::Leaders& at_home = cluster.node(TestCluster::kHome).router.leaders();
  const replog::PartitionId partition = cluster.bed().node().store().PartitionOf(kAlice);
  at_home.SetServes(false);  // Else the question would wait for a leader.
  at_home.Set(partition, gateway::kNobody, false);
  cluster.Isolate(1);
  client.HangUp();
  EXPECT_THAT(cluster.Connect(2).SendMail({kAlice}, kAlarm), StartsWith("451"));
  at_home.Set(partition, gateway::kThisNode, true);
  EXPECT_THAT(cluster.Connect(2).SendMail({kAlice}, kAlarm), StartsWith("250"));
  EXPECT_EQ(cluster.bed().Mails(kAlice).size(), 1U);
}

TEST(FarAnswers, AMailIsNotStoredOnceItsClientWasSentAway) {
  TestCluster cluster;
  cluster.Follow(1);
  cluster.node(1).router.leaders().SetServes(false);
  cluster.bed().services().mail = &cluster.node(1).mail;
  smtp::TestClient& client = cluster.Connect(1);
  client.BeginData({kAlice});
  cluster.Isolate(1);
  ASSERT_TRUE(cluster.Until([&] { return cluster.node(1).sessions_ended == 1; }));
  cluster.node(1).is_isolated = false;
  cluster.Follow(1);
  client.Send(kAlarm + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("451"));
  EXPECT_TRUE(cluster.bed().Mails(kAlice).empty());
}

}  // namespace
}  // namespace front
