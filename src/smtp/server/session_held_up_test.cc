// Mail for a partition that has no leader, or keeps mail waiting. docs/design/cluster.md, "Stalled partitions"
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/testing.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

using namespace std::chrono_literals;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::StartsWith;

// Another node leads the partition of alice and carol. This one has heard of alice.
class HeldUpPartition : public ::testing::Test {
 protected:
  HeldUpPartition() {
    bed_.services().mail = far_.client();
    HearOf(kAlice);
  }
  ~HeldUpPartition() override {
    far_.SetStalls(false);
    bed_.Stop();
  }

  void HearOf(std::string_view address) { bed_.node().Do(far_.client()->FindAccount(std::string(address))); }
  std::string Send(std::string_view recipient) { return bed_.Connect().SendMail({recipient}, std::string(kNamed)); }
  std::string AnswerTo(std::string_view recipient) {
    TestClient& client = bed_.Connect();
    client.Ask("EHLO client.remote.test");
    client.Ask("MAIL FROM:<sender@remote.test>");
    return client.Ask(fmt::format("RCPT TO:<{}>", recipient));
  }
  // The client of a mail for alice that has been on its way for a second.
  TestClient& Stall() {
    TestClient& client = bed_.Connect();
    client.BeginData({kAlice});
    far_.SetStalls(true);
    client.Send("Subject: first\r\n\r\n.\r\n");
    far_.AwaitStalled(1);
    bed_.Advance(1s);
    return client;
  }
  void LoseLeader() { far_.SetLeader(gateway::kNobody); }
  void SendAndLoseTheAnswer() {
    TestClient& client = bed_.Connect();
    client.BeginData({kAlice});
    client.Send(std::string(kNamed) + ".\r\n");
    client.HangUp();
    bed_.Join();
  }

  TestBed bed_;
  gateway::FarPartition far_{&bed_.node(), &bed_.queue(), kAlice};
};

TEST_F(HeldUpPartition, WithoutALeaderItsMailIsQueuedAndWithOneDeliveredDirectly) {
  LoseLeader();
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
  far_.SetLeader(gateway::FarPartition::kFar);
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
}

// An answer that stays open in the log makes the next equal mail pass for a repetition after a crash.
class AnswersOfHeldUpPartition : public HeldUpPartition {
 protected:
  AnswersOfHeldUpPartition() { bed_.services().answers = &answers_; }
  ~AnswersOfHeldUpPartition() override {
    far_.SetStalls(false);
    bed_.Stop();
    bed_.node().Run(answers_.Stop());
  }

  // `trouble` begins before the client shows that it has its 250.
  void SendAndGoOn(std::string_view recipient, const std::function<void()>& trouble) {
    TestClient& client = bed_.Connect();
    ASSERT_THAT(client.SendMail({recipient}, std::string(kNamed)), StartsWith("250"));
    trouble();
    client.Ask("NOOP");
  }
  // In the log; it waits for a while that they become so few.
  std::size_t OpenAnswersOnceAtMost(std::size_t count) {
    const auto open = [this] {
      return bed_.node().Do(bed_.node().store().OpenAnswers(gateway::MailboxPartitions(bed_.node().log()))).size();
    };
    for (const auto end = std::chrono::steady_clock::now() + 5s; open() > count;) {
      if (std::chrono::steady_clock::now() > end) break;
      bed_.WriteAnswers();
    }
    return open();
  }

  OpenAnswers answers_{far_.client(), &bed_.node().clock(), {.written_after = 1ms}};
};

TEST_F(AnswersOfHeldUpPartition, KeepThoseOfNoOtherOpen) {
  SendAndGoOn(kAlice, [this] { far_.SetStalls(true); });
  far_.AwaitStalled(1);
  SendAndGoOn(kBob, [] {});
  EXPECT_EQ(OpenAnswersOnceAtMost(1), 1U);
  EXPECT_EQ(far_.stalled(), 1);
  far_.SetStalls(false);
  EXPECT_EQ(OpenAnswersOnceAtMost(0), 0U);
}

TEST_F(AnswersOfHeldUpPartition, AreClosedAgainWhenNobodyKnowsWhetherTheyWere) {
  SendAndGoOn(kAlice, [this] { far_.SetStalls(true); });
  far_.AwaitStalled(1);
  far_.refusal.emplace(base::Errc::kTimeout, "the lead changed meanwhile");
  far_.SetStalls(false);
  bed_.WriteAnswers();
  far_.refusal.reset();
  EXPECT_EQ(OpenAnswersOnceAtMost(0), 0U);
}

TEST_F(AnswersOfHeldUpPartition, AreFlushedOnceThoughThatFailsAtOnce) {
  OpenAnswers patient(far_.client(), &bed_.node().clock(), {.written_after = 1h});
  bed_.services().answers = &patient;
  SendAndGoOn(kAlice, [this] { far_.refusal.emplace(base::Errc::kNoSpace, "two volumes are full"); });
  bed_.node().Run(patient.Flush(1s));
  far_.refusal.reset();
  bed_.node().Run(patient.Flush(5s));
  EXPECT_EQ(OpenAnswersOnceAtMost(0), 0U);
  bed_.Stop();
  bed_.node().Run(patient.Stop());
}

TEST_F(HeldUpPartition, TheMailThatWaitsStaysOnItsWayAndTheNextIsQueued) {
  TestClient& first = Stall();
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  EXPECT_THAT(Send(kBob), StartsWith("250"));
  EXPECT_THAT(bed_.Mails(kBob), SizeIs(1));
  far_.SetStalls(false);
  EXPECT_THAT(first.ReadReply(), StartsWith("250"));
  EXPECT_THAT(bed_.Mails(kAlice), ::testing::ElementsAre(::testing::HasSubstr("Subject: first")));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
}

TEST_F(HeldUpPartition, AMailForWhichItHasNoSpaceIsQueuedAndTheNextIsNotTriedThere) {
  far_.refusal = base::Error(base::Errc::kNoSpace, "two volumes are full");
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  far_.refusal.reset();
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(2));
}

TEST_F(HeldUpPartition, AMailOfAnySizeIsQueuedWholeThoughItBeganForTheMailbox) {
  constexpr std::size_t kPart = replog::BodyWriter::kPartBytes;
  LoseLeader();
  ASSERT_THAT(Send(kAlice), StartsWith("250"));
  const std::size_t trace_bytes = bed_.Queued().at(0).size_bytes - kNamed.size();
  for (const std::size_t size_bytes : {kPart - 1, kPart, kPart + 1, 3 * kPart}) {
    std::string text = "Subject: s\r\n\r\n";
    while (text.size() + 200 + trace_bytes < size_bytes) text += fmt::format("{:>98}\r\n", text.size());
    text += std::string(size_bytes - trace_bytes - text.size() - 2, 'x') + "\r\n";
    far_.SetLeader(gateway::FarPartition::kFar);
    TestClient& client = bed_.Connect();
    client.BeginData({kAlice});
    client.Send(text);
    LoseLeader();
    ASSERT_THAT(client.Ask("."), StartsWith("250")) << size_bytes;
    const auto queued = bed_.Queued();
    const auto mail = std::ranges::find(queued, size_bytes, &queue::QueuedMail::size_bytes);
    ASSERT_NE(mail, queued.end()) << size_bytes;
    EXPECT_TRUE(TestBed::OwnBytes(bed_.node().Do(bed_.queue().ReadBody(mail->id, 0, size_bytes))) == text);
  }
  EXPECT_THAT(bed_.Mails(kAlice), IsEmpty());
}

TEST_F(HeldUpPartition, AMailThatWasDeliveredAndComesAgainIsNotQueuedButAnEqualOneIs) {
  SendAndLoseTheAnswer();
  LoseLeader();
  TestClient& client = bed_.Connect();
  EXPECT_THAT(client.SendMail({kAlice}, std::string(kNamed)), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), IsEmpty());
  EXPECT_THAT(client.SendMail({kAlice}, std::string(kNamed)), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
}

TEST_F(HeldUpPartition, AMailThatWasQueuedAndComesAgainIsNotDelivered) {
  LoseLeader();
  SendAndLoseTheAnswer();
  far_.SetLeader(gateway::FarPartition::kFar);
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kAlice), IsEmpty());
}

TEST_F(HeldUpPartition, ARecipientThatWasHeardOfWithinAnHourIsTakenWithoutAQuestion) {
  far_.refusal = base::Error(base::Errc::kBusy, "no answer");
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
  EXPECT_THAT(AnswerTo(kAlice), StartsWith("250"));
  EXPECT_THAT(AnswerTo(kCarol), StartsWith("451"));
  LoseLeader();
  bed_.Advance(gateway::FarAccounts::kRecalledFor - 1s);
  EXPECT_THAT(AnswerTo(kAlice), StartsWith("250"));
  bed_.Advance(1s);
  EXPECT_FALSE(far_.client()->IsKnownRecipient(kAlice));
}

TEST_F(HeldUpPartition, ARecipientWithRoomIsFoundInThisNodesCopy) {
  bed_.node().Do(bed_.node().store().FindAccount(std::string(kCarol)));
  far_.SetLeader(gateway::kNobody, true);
  EXPECT_THAT(Send(kCarol), StartsWith("250"));
  bed_.node().Deliver(std::string(kCarol), "text");
  bed_.node().Do(bed_.node().store().SetQuota(std::string(kCarol), {.mails = 1}));
  EXPECT_FALSE(far_.client()->IsKnownRecipient(kCarol));
}

TEST_F(HeldUpPartition, AnAccountThatIsKnownToBeGoneIsNotRecalled) {
  HearOf(kCarol);
  bed_.node().Do(far_.client()->RemoveAccount(std::string(kAlice)));
  bed_.node().Do(bed_.node().store().RemoveAccount(std::string(kCarol)));
  EXPECT_THAT(AnswerTo(kCarol), StartsWith("550"));
  LoseLeader();
  EXPECT_FALSE(far_.client()->IsKnownRecipient(kAlice));
  EXPECT_FALSE(far_.client()->IsKnownRecipient(kCarol));
}

TEST_F(HeldUpPartition, WhatIsKnownOfAQuotaStillRefuses) {
  bed_.node().Do(far_.client()->SetQuota(std::string(kAlice), {.bytes = 10}));
  HearOf(kAlice);
  LoseLeader();
  EXPECT_THAT(Send(kAlice), StartsWith("552"));
  EXPECT_THAT(bed_.Queued(), IsEmpty());
}

TEST_F(HeldUpPartition, AMailboxThatWasFullIsAskedAboutAgain) {
  ASSERT_THAT(Send(kAlice), StartsWith("250"));
  bed_.node().Do(far_.client()->SetQuota(std::string(kAlice), {.mails = 1}));
  HearOf(kAlice);
  bed_.Advance(gateway::FarAccounts::kBelievedFor);
  LoseLeader();
  EXPECT_FALSE(far_.client()->IsKnownRecipient(kAlice));
}

// Its mail waits, but not so long that the queue would take it.
class PartitionBehind : public HeldUpPartition {
 protected:
  // Until what the leader has said is old, and a mail for alice has waited so long.
  void Pass(std::chrono::milliseconds waited = base::slow::kMailLate) {
    bed_.Advance(base::slow::kPartitionSlowFor);
    const int earlier = far_.stalled();
    replog::Body body = bed_.node().MakeBody("text");
    async::TaskGroup beside(bed_.node().executor(), "test");
    far_.SetStalls(true);
    beside.Spawn(Bring(kAlice, std::move(body)));
    far_.AwaitStalled(earlier + 1);
    bed_.node().clock().Advance(waited);
    far_.SetStalls(false);
    bed_.node().Run(beside.Join());
  }
  // As from the queue.
  async::Task<void> Bring(std::string_view address, replog::Body body) {
    store::Delivery delivery;
    delivery.targets.push_back(
        {.address = std::string(address), .delivery_id = mail::DeliveryId::None(), .prefix = {}});
    delivery.body = std::move(body);
    base::Ignore(co_await far_.client()->Deliver(std::move(delivery)));
  }
  void LimitCarolTo(std::uint64_t mails) {
    bed_.node().Do(bed_.node().store().SetQuota(std::string(kCarol), {.mails = mails}));
  }
  bool Knows(std::string_view address) { return far_.client()->IsKnownRecipient(address); }
};

TEST_F(PartitionBehind, IsNotAskedAgainForARecipientWithinAnHour) {
  Pass(base::slow::kMailLate - 1ms);
  EXPECT_FALSE(Knows(kAlice));
  Pass();
  EXPECT_TRUE(Knows(kAlice));
  EXPECT_FALSE(Knows(kCarol));
  EXPECT_FALSE(far_.client()->FindKnownAccount(kAlice).has_value()) << "a command takes no old number of an account";
  far_.SetStalls(true);
  EXPECT_THAT(AnswerTo(kAlice), StartsWith("250"));
  bed_.Advance(1s);
  EXPECT_FALSE(Knows(kAlice));
  bed_.Advance(gateway::FarAccounts::kRecalledFor);
  Pass();
  EXPECT_FALSE(Knows(kAlice));
}

TEST_F(PartitionBehind, IsAskedForAMailboxWithoutAmpleRoom) {
  LimitCarolTo(10'001);
  HearOf(kCarol);
  for (const bool stays_known : {true, false}) {
    ASSERT_THAT(Send(kCarol), StartsWith("250"));
    Pass();
    EXPECT_EQ(Knows(kCarol), stays_known);
  }
  for (const std::uint64_t mebibytes : {256, 257}) {
    bed_.node().Do(bed_.node().store().SetQuota(std::string(kCarol), {.bytes = mebibytes << 20, .mails = 0}));
    HearOf(kCarol);
    Pass();
    EXPECT_EQ(Knows(kCarol), mebibytes == 257);
  }
}

TEST_F(PartitionBehind, IsAskedForAnAccountThatWasRemovedWhileThisNodeLedIt) {
  HearOf(kCarol);
  far_.SetLeader(gateway::kThisNode);
  bed_.node().Do(far_.client()->RemoveAccount(std::string(kCarol)));
  far_.SetLeader(gateway::FarPartition::kFar);
  Pass();
  EXPECT_THAT(AnswerTo(kCarol), StartsWith("550"));
}

TEST_F(PartitionBehind, IsAskedOnceItHasRefusedAMail) {
  bed_.node().Deliver(std::string(kCarol), "text");
  for (const bool is_direct : {true, false}) {
    LimitCarolTo(20'000);
    HearOf(kCarol);
    LimitCarolTo(1);
    Pass();
    ASSERT_TRUE(Knows(kCarol));
    if (is_direct) {
      EXPECT_THAT(Send(kCarol), StartsWith("250"));
      EXPECT_THAT(bed_.Queued(), SizeIs(1));
    } else {
      bed_.node().Run(Bring(kCarol, bed_.node().MakeBody("text")));
    }
    Pass();
    EXPECT_THAT(AnswerTo(kCarol), StartsWith("452")) << is_direct;
    EXPECT_TRUE(Knows(kAlice));
  }
}

TEST_F(HeldUpPartition, NoneIsOnANodeThatLeadsAll) {
  TestClient& first = Stall();
  far_.SetLeader(gateway::kThisNode);
  EXPECT_THAT(Send(kAlice), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), IsEmpty());
  far_.SetStalls(false);
  EXPECT_THAT(first.ReadReply(), StartsWith("250"));
}

}  // namespace
}  // namespace smtp
