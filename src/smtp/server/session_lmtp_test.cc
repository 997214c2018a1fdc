// LMTP: each recipient gets its own reply, and a retry neither loses nor doubles a mail. The dialogues
// test/dialogues/smtp/lmtp_*.txt show the commands. docs/design/mail-flow.md, "LMTP"
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "routing/testing.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

// Gives every mail the same judgement.
class FixedJudge final : public filter::Judge {
 public:
  mail::Class AtEnvelope(const filter::Arrival& /*arrival*/) override { return mail::Class::kNormal; }
  std::unique_ptr<filter::Inspection> Inspect(const filter::Arrival& /*arrival*/) override {
    return std::make_unique<Fixed>(&judgement);
  }

  filter::Judgement judgement;

 private:
  class Fixed final : public filter::Inspection {
   public:
    explicit Fixed(const filter::Judgement* judgement) : judgement_(judgement) {}
    void Add(std::string_view /*bytes*/) override {}
    async::Task<filter::Judgement> End() override { co_return *judgement_; }

   private:
    const filter::Judgement* judgement_;
  };
};

class LmtpSession : public ::testing::Test {
 protected:
  using Addresses = std::vector<std::string_view>;
  using Codes = std::vector<std::string>;  // "250 2.0.0".
  static constexpr const char* kOk = "250 2.0.0";
  static constexpr const char* kFull = "452 4.2.2";
  static constexpr std::string_view kTeam = "team@example.test";

  TestBedOptions Options() const {
    TestBedOptions options;
    options.settings.lmtp = true;
    options.addresses.alias_files = {folder_.Write("aliases", "team: alice, carol\n")};
    return options;
  }

  // Up to the 354.
  TestClient& Begin(const Addresses& recipients) {
    TestClient& client = bed_.Connect();
    EXPECT_TRUE(client.Ask("LHLO postfix.test").starts_with("250"));
    EXPECT_TRUE(client.Ask("MAIL FROM:<sender@remote.test>").starts_with("250"));
    for (const std::string_view to : recipients) EXPECT_EQ(client.Ask(fmt::format("RCPT TO:<{}>", to)), "250 2.1.5 Ok");
    EXPECT_TRUE(client.Ask("DATA").starts_with("354"));
    return client;
  }
  // All replies to the mail, however many there are.
  Codes End(TestClient& client, std::string_view text = kNamed) {
    client.Send(std::string(text) + ".\r\nQUIT\r\n");
    Codes codes;
    for (std::string line = client.ReadLine(); line.size() > 9 && !line.starts_with("221"); line = client.ReadLine()) {
      codes.push_back(line.substr(0, 9));
    }
    client.HangUp();
    bed_.Join();
    return codes;
  }
  Codes Send(const Addresses& recipients, std::string_view text = kNamed) { return End(Begin(recipients), text); }
  void SendAndLoseReplies(const Addresses& recipients) {
    TestClient& client = Begin(recipients);
    client.Send(std::string(kNamed) + ".\r\n");
    client.HangUp();
    bed_.Join();
  }

  void SetQuota(std::string_view address, store::OwnQuota quota) {
    bed_.node().Do(bed_.node().store().SetQuota(std::string(address), quota));
  }
  // Gives the account one mail, which is all that it may have.
  void Fill(std::string_view address) {
    SetQuota(address, {.mails = 1});
    ASSERT_EQ(Send({address}, "Subject: filler\r\n\r\n"), Codes{kOk});
  }
  std::vector<std::string> QueuedRecipients() {
    std::vector<std::string> addresses;
    for (const queue::QueuedMail& queued : bed_.Queued()) {
      for (const mail::Recipient& recipient : queued.envelope.recipients) addresses.push_back(recipient.address);
    }
    return addresses;
  }

  FixedJudge judge_;
  const routing::TableFolder folder_;
  TestBed bed_{Options()};
};

TEST_F(LmtpSession, AFullMailboxAmongSeveralIsDeferredAlone) {
  Fill(kCarol);
  EXPECT_EQ(Send({kCarol, kAlice, kCarol}), (Codes{kFull, kOk, kFull}));
  EXPECT_EQ(bed_.Mails(kAlice).size(), 1u);
  EXPECT_EQ(bed_.Mails(kCarol).size(), 1u);
  EXPECT_TRUE(bed_.Queued().empty());
}

TEST_F(LmtpSession, TheQueueGetsOnlyTheRecipientsThatGot250) {
  Fill(kCarol);
  EXPECT_EQ(Send({kAlice, kCarol, kBob}), (Codes{kOk, kFull, kOk}));
  EXPECT_THAT(QueuedRecipients(), ::testing::ElementsAre(kAlice, kBob));
}

TEST_F(LmtpSession, EachRecipientIsToldItsOwnReason) {
  Fill(kCarol);
  SetQuota(kAlice, {.bytes = 10});
  TestClient& client = Begin({kAlice, kBob, kCarol});
  bed_.node().Do(bed_.node().store().RemoveAccount(std::string(kBob)));
  EXPECT_EQ(End(client), (Codes{"552 5.2.3", "451 4.3.0", kFull}));
  EXPECT_TRUE(bed_.Queued().empty());
  bed_.settings().when_full = store::WhenFull::kReject;
  EXPECT_EQ(Send({kCarol}), Codes{"552 5.2.2"});
}

TEST_F(LmtpSession, AnAliasIsRefusedOnlyIfNoMemberCanTakeTheMail) {
  Fill(kCarol);
  // The queue has carol's copy because of the alias, so the client must not retry her.
  EXPECT_EQ(Send({kTeam, kCarol}), (Codes{kOk, kOk}));
  EXPECT_THAT(QueuedRecipients(), ::testing::Contains(kCarol));
  Fill(kAlice);
  EXPECT_EQ(Send({kTeam}), Codes{kFull});
  EXPECT_EQ(bed_.Queued().size(), 1u);
}

TEST_F(LmtpSession, ARetryAfterLostRepliesReachesOnlyTheRecipientThatWasDeferred) {
  Fill(kCarol);
  SendAndLoseReplies({kAlice, kCarol});
  bed_.Crash(1);
  SetQuota(kCarol, {});
  EXPECT_EQ(Send({kAlice, kCarol}), (Codes{kOk, kOk}));
  EXPECT_EQ(bed_.Mails(kAlice).size(), 1u);
  EXPECT_EQ(bed_.Mails(kCarol).size(), 2u);
}

TEST_F(LmtpSession, ARetryIsAcceptedThoughTheFirstAttemptHasFilledTheMailbox) {
  SetQuota(kAlice, {.mails = 1});
  SendAndLoseReplies({kAlice});
  EXPECT_EQ(Send({kAlice}), Codes{kOk});
  EXPECT_EQ(bed_.Mails(kAlice).size(), 1u);
  // That reply has arrived, so an identical mail is a new one.
  EXPECT_EQ(Send({kAlice}), Codes{kFull});
}

TEST_F(LmtpSession, MailThatTheClientHasMarkedAsSpamGoesToJunk) {
  const std::string spam = "Received: by postfix.test\r\nX-Spam: Yes\r\n\r\nbuy\r\n";
  EXPECT_EQ(Send({kAlice}, spam), Codes{kOk});
  EXPECT_EQ(Send({kAlice}, "X-Spam-Status: No\r\n\r\nX-Spam: Yes\r\n"), Codes{kOk});
  EXPECT_EQ(bed_.Mails(kAlice).size(), 1u);
  const std::vector<std::string> junk = bed_.Mails(kAlice, "Junk");
  ASSERT_EQ(junk.size(), 1u);
  EXPECT_EQ(TestBed::OwnBytes(junk.front()), spam);
  EXPECT_THAT(junk.front(), ::testing::HasSubstr("X-Posthorn-Verdict: suspect; score 0.0; upstream_spam 0.0 (X-Spam)"));
}

TEST_F(LmtpSession, ARecipientThatAMilterAddsHasNoReply) {
  bed_.services().judge = &judge_;
  judge_.judgement.changes.added = {std::string(kCarol)};
  EXPECT_EQ(Send({kAlice}), Codes{kOk});
  EXPECT_EQ(bed_.Mails(kCarol).size(), 1u);
}

TEST_F(LmtpSession, AHeaderTooLongToBeHeldIsStoredWhole) {
  std::string text = "Authentication-Results: postfix.test; none\r\n";
  while (text.size() < 2 * SubmissionHeader::kBytesMax) text += "X-Filler: " + std::string(900, 'x') + "\r\n";
  text += "\r\nbody\r\n";
  EXPECT_EQ(Send({kAlice}, "Return-Path: <sender@remote.test>\r\n" + text), Codes{kOk});
  EXPECT_TRUE(TestBed::OwnBytes(bed_.Mails(kAlice).at(0)) == text);
}

}  // namespace
}  // namespace smtp
