// Fronts know what the node that serves knows, and take clients only while all is well.
#include "front/front.h"

#include <cmath>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/sender/dmarc/dmarc_counts.h"
#include "front/testing.h"

namespace front {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::StartsWith;

const std::string kAnn = "ann@example.test";

std::string Offer(std::string_view goods) {
  return fmt::format("From: shop@shop.test\r\nSubject: cheap {0}\r\n\r\nBuy {0} today, the best {0} in town.\r\n",
                     goods);
}

double ScoreAt(TestCluster& cluster, std::size_t node, const std::string& text) {
  return cluster.node(node).classifier.ForTeacher().Score({.message = text, .user = kAnn});
}

mail::Address AddressOf(std::string_view local) {
  return *mail::Address::Parse(fmt::format("{}@example.test", local), mail::kStoredAddress);
}

TEST(Front, JudgesAsTheNodeThatServesByWhatThatLearnedBeforeAndSince) {
  TestCluster cluster;
  constexpr double kRounding = 0.02;  // Of a model that was written.
  filter::Trainer& teacher = cluster.node(TestCluster::kHome).teacher;
  for (const std::string& text : {Offer("watches"), Offer("pills")}) {
    const double before = ScoreAt(cluster, TestCluster::kHome, text);
    ASSERT_TRUE(cluster.Run(teacher.Learn(text, filter::Label::kSpam, kAnn)).is_new);
    const double after = ScoreAt(cluster, TestCluster::kHome, text);
    ASSERT_GT(after, before + 2 * kRounding);
    cluster.Follow(1);
    EXPECT_TRUE(cluster.Until([&] { return std::abs(ScoreAt(cluster, 1, text) - after) < kRounding; }));
  }
}

TEST(Front, ACorrespondentsMailAtOneFrontTeachesAllNodesAlike) {
  TestCluster cluster;
  cluster.Follow(1);
  cluster.Follow(2);
  TestNode& home = cluster.node(TestCluster::kHome);
  ASSERT_TRUE(cluster.Run(home.teacher.Learn(Offer("pills"), filter::Label::kSpam, kAnn)).is_new);
  const std::string letter = "Subject: Friday\r\n\r\nShall we meet at the harbour and take the boat to the island?\r\n";
  const double before = ScoreAt(cluster, TestCluster::kHome, letter);
  cluster.front(1).Tell(word::Implicit{{filter::ImplicitLesson::Source::kCorrespondent, letter, {}, kAnn}});
  ASSERT_TRUE(cluster.Until([&] { return home.labels.waiting() == 1; }));
  const service::Job training = home.labels.Jobs().at(0);
  ASSERT_TRUE(cluster.Run(training.run()).has_value());
  ASSERT_LT(ScoreAt(cluster, TestCluster::kHome, letter), before);
  const double after = ScoreAt(cluster, TestCluster::kHome, letter);
  EXPECT_TRUE(
      cluster.Until([&] { return ScoreAt(cluster, 1, letter) == after && ScoreAt(cluster, 2, letter) == after; }));
}

TEST(Front, WhatAnyNodeLearnsOfSendersAllKnowOnce) {
  TestCluster cluster;
  const auto guess_at = [&](std::size_t node) {
    for (int i = 0; i < 10; ++i) cluster.node(node).senders.LearnUnknownRecipient({.client_ip = "8.8.4.4"});
  };
  const auto points_at = [&](std::size_t node) { return cluster.node(node).senders.PointsOf("8.8.4.4"); };
  guess_at(TestCluster::kHome);
  double before = 0;
  for (const std::size_t node : {1U, 2U, 0U}) {
    cluster.Follow(1);
    cluster.Follow(2);
    guess_at(node);
    const double learned = points_at(node);
    EXPECT_GT(learned, std::exchange(before, learned));
    EXPECT_TRUE(
        cluster.Until([&] { return points_at(0) == learned && points_at(1) == learned && points_at(2) == learned; }));
  }
}

TEST(Front, HasTheListsOfTheNodeThatServes) {
  TestCluster cluster;
  filter::known::SenderLists lists;
  for (const char* const sender : {"early@remote.test", "late@remote.test"}) {
    ASSERT_TRUE(lists.Put({.user = kAnn, .sender = sender, .opinion = filter::known::Opinion::kBad}).has_value());
    cluster.node(TestCluster::kHome).senders.SetLists(lists);
    cluster.Follow(1);
    EXPECT_TRUE(cluster.Until([&] { return cluster.node(1).senders.lists().Find(kAnn, sender).has_value(); }));
  }
}

TEST(Front, AnAccountThatSendsSpamHereIsStoppedEverywhereAndTrustedAgain) {
  TestCluster cluster;
  cluster.Follow(1);
  cluster.Follow(2);
  for (int i = 0; i < 10'000 && !cluster.node(1).senders.IsStopped(kAnn); ++i) {
    const std::string stranger = fmt::format("{}@remote.test", i);
    cluster.node(1).senders.LearnSent({.account = kAnn, .recipients = {stranger}}, 1, true);
  }
  EXPECT_TRUE(cluster.Until([&] { return cluster.node(2).senders.IsStopped(kAnn); }));
  EXPECT_THAT(cluster.stopped, ElementsAre(kAnn));
  EXPECT_TRUE(cluster.node(TestCluster::kHome).senders.Trust(kAnn, 1));
  EXPECT_TRUE(cluster.Until([&] { return !cluster.node(1).senders.IsStopped(kAnn); }));
}

TEST(Front, WhatItCountsForReportsGoesToTheNodeThatServes) {
  TestCluster cluster;
  const auto counted = [](std::uint64_t mails) {
    return filter::sender::DmarcDomains{{"remote.test", {.rows = {{{.client_ip = "192.0.2.1"}, mails}}}}};
  };
  cluster.node(1).tally.Load(counted(100));  // From the volume, at its start.
  cluster.Follow(1);
  cluster.node(1).tally.Load(counted(3));
  cluster.Run(cluster.front(1).Withdraw());
  const filter::sender::DmarcDomains all = cluster.node(TestCluster::kHome).tally.counts();
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all.at("remote.test").rows, counted(3).at("remote.test").rows);
}

TEST(Front, HearsHowFarTheQueueIsBehind) {
  TestCluster cluster;
  cluster.Follow(1);
  cluster.queue_load = {.backlog = 2s, .parked_wait = 0.5};
  EXPECT_TRUE(cluster.Until([&] { return cluster.front(1).queue_load().backlog == 2s; }));
  EXPECT_EQ(cluster.front(1).queue_load().parked_wait, 0.5);
}

TEST(Front, TakesNoClientsWhileItIsUnfitOrTheNodeThatServesTakesNoMail) {
  TestCluster cluster;
  cluster.Follow(1);
  cluster.Follow(2);
  cluster.node(1).is_fit = false;
  EXPECT_TRUE(cluster.Until([&] { return !cluster.front(1).takes_clients(); }));
  EXPECT_TRUE(cluster.front(2).takes_clients());
  cluster.home().Tell(word::Load{
      .admissions = gateway::Client::Admissions(mffs::kStreamCount, base::Error(base::Errc::kNoSpace, "full"))});
  EXPECT_TRUE(cluster.Until([&] { return !cluster.front(2).takes_clients(); }));
  EXPECT_EQ(cluster.node(2).mail.Admit(mffs::Stream::kTransit, 0).error().code(), base::Errc::kNoSpace);
}

TEST(Front, KeepsItsSessionsAndTakesClientsWhileTheCoordinatorChanges) {
  TestCluster cluster;
  cluster.Follow(1);
  TestNode& node = cluster.node(1);
  node.router.leaders().SetServes(false);
  const std::uint32_t era = node.mail.era();
  cluster.serves = false;
  cluster.home().Dismiss();
  EXPECT_TRUE(cluster.Until([&] { return !cluster.front(1).follows(); }));
  // It is let in again, too late.
  const auto* const last = node.pipe;
  EXPECT_TRUE(cluster.Until([&] { return node.pipe != last && node.pipe->is_closed; }));
  EXPECT_FALSE(cluster.front(1).follows());
  EXPECT_TRUE(cluster.front(1).takes_clients());
  cluster.serves = true;
  cluster.Follow(1);
  EXPECT_EQ(node.sessions_ended, 0);
  EXPECT_EQ(node.mail.era(), era);
}

// Else it would bring their mail to a new leader, while they bring it to another node.
TEST(Front, GivesUpTheMailOfItsClientsAtOnceWhenItIsCutOff) {
  TestCluster cluster;
  cluster.Follow(1);
  TestNode& node = cluster.node(1);
  node.router.leaders().SetServes(false);
  const std::uint32_t era = node.mail.era();
  cluster.Isolate(1);
  EXPECT_TRUE(cluster.Until([&] { return node.sessions_ended == 1; }));
  EXPECT_EQ(node.readers_ended, 0);
  EXPECT_NE(node.mail.era(), era);
  EXPECT_FALSE(cluster.front(1).takes_clients());
}

TEST(Front, AsksTheNodeThatServesWhatAnAddressMeans) {
  TestCluster cluster;
  cluster.Follow(1);
  Front& front = cluster.front(1);
  EXPECT_TRUE(cluster.Run(front.CheckRelease(AddressOf("right"))).has_value());
  EXPECT_EQ(cluster.Run(front.CheckRelease(AddressOf("wrong"))).error().message(), "it releases nothing");
  EXPECT_EQ(cluster.Run(front.OriginalSender(AddressOf("SRS-right"))).value().value().ToString(), "first@remote.test");
  EXPECT_EQ(cluster.Run(front.OriginalSender(AddressOf("SRS-forged"))).value().error().code(), base::Errc::kDenied);
  EXPECT_FALSE(cluster.Run(front.OriginalSender(AddressOf("SRS-other"))).has_value());
}

TEST(Front, AnAddressThatNobodyCanExplainNowIsNotRefusedForGood) {
  TestCluster cluster;
  cluster.bed().services().original_sender = std::bind_front(&Front::OriginalSender, &cluster.front(1));
  cluster.bed().services().check_release = std::bind_front(&Front::CheckRelease, &cluster.front(1));
  smtp::TestClient& client = cluster.bed().Connect();
  client.Ask("EHLO client.test");
  client.Ask("MAIL FROM:<you@remote.test>");
  EXPECT_THAT(client.Ask("RCPT TO:<SRS-right@example.test>"), StartsWith("451"));
  EXPECT_THAT(client.Ask(fmt::format("RCPT TO:<held-1-1-0-{}@example.test>", std::string(26, 'a'))), StartsWith("451"));
}

}  // namespace
}  // namespace front
