// A mail that its client sends again because the 250 was lost is there once; one that only looks the same is there too.
// docs/design/mail-flow.md, "Deduplication"
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "smtp/server/testing.h"

namespace smtp {
namespace {

using namespace std::chrono_literals;
using ::testing::SizeIs;
using ::testing::StartsWith;

using Recipients = std::vector<std::string_view>;

constexpr std::string_view kAlarm = "Message-ID: <alarm@camera>\r\nSubject: Motion\r\n\r\nMotion at the door.\r\n";

// Reads the 250 and closes, as those do who never say QUIT.
void SendAndLeave(TestBed& bed, const Recipients& recipients, std::string_view mail = kAlarm) {
  TestClient& client = bed.Connect();
  EXPECT_THAT(client.SendMail(recipients, std::string(mail)), StartsWith("250"));
  client.HangUp();
  bed.Join();
}

// Leaves before it has read the 250.
void SendAndLoseTheAnswer(TestBed& bed, const Recipients& recipients, std::string_view mail = kAlarm) {
  TestClient& client = bed.Connect();
  client.BeginData(recipients);
  client.Send(std::string(mail) + ".\r\n");
  client.HangUp();
  bed.Join();
}

// Of the mails that were accepted for the address.
std::size_t Copies(TestBed& bed, std::string_view address) {
  std::size_t copies = bed.Mails(address).size();
  for (const queue::QueuedMail& mail : bed.Queued()) {
    copies += static_cast<std::size_t>(
        std::ranges::count(mail.envelope.recipients, std::string(address), &mail::Recipient::address));
  }
  return copies;
}

// One recipient has the mail directly; several that lie apart, and all with Path::kQueue, have it from the queue.
struct Way {
  const char* name;
  Path path;
  Recipients recipients;
};

class EqualMails : public ::testing::TestWithParam<Way> {
 protected:
  static TestBedOptions Options() {
    TestBedOptions options;
    options.settings.path = GetParam().path;
    return options;
  }
  static void ExpectCopies(TestBed& bed, std::size_t copies) {
    for (const std::string_view recipient : GetParam().recipients) EXPECT_EQ(Copies(bed, recipient), copies);
  }
  const Recipients& to() const { return GetParam().recipients; }
};

TEST_P(EqualMails, AreAllThereWhoseClientsHadTheirAnswers) {
  TestBed bed(Options());
  for (const std::string_view mail : {kAlarm, std::string_view("Subject: no name\r\n\r\nx\r\n")}) {
    SendAndLeave(bed, to(), mail);
    SendAndLeave(bed, to(), mail);
    TestClient& client = bed.Connect();
    EXPECT_THAT(client.SendMail(to(), std::string(mail)), StartsWith("250"));
    EXPECT_THAT(client.SendMail(to(), std::string(mail)), StartsWith("250"));
    EXPECT_EQ(client.Ask("QUIT"), "221 2.0.0 Bye");
    bed.Join();
  }
  ExpectCopies(bed, 8);
}

TEST_P(EqualMails, AreOneWhileTheAnswerIsLost) {
  TestBed bed(Options());
  for (int i = 0; i < 3; ++i) {
    SendAndLoseTheAnswer(bed, to());
    bed.Advance(1h);
  }
  ExpectCopies(bed, 1);
  SendAndLeave(bed, to());
  ExpectCopies(bed, 1);
  SendAndLeave(bed, to());
  ExpectCopies(bed, 2);
}

TEST_P(EqualMails, AreToldApartAfterARestart) {
  for (const store::TestIndex index : {store::TestIndex::kKept, store::TestIndex::kDeleted}) {
    TestBed bed(Options());
    SendAndLeave(bed, to());
    bed.Restart(index);
    SendAndLeave(bed, to());
    ExpectCopies(bed, 2);
    SendAndLoseTheAnswer(bed, to());
    bed.Restart(index);
    SendAndLeave(bed, to());
    ExpectCopies(bed, 3);
  }
}

TEST_P(EqualMails, AreToldApartAfterACrash) {
  for (const store::TestIndex index :
       {store::TestIndex::kKept, store::TestIndex::kDeleted, store::TestIndex::kFlushed}) {
    TestBed bed(Options());
    SendAndLeave(bed, to());
    bed.WriteAnswers();
    bed.Crash(1, index);
    SendAndLeave(bed, to());
    ExpectCopies(bed, 2);
    SendAndLoseTheAnswer(bed, to());
    bed.Crash(2, index);
    SendAndLeave(bed, to());
    ExpectCopies(bed, 3);
  }
}

TEST_P(EqualMails, AreOneWhenTheFirstIsStillBeingStored) {
  TestBed bed(Options());
  SendAndLeave(bed, to(), "Subject: the first entry of an epoch\r\n\r\n");
  TestClient& first = bed.Connect();
  TestClient& second = bed.Connect();
  first.BeginData(to());
  second.BeginData(to());
  bed.node().device().HoldSyncs(true);
  first.Send(std::string(kAlarm) + ".\r\n");
  EXPECT_EQ(first.ReadLine(20ms), "<silence>");
  first.HangUp();
  second.Send(std::string(kAlarm) + ".\r\n");
  EXPECT_EQ(second.ReadLine(20ms), "<silence>");
  bed.node().device().HoldSyncs(false);
  EXPECT_THAT(second.ReadReply(), StartsWith("250"));
  ExpectCopies(bed, 2);
}

TEST_P(EqualMails, AreTwoThatComeAtOnce) {
  TestBed bed(Options());
  SendAndLeave(bed, to(), "Subject: the first entry of an epoch\r\n\r\n");
  TestClient& first = bed.Connect();
  TestClient& second = bed.Connect();
  first.BeginData(to());
  second.BeginData(to());
  bed.node().device().HoldSyncs(true);
  first.Send(std::string(kAlarm) + ".\r\n");
  second.Send(std::string(kAlarm) + ".\r\n");
  EXPECT_EQ(second.ReadLine(20ms), "<silence>");
  bed.node().device().HoldSyncs(false);
  EXPECT_THAT(first.ReadReply(), StartsWith("250"));
  EXPECT_THAT(second.ReadReply(), StartsWith("250"));
  ExpectCopies(bed, 3);
}

INSTANTIATE_TEST_SUITE_P(Ways, EqualMails,
                         ::testing::Values(Way{"Direct", Path::kAuto, {kAlice}},
                                           Way{"DirectToTwo", Path::kAuto, {kAlice, kCarol}},
                                           Way{"QueuedForTwo", Path::kAuto, {kAlice, kBob}},
                                           Way{"Queued", Path::kQueue, {kBob}}),
                         [](const auto& info) { return info.param.name; });

TEST(RepeatedMail, IsKnownWhicheverWayItTakes) {
  TestBed bed;
  SendAndLoseTheAnswer(bed, {kAlice});
  bed.settings().path = Path::kQueue;
  SendAndLoseTheAnswer(bed, {kAlice});
  SendAndLoseTheAnswer(bed, {kBob});
  bed.settings().path = Path::kAuto;
  SendAndLeave(bed, {kAlice, kBob});
  EXPECT_EQ(Copies(bed, kAlice), 1u);
  EXPECT_EQ(Copies(bed, kBob), 1u);
}

// The session of the one before may not have seen yet that its client has left.
TEST(RepeatedMail, IsKnownHoweverSoonItComesAgain) {
  TestBed bed;
  TestClient* clients[4];
  for (TestClient*& client : clients) {
    client = &bed.Connect();
    client->BeginData({kAlice});
  }
  for (TestClient* client : clients) {
    client->connection().TryWrite(std::string(kAlarm) + ".\r\n");
    if (client != clients[3]) client->HangUp();
  }
  EXPECT_THAT(clients[3]->ReadReply(), StartsWith("250"));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
}

TEST(RepeatedMail, GoesToThoseWhoDoNotHaveItYet) {
  TestBed bed;
  SendAndLoseTheAnswer(bed, {kAlice, kCarol});
  SendAndLoseTheAnswer(bed, {kAlice, kBob});
  SendAndLeave(bed, {kAlice, kBob, kCarol});
  for (const std::string_view address : {kAlice, kBob, kCarol}) EXPECT_EQ(Copies(bed, address), 1u) << address;
  SendAndLeave(bed, {kAlice, kBob, kCarol});
  for (const std::string_view address : {kAlice, kBob, kCarol}) EXPECT_EQ(Copies(bed, address), 2u) << address;
}

TEST(RepeatedMail, IsTheSameMailFromTheSameSenderToTheSameRecipient) {
  TestBed bed;
  SendAndLoseTheAnswer(bed, {kAlice});
  SendAndLeave(bed, {kAlice}, std::string(kAlarm) + "more\r\n");
  SendAndLeave(bed, {"alice+x@example.test"});
  TestClient& client = bed.Connect();
  client.BeginData({kAlice}, "other@remote.test");
  client.Send(std::string(kAlarm) + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(4));
}

TEST(RepeatedMail, IsTakenThoughTheMailboxIsFullByNow) {
  TestBedOptions options;
  options.quota.limits.mails = 1;
  TestBed bed(std::move(options));
  TestClient& second = bed.Connect();
  second.BeginData({kAlice});  // While there is room.
  TestClient& first = bed.Connect();
  first.BeginData({kAlice});
  first.Send(std::string(kAlarm) + ".\r\n");
  first.HangUp();
  while (bed.Mails(kAlice).empty()) bed.Advance(1s);
  second.Send(std::string(kAlarm) + ".\r\n");
  EXPECT_THAT(second.ReadReply(), StartsWith("250"));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
}

TEST(RepeatedMail, IsANewOneAfterTwoDays) {
  TestBed bed;
  SendAndLoseTheAnswer(bed, {kAlice});
  bed.Advance(49h);
  SendAndLeave(bed, {kAlice});
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(2));
}

TEST(RepeatedMail, IsNotWaitedForByAClockThatWasAheadOnce) {
  TestBed bed;
  constexpr std::chrono::hours kYears{10 * 365 * 24};
  bed.node().clock().JumpWall(kYears);
  SendAndLoseTheAnswer(bed, {kAlice});
  bed.node().clock().JumpWall(-kYears);
  bed.Restart();
  for (int i = 0; i < 2; ++i) SendAndLeave(bed, {kAlice});
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(3));
}

// Who pipelines says QUIT before there is an answer.
TEST(RepeatedMail, DoesNotWaitForEverForOneThatWaitsForIt) {
  TestBed bed;
  OpenAnswers answers(bed.services().mail, &bed.node().clock(), {.wait_max = 10ms});
  bed.services().answers = &answers;
  const auto mail = [](char name) {
    return fmt::format("MAIL FROM:<{}@remote.test>\r\nRCPT TO:<{}>\r\nBDAT {} LAST\r\n{}", name, kAlice, kAlarm.size(),
                       kAlarm);
  };
  TestClient& one = bed.Connect();
  TestClient& other = bed.Connect();
  for (TestClient* const client : {&one, &other}) client->Ask("EHLO camera.remote.test");
  one.connection().TryWrite(mail('a') + mail('b'));
  other.connection().TryWrite(mail('b') + mail('a'));
  for (TestClient* const client : {&one, &other}) client->HangUp();
  bed.Join();
  EXPECT_EQ(Copies(bed, kAlice), 2U);
  bed.node().Run(answers.Stop());
}

TEST(RepeatedMail, IsNoneIfAClientThatPipelinesHasReadItsAnswer) {
  TestBed bed;
  for (int i = 0; i < 2; ++i) {
    TestClient& client = bed.Connect();
    client.BeginData({kAlice});
    client.Send(std::string(kAlarm) + ".\r\nQUIT\r\n");
    EXPECT_THAT(client.ReadReply(), StartsWith("250"));
    EXPECT_EQ(client.ReadReply(), "221 2.0.0 Bye");
    bed.Join();
  }
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(2));
}

TEST(RepeatedMail, IsOneIfAClientThatPipelinesHasNot) {
  TestBed bed;
  for (int i = 0; i < 2; ++i) {
    TestClient& client = bed.Connect();
    client.BeginData({kAlice});
    client.Send(std::string(kAlarm) + ".\r\nQUIT\r\n");
    client.HangUp();
    bed.Join();
  }
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
}

}  // namespace
}  // namespace smtp
