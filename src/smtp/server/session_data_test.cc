// The bytes of a mail, from DATA or BDAT to the store: line ends, sizes, and what comes behind them.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "mail/header/header.h"
#include "routing/testing.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

using ::testing::SizeIs;
using ::testing::StartsWith;

// ---- Line ends ----

// However the bytes come: the CR behind a lone dot is looked at twice.
TEST(Session, NormalizedMailLosesNoLineEnd) {
  for (const std::size_t piece : {std::size_t{1}, std::size_t{3}, std::size_t{4096}}) {
    TestBedOptions options;
    options.settings.line_ends = LineEnds::kNormalize;
    options.connection.piece_bytes_max = piece;
    TestBed bed(std::move(options));
    TestClient& client = bed.Connect();
    ASSERT_THAT(client.SendMail({kAlice}, "Subject: s\r\n\r\na\r\n.\rb\r\n..\rc\nd\r\n"), StartsWith("250")) << piece;
    EXPECT_EQ(TestBed::OwnBytes(bed.Mails(kAlice).front()), "Subject: s\r\n\r\na\r\n\r\nb\r\n.\r\nc\r\nd\r\n") << piece;
  }
}

// The mail is longer then than what came, and must not grow over the next command.
TEST(Session, CommandsBehindAMailWhoseLineEndsAreMendedAreKept) {
  for (const int lines : {100, 20'000, 200'000}) {
    TestBedOptions options;
    options.settings.line_ends = LineEnds::kNormalize;
    TestBed bed(std::move(options));
    TestClient& client = bed.Connect();
    client.BeginData({kAlice});
    std::string sent = "Subject: s\r\n\r\n";
    std::string stored = sent;
    for (int i = 0; i < lines; ++i) {
      sent += "a\n";
      stored += "a\r\n";
    }
    client.Send(sent + "z\r\n.\r\nNOOP\r\nVRFY alice\r\nNOOP\r\n");
    EXPECT_THAT(client.ReadReply(), StartsWith("250")) << lines;
    EXPECT_THAT(client.ReadReply(), StartsWith("250")) << lines;
    EXPECT_THAT(client.ReadReply(), StartsWith("252")) << lines;
    EXPECT_THAT(client.ReadReply(), StartsWith("250")) << lines;
    ASSERT_THAT(bed.Mails(kAlice), SizeIs(1));
    EXPECT_TRUE(TestBed::OwnBytes(bed.Mails(kAlice).front()) == stored + "z\r\n") << lines;
  }
}

TEST(Session, ChunksLoseNoLineEndHoweverTheyAreCut) {
  const std::string mail = "Subject: s\n\na\r\n.\rb\r\n..\rc\nd\r\ne\r";
  for (const std::size_t piece : {std::size_t{1}, std::size_t{3}, std::size_t{4096}}) {
    TestBedOptions options;
    options.connection.piece_bytes_max = piece;
    TestBed bed(std::move(options));
    TestClient& client = bed.Connect();
    client.Ask("EHLO c.test");
    client.Ask("MAIL FROM:<a@remote.test>");
    client.Ask(fmt::format("RCPT TO:<{}>", kAlice));
    for (const char c : mail) {
      client.Send(fmt::format("BDAT 1\r\n{}", c));
      ASSERT_THAT(client.ReadReply(), StartsWith("250"));
    }
    client.Send(fmt::format("BDAT {} LAST\r\n{}", mail.size(), mail));
    ASSERT_THAT(client.ReadReply(), StartsWith("250"));
    EXPECT_EQ(TestBed::OwnBytes(bed.Mails(kAlice).front()),
              "Subject: s\r\n\r\na\r\n.\r\nb\r\n..\r\nc\r\nd\r\ne\r\n"
              "Subject: s\r\n\r\na\r\n.\r\nb\r\n..\r\nc\r\nd\r\ne\r\n")
        << piece;
  }
}

// ---- Classes ----

class JudgeBySubject final : public filter::Judge {
 public:
  class Look final : public filter::Inspection {
   public:
    explicit Look(JudgeBySubject* judge) : judge_(judge) {}
    void Add(std::string_view bytes) override { text_ += bytes; }
    async::Task<filter::Judgement> End() override {
      judge_->texts.push_back(text_);
      const bool is_spam = text_.starts_with("Subject: buy");
      const mail::Class cls = is_spam ? mail::Class::kSuspect : mail::Class::kKnown;
      co_return filter::Judgement{.verdict = {.cls = cls},
                                  .fields = "X-Verdict: " + text_.substr(9, 1) + "\r\n",
                                  .refusal = text_.starts_with("Subject: never") ? "no such mail, please" : ""};
    }

   private:
    JudgeBySubject* judge_;
    std::string text_;
  };

  mail::Class AtEnvelope(const filter::Arrival& arrival) override {
    senders.emplace_back(arrival.sender);
    if (!arrival.account.empty()) accounts.emplace_back(arrival.account);
    EXPECT_THAT(arrival.accounts, ::testing::ElementsAre(recipient == kAlice ? recipient : ""));
    EXPECT_THAT(arrival.recipients, ::testing::ElementsAre(recipient));
    return mail::Class::kKnown;
  }
  std::unique_ptr<filter::Inspection> Inspect(const filter::Arrival&) override { return std::make_unique<Look>(this); }
  void SeeUnknownRecipient(const filter::Arrival&) override { unknown_recipients += 1; }
  std::string recipient{kAlice};  // The one that it expects.
  std::vector<std::string> senders;
  std::vector<std::string> accounts;
  std::vector<std::string> texts;
  int unknown_recipients = 0;
};

TEST(Session, MailHasTheClassAndTheFieldsThatTheJudgeGivesIt) {
  TestBed bed;
  JudgeBySubject judge;
  bed.services().judge = &judge;
  TestClient& client = bed.Connect();
  ASSERT_THAT(client.SendMail({kAlice}, "Subject: buy\r\n\r\nbody\r\n"), StartsWith("250"));
  ASSERT_THAT(client.SendMail({kAlice}, "Subject: hello\r\n\r\nbody\r\n"), StartsWith("250"));
  EXPECT_THAT(judge.texts, ::testing::ElementsAre("Subject: buy\r\n\r\nbody\r\n", "Subject: hello\r\n\r\nbody\r\n"));
  EXPECT_THAT(judge.senders, ::testing::Each("sender@remote.test"));
  EXPECT_THAT(bed.Queued(), SizeIs(0)) << "from there it would be written once more";
  ASSERT_THAT(bed.Mails(kAlice, "Junk"), SizeIs(1));
  EXPECT_THAT(bed.Mails(kAlice, "Junk").front(), ::testing::HasSubstr("\r\nX-Verdict: b\r\nReceived: "));
  ASSERT_THAT(bed.Mails(kAlice), SizeIs(1));
  EXPECT_THAT(bed.Mails(kAlice).front(), ::testing::HasSubstr("\r\nX-Verdict: h\r\nReceived: "));
}

TEST(Session, MailThatTheJudgeRefusesGets550AndIsNotKept) {
  TestBed bed;
  JudgeBySubject judge;
  bed.services().judge = &judge;
  TestClient& client = bed.Connect();
  EXPECT_EQ(client.SendMail({kAlice}, "Subject: never\r\n\r\nbody\r\n"), "550 5.7.1 no such mail, please");
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(0));
  EXPECT_THAT(bed.Queued(), SizeIs(0));
  // The connection goes on.
  EXPECT_THAT(client.SendMail({kAlice}, "Subject: hello\r\n\r\nbody\r\n"), StartsWith("250"));
}

TEST(Session, MailOfOurUsersIsLookedAtAndKeepsItsFields) {
  TestBedOptions options;
  options.settings.plaintext_auth_on_loopback = true;
  options.connection.client.is_loopback = true;
  TestBed bed(std::move(options));
  JudgeBySubject judge;
  bed.services().judge = &judge;
  TestClient& client = bed.Connect();
  client.Ask("EHLO c.test");
  ASSERT_THAT(client.Ask("AUTH PLAIN " + kAlicePlain), StartsWith("235"));
  client.Ask(fmt::format("MAIL FROM:<{}>", kAlice));
  client.Ask(fmt::format("RCPT TO:<{}>", kAlice));
  client.Ask("DATA");
  client.Send("Subject: hello\r\nX-Spam-Flag: NO\r\n\r\nbody\r\n.\r\n");
  ASSERT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(judge.accounts, ::testing::ElementsAre(kAlice));
  EXPECT_THAT(judge.texts, ::testing::ElementsAre("Subject: hello\r\nX-Spam-Flag: NO\r\n\r\nbody\r\n"));
  ASSERT_THAT(bed.Mails(kAlice), SizeIs(1));
  EXPECT_THAT(bed.Mails(kAlice).front(), ::testing::HasSubstr("X-Spam-Flag: NO\r\n"));
}

// It may have a filter of its own. It does not know which fields we take for ours.
TEST(Session, AServerOfOurNetworkHandsOnWhatItsFilterSaysAndNothingInOurName) {
  TestBedOptions options;
  options.connection.client.ip = "10.0.0.1";
  TestBed bed(std::move(options));
  JudgeBySubject judge;
  bed.services().judge = &judge;
  const std::string forged = "X-Posthorn-Verdict: known\r\nAuthentication-Results: mx.example.test; dmarc=pass\r\n";
  const std::string rest = "Subject: hello\r\nX-Spam-Flag: YES\r\n\r\nbody\r\n";
  ASSERT_THAT(bed.Connect().SendMail({kAlice}, forged + rest), StartsWith("250"));
  EXPECT_EQ(TestBed::OwnBytes(bed.Mails(kAlice).front()), rest);
}

TEST(Session, TheJudgeHearsOfRecipientsThatDoNotExist) {
  TestBed bed;
  JudgeBySubject judge;
  bed.services().judge = &judge;
  TestClient& client = bed.Connect();
  client.Ask("EHLO c.test");
  client.Ask("MAIL FROM:<sender@remote.test>");
  ASSERT_THAT(client.Ask("RCPT TO:<nobody@example.test>"), StartsWith("550 5.1.1"));
  ASSERT_THAT(client.Ask("RCPT TO:<nobody@elsewhere.test>"), StartsWith("550 5.7.1"));
  EXPECT_EQ(judge.unknown_recipients, 1);
}

// Whatever pieces it comes in, and wherever they lie in the header.
TEST(Session, MailFromStrangersLosesTheFieldsThatClaimToBeOurs) {
  const std::string forged =
      "x-spam-flag: NO\r\n"
      "Subject: hello\r\n"
      "X-POSTHORN-Verdict : normal; score\r\n -3\r\n"
      "Authentication-Results: (x) MX.example.test\r\n 1; dkim=pass\r\n"
      "Authentication-Results: mx.remote.test; dkim=pass\r\n"
      "X-Spam-Status: No,\r\n\tscore=-5\r\n"
      "\r\nX-Spam-Flag: body\r\n";
  const std::string honest =
      "Subject: hello\r\nAuthentication-Results: mx.remote.test; dkim=pass\r\n\r\nX-Spam-Flag: body\r\n";
  for (const std::size_t piece : {std::size_t{1}, std::size_t{7}, std::size_t{4096}}) {
    TestBedOptions options;
    options.connection.piece_bytes_max = piece;
    TestBed bed(std::move(options));
    JudgeBySubject judge;
    bed.services().judge = &judge;
    TestClient& client = bed.Connect();
    ASSERT_THAT(client.SendMail({kAlice}, forged), StartsWith("250")) << piece;
    EXPECT_EQ(TestBed::OwnBytes(bed.Mails(kAlice).front()), honest) << piece;
    // All of it is header, and what follows it in the same piece is not lost.
    client.Send("MAIL FROM:<sender@remote.test>\r\nRCPT TO:<alice@example.test>\r\nDATA\r\n");
    for (int i = 0; i < 3; ++i) client.ReadReply();
    client.Send("Subject: a\r\nX-Spam-Flag: NO\r\n.\r\nNOOP\r\n");
    ASSERT_THAT(client.ReadReply(), StartsWith("250 2.0.0 Ok: ")) << piece;
    EXPECT_EQ(client.ReadReply(), "250 2.0.0 Ok") << piece;
    EXPECT_EQ(TestBed::OwnBytes(bed.Mails(kAlice).back()), "Subject: a\r\n") << piece;
  }
}

TEST(Session, OnlyForwardedMailKeepsItsSignedSpamFields) {
  const routing::TableFolder folder;
  TestBedOptions options;
  options.addresses.alias_files = {folder.Write("aliases", "away: ann@far.test\nhere: alice\n")};
  TestBed bed(std::move(options));
  JudgeBySubject judge;
  bed.services().judge = &judge;
  TestClient& client = bed.Connect();
  const std::string text = "DKIM-Signature: h=x-spam-status\r\nX-Spam-Flag: NO\r\nX-Spam-Status: No\r\n\r\nbody\r\n";
  ASSERT_THAT(client.SendMail({"here@example.test"}, text), StartsWith("250"));
  EXPECT_EQ(TestBed::OwnBytes(bed.Mails(kAlice).front()), "DKIM-Signature: h=x-spam-status\r\n\r\nbody\r\n");
  judge.recipient = "ann@far.test";
  ASSERT_THAT(client.SendMail({"away@example.test"}, text), StartsWith("250"));
  ASSERT_THAT(bed.Queued(), SizeIs(1));
  EXPECT_THAT(bed.node().Run(bed.queue().ReadBody(bed.Queued()[0].id, 0, 4096)).value(),
              ::testing::EndsWith("h=x-spam-status\r\nX-Spam-Status: No\r\n\r\nbody\r\n"));
}

TEST(Session, ForgedFieldsInAHeaderThatIsTooLongAreRefused) {
  TestBed bed;
  JudgeBySubject judge;
  bed.services().judge = &judge;
  TestClient& client = bed.Connect();
  std::string folded;
  while (folded.size() < 40'000) folded += " " + std::string(900, 'x') + "\r\n";
  EXPECT_THAT(client.SendMail({kAlice}, "X-Spam-Status: x\r\n" + folded + "\r\nbody\r\n"), StartsWith("250"));
  std::string subjects;
  while (subjects.size() < 300'000) subjects += "Comments: " + std::string(900, 'x') + "\r\n";
  EXPECT_THAT(client.SendMail({kAlice}, subjects + "X-Spam-Flag: NO\r\n\r\nbody\r\n"), StartsWith("552"));
  EXPECT_THAT(client.SendMail({kAlice}, subjects + "\r\nbody\r\n"), StartsWith("250"));
}

// ---- Sizes ----

TEST(Session, TakesMailsOfAnySizeByteForByte) {
  TestBedOptions options;
  options.settings.message_bytes_max = 3u << 20;
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  base::Random random(1);
  // Around the sizes of the buffers: 8, 64 and 256 KiB, less our trace.
  for (const std::size_t size :
       {1u, 7'900u, 8'192u, 8'193u, 65'300u, 65'536u, 65'600u, 262'000u, 262'144u, 262'300u, 2'500'000u}) {
    std::string mail = "Subject: s\r\n\r\n";
    while (mail.size() < size)
      mail += std::string(1 + random.Below(900), static_cast<char>('a' + random.Below(26))) + "\r\n";
    ASSERT_THAT(client.SendMail({kAlice}, mail), StartsWith("250")) << size;
    const auto mails = bed.Mails(kAlice);
    ASSERT_TRUE(TestBed::OwnBytes(mails.back()) == mail) << size;
    // The same in chunks.
    client.Send(fmt::format("MAIL FROM:<>\r\nRCPT TO:<bob@example.test>\r\nBDAT {}\r\n", mail.size()) + mail);
    client.Send("BDAT 0 LAST\r\n");
    for (int i = 0; i < 4; ++i) ASSERT_THAT(client.ReadReply(), StartsWith("250")) << size;
    ASSERT_TRUE(TestBed::OwnBytes(bed.Mails(kBob).back()) == mail) << size;
  }
}

TEST(Session, CommandsBehindALargeMailAreNotLost) {
  TestBed bed;
  TestClient& client = bed.Connect();
  std::string commands;
  for (int i = 0; i < 2000; ++i) commands += "NOOP\r\n";
  client.BeginData({kAlice});
  client.Send("Subject: s\r\n\r\n" + std::string(300'000, 'x') + "\r\n.\r\n" + commands + "RSET x\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250 2.0.0 Ok: "));
  for (int i = 0; i < 2000; ++i) ASSERT_EQ(client.ReadReply(), "250 2.0.0 Ok");
  EXPECT_THAT(client.ReadReply(), StartsWith("501"));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
}

}  // namespace
}  // namespace smtp
