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

// For one recipient a mail goes directly, for these two through the queue.
class MailsAtFronts : public ::testing::TestWithParam<std::vector<std::string_view>> {
 protected:
  void SendAndLeave(std::size_t node) {
    smtp::TestClient& client = cluster_.Connect(node);
    EXPECT_THAT(client.SendMail(GetParam(), kAlarm), StartsWith("250"));
    client.HangUp();
    cluster_.bed().Join();
  }
  // Up to the final dot, from which on front 1 gets only so many more writes through.
  smtp::TestClient& SendAtFrontThatFails(std::size_t writes) {
    smtp::TestClient& client = cluster_.Connect(1);
    client.BeginData(GetParam());
    pipe().writes_max[1] = pipe().writes[1] + writes;
    client.Send(kAlarm + ".\r\n");
    return client;
  }
  cluster::member::Pipe& pipe() { return *cluster_.node(1).pipe; }
  std::size_t Copies() { return cluster_.bed().Mails(kAlice).size() + cluster_.bed().Queued().size(); }

  TestCluster cluster_;
};

TEST_P(MailsAtFronts, AreOneWhileTheAnswerIsLostAndTwoOnceItHasArrived) {
  std::size_t copies = 0;
  for (const std::size_t first : {0U, 1U}) {
    for (const std::size_t again : {0U, 1U, 2U}) {
      SCOPED_TRACE(fmt::format("at node {}, then at node {}", first, again));
      smtp::TestClient& client = cluster_.Connect(first);
      client.BeginData(GetParam());
      client.Send(kAlarm + ".\r\n");
      client.HangUp();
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
  cluster_.Follow(2);
  smtp::TestClient& client = SendAtFrontThatFails(1);
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  cluster_.serves = false;  // It does not come back.
  pipe().Break();
  client.HangUp();
  SendAndLeave(2);
  EXPECT_EQ(Copies(), 1U);
  SendAndLeave(2);
  EXPECT_EQ(Copies(), 2U);
}

TEST_P(MailsAtFronts, AreOneIfTheFrontIsDismissedBeforeItTellsThatItHasStoredIt) {
  smtp::TestClient& client = SendAtFrontThatFails(1);
  ASSERT_TRUE(cluster_.Until([&] { return Copies() == 1; }));
  client.HangUp();
  cluster_.serves = false;
  cluster_.Run(cluster_.home().Dismiss({}));
  SendAndLeave(TestCluster::kHome);
  EXPECT_EQ(Copies(), 1U);
}

TEST_P(MailsAtFronts, AreTwoIfTheLinkBreaksBeforeTheFrontTellsThatTheAnswerHasArrived) {
  smtp::TestClient& client = SendAtFrontThatFails(1);
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(client.Ask("QUIT"), StartsWith("221"));
  cluster_.serves = false;
  pipe().Break();
  ASSERT_TRUE(cluster_.Until([&] { return cluster_.answers().lost() == 1; }));
  cluster_.serves = true;
  SendAndLeave(1);
  EXPECT_EQ(Copies(), 2U);
}

TEST_P(MailsAtFronts, AreTwoIfTheFrontIsDismissedBeforeItTellsThatTheAnswerHasArrived) {
  smtp::TestClient& client = SendAtFrontThatFails(1);
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(client.Ask("QUIT"), StartsWith("221"));
  cluster_.Run(cluster_.home().Dismiss({}));
  ASSERT_TRUE(cluster_.Until([&] { return !cluster_.node(1).graces.empty(); }));
  SendAndLeave(1);
  EXPECT_EQ(Copies(), 2U);
}

// The answer to the earlier one is still open in its partition, and must not be taken for that of the later one.
TEST_P(MailsAtFronts, AreTwoIfTheFrontDiesBeforeItStoresTheSecond) {
  cluster_.Follow(1);
  cluster_.Run(cluster_.answers().GiveUp());
  SendAndLeave(1);
  ASSERT_TRUE(cluster_.Until([&] { return pipe().unread[1].empty(); }));
  const std::size_t heard = pipe().writes_max[0] = pipe().writes[0];
  smtp::TestClient& client = SendAtFrontThatFails(1);
  ASSERT_TRUE(cluster_.Until([&] { return pipe().writes[0] > heard; }));
  pipe().Break();
  EXPECT_THAT(client.ReadReply(), StartsWith("451"));
  client.HangUp();
  SendAndLeave(2);
  EXPECT_EQ(Copies(), 2U);
}

INSTANTIATE_TEST_SUITE_P(DirectAndQueued, MailsAtFronts,
                         ::testing::Values(std::vector{kAlice}, std::vector{kAlice, kBob}));

// The look for what a front has stored without a word may take longer than the front to come back.
TEST(FarAnswers, AnArrivalCountsThatIsToldBeforeItsEntryIsKnown) {
  smtp::TestBed bed;
  const smtp::MailMark mark{.digest = {7}, .recipients = {1}};
  const replog::PartitionId partition(1);
  const auto lost_after = [&](bool is_known_first, replog::Index arrived) {
    std::unique_ptr<smtp::Answer> answer = bed.answers().BeginFar(mark, {});
    if (is_known_first) answer->Stored(partition, replog::Index(5));
    bed.answers().HadArrived(mark.digest, partition, arrived);
    if (!is_known_first) answer->Stored(partition, replog::Index(5));
    answer.reset();
    return bed.answers().lost();
  };
  EXPECT_EQ(lost_after(false, replog::Index(5)), 0U);
  EXPECT_EQ(lost_after(true, replog::Index(5)), 0U);
  EXPECT_EQ(lost_after(false, replog::Index(4)), 1U);
}

// The leader of alice's partition dies while a mail is on its way there from the node of the parameter.
class MailsInDoubt : public ::testing::TestWithParam<std::size_t> {
 protected:
  using Death = gateway::FarPartition::Death;

  MailsInDoubt() {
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
  EXPECT_TRUE(cluster_.node(2).graces.empty());
  at_home.Set(partition, gateway::kThisNode, true);
  EXPECT_THAT(SendAt(2), StartsWith("250"));
  EXPECT_EQ(Copies(), 1U);
}

INSTANTIATE_TEST_SUITE_P(AtHomeAndAtAFront, MailsInDoubt, ::testing::Values(0U, 1U));

TEST(FarAnswers, AMailOfAFrontThatDiesWithItsPartitionsLeaderIsRefusedForNow) {
  TestCluster cluster;
  cluster.Follow(2);
  smtp::TestClient& client = cluster.Connect(1);
  client.BeginData({kAlice});
  cluster::member::Pipe& pipe = *cluster.node(1).pipe;
  pipe.writes_max[1] = pipe.writes[1] + 1;
  client.Send(kAlarm + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  gateway::Leaders& at_home = cluster.node(TestCluster::kHome).router.leaders();
  const replog::PartitionId partition = cluster.bed().node().store().PartitionOf(kAlice);
  at_home.SetServes(false);  // Else the question would wait for a leader.
  at_home.Set(partition, gateway::kNobody, false);
  cluster.serves = false;
  pipe.Break();
  client.HangUp();
  EXPECT_THAT(cluster.Connect(2).SendMail({kAlice}, kAlarm), StartsWith("451"));
  at_home.Set(partition, gateway::kThisNode, true);
  EXPECT_THAT(cluster.Connect(2).SendMail({kAlice}, kAlarm), StartsWith("250"));
  EXPECT_EQ(cluster.bed().Mails(kAlice).size(), 1U);
}

TEST(FarAnswers, AMailIsNotStoredOnceItsClientWasSentAway) {
  TestCluster cluster;
  cluster.bed().services().mail = &cluster.node(1).mail;
  smtp::TestClient& client = cluster.Connect(1);
  client.BeginData({kAlice});
  cluster.node(1).pipe->Break();
  ASSERT_TRUE(cluster.Until([&] { return !cluster.node(1).graces.empty(); }));
  cluster.Follow(1);
  client.Send(kAlarm + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("451"));
  EXPECT_TRUE(cluster.bed().Mails(kAlice).empty());
}

}  // namespace
}  // namespace front
