// What other filters change of a mail, and that they see all of it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/external/changed_mail.h"
#include "routing/testing.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::StartsWith;

// Reads the whole mail at its end, and wants what the test says.
class JudgeThatChanges final : public filter::Judge {
 public:
  class Look final : public filter::Inspection {
   public:
    explicit Look(JudgeThatChanges* judge) : judge_(judge) {}
    void Add(std::string_view) override {}
    void ReadFrom(filter::guests::MailBytes* mail) override { mail_ = mail; }
    async::Task<filter::Judgement> End() override {
      judge_->seen.clear();
      for (std::string piece = "."; !piece.empty();) {
        piece = (co_await mail_->Read(judge_->seen.size())).value();
        judge_->seen += piece;
      }
      EXPECT_EQ(mail_->size_bytes(), judge_->seen.size());
      co_return judge_->judgement;
    }

   private:
    JudgeThatChanges* judge_;
    filter::guests::MailBytes* mail_ = nullptr;
  };

  mail::Class AtEnvelope(const filter::Arrival&) override { return at_envelope; }
  std::unique_ptr<filter::Inspection> Inspect(const filter::Arrival& arrival) override {
    inspected_as = arrival.cls;
    return std::make_unique<Look>(this);
  }

  mail::Class at_envelope = mail::Class::kNormal;
  mail::Class inspected_as = mail::Class::kNormal;
  filter::Judgement judgement;
  std::string seen;
};

class SessionChanges : public ::testing::Test {
 protected:
  SessionChanges() { bed_.services().judge = &judge_; }

  TestBedOptions Options() const {
    TestBedOptions options;
    options.addresses.alias_files = {
        folder_.Write("aliases", "round: about\nabout: round\nteam: carol\nowner-team: alice\nboth: alice, carol\n")};
    options.addresses.relay_domains = {"relay.test"};
    options.recipient_answers["silent@relay.test"] = {.verdict = RecipientAnswer::Verdict::kNotKnown, .words = {}};
    return options;
  }

  std::string Send(std::string bytes, const std::vector<std::string_view>& recipients = {kAlice}) {
    return bed_.Connect().SendMail(recipients, std::move(bytes));
  }
  filter::guests::Changes& changes() { return judge_.judgement.changes; }

  JudgeThatChanges judge_;
  const routing::TableFolder folder_;
  TestBed bed_{Options()};
};

// A small mail is in memory, a larger one in several buffers, and one of more than 256 KiB lies on the disk already.
TEST_F(SessionChanges, EachByteIsSeenAndKeptUnderANewHeader) {
  const std::string header = "Subject: s\r\nX-Old: 1\r\n\r\n";
  for (const std::size_t lines : {1, 1'000, 4'000, 10'000}) {
    std::string body;
    for (std::size_t line = 0; line < lines; ++line)
      body += fmt::format("line {} of a mail that goes on and on\r\n", line);
    changes() = {.header = "Subject: new\r\n\r\n", .header_bytes = header.size()};
    ASSERT_THAT(Send(header + body), StartsWith("250"));
    EXPECT_TRUE(judge_.seen == header + body) << lines;
    EXPECT_TRUE(TestBed::OwnBytes(bed_.Mails(kAlice).back()) == "Subject: new\r\n\r\n" + body) << lines;
  }
}

TEST_F(SessionChanges, ABodyIsReplaced) {
  changes() = {.header = "A: 1\r\n\r\n", .header_bytes = 14, .body = "new\r\n"};
  ASSERT_THAT(Send("Subject: s\r\n\r\nold\r\n"), StartsWith("250"));
  EXPECT_EQ(TestBed::OwnBytes(bed_.Mails(kAlice).front()), "A: 1\r\n\r\nnew\r\n");
}

TEST_F(SessionChanges, RecipientsAndSenderAreOthers) {
  changes() = {.sender = "list@remote.test",
               .added = {std::string(kCarol), "nobody@example.test", "no address"},
               .removed = {std::string(kAlice)}};
  ASSERT_THAT(Send("Subject: s\r\n\r\n"), StartsWith("250"));
  EXPECT_THAT(bed_.Mails(kAlice), IsEmpty());
  ASSERT_THAT(bed_.Mails(kCarol), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kCarol).front(), HasSubstr("Return-Path: <list@remote.test>"));
}

TEST_F(SessionChanges, MailThatNobodyWouldGetIsHeld) {
  changes() = {.removed = {std::string(kAlice)}};
  ASSERT_THAT(Send("Subject: s\r\n\r\n"), StartsWith("250"));
  ASSERT_THAT(bed_.Queued(), SizeIs(1));
  EXPECT_EQ(bed_.Queued().front().cls, mail::Class::kHeld);
  EXPECT_EQ(bed_.Queued().front().envelope.recipients.front().address, kAlice);
}

TEST_F(SessionChanges, ARefusalIsToldInOneLine) {
  judge_.judgement.refusal = "This mail has a virus: A\r\n250 B";
  EXPECT_THAT(Send("Subject: s\r\n\r\n"), StartsWith("550 5.7.1 This mail has a virus: A"));
  judge_.judgement.refusal = "5.7.9 no";
  EXPECT_EQ(Send("Subject: s\r\n\r\n"), "550 5.7.9 no");
  EXPECT_THAT(bed_.Mails(kAlice), IsEmpty());
  EXPECT_THAT(bed_.Queued(), IsEmpty());
}

TEST_F(SessionChanges, MailIsPutOffWhileAnAddedRecipientCannotBeTaken) {
  for (const char* const added : {"round@example.test", "silent@relay.test"}) {
    changes() = {.added = {added}, .removed = {std::string(kAlice)}};
    EXPECT_THAT(Send("Subject: s\r\n\r\n", {kAlice, kCarol}), StartsWith("451")) << added;
  }
  EXPECT_THAT(bed_.Mails(kCarol), IsEmpty());
  EXPECT_THAT(bed_.Queued(), IsEmpty());
}

TEST_F(SessionChanges, MailThatIsLedToNobodyInThePlaceOfOneRecipientIsHeld) {
  changes() = {.added = {"nobody@example.test"}, .removed = {std::string(kAlice)}};
  ASSERT_THAT(Send("Subject: s\r\n\r\n", {kAlice, kCarol}), StartsWith("250"));
  ASSERT_THAT(bed_.Queued(), SizeIs(1));
  EXPECT_EQ(bed_.Queued().front().cls, mail::Class::kHeld);
  EXPECT_THAT(bed_.Queued().front().envelope.recipients, SizeIs(2));
}

// The queue has the owner in the sender's place.
TEST_F(SessionChanges, MailToAnAliasWithAnOwnerIsJudgedAtOnce) {
  judge_.at_envelope = mail::Class::kUnjudged;
  ASSERT_THAT(Send("Subject: s\r\n\r\n"), StartsWith("250"));
  EXPECT_EQ(judge_.inspected_as, mail::Class::kUnjudged);
  ASSERT_THAT(Send("Subject: s\r\n\r\n", {"team@example.test"}), StartsWith("250"));
  EXPECT_EQ(judge_.inspected_as, mail::Class::kNormal);
}

TEST_F(SessionChanges, TheSenderOfSpamIsNotToldThatAnAliasWasExpanded) {
  judge_.at_envelope = mail::Class::kUnjudged;
  for (const mail::Class cls : {mail::Class::kSuspect, mail::Class::kHeld, mail::Class::kNormal}) {
    judge_.judgement.verdict.cls = cls;
    TestClient& client = bed_.Connect();
    for (const char* const line :
         {"EHLO c.test", "MAIL FROM:<a@remote.test>", "RCPT TO:<both@example.test> NOTIFY=SUCCESS", "DATA"}) {
      client.Ask(line);
    }
    ASSERT_THAT(client.Ask("Subject: s\r\n\r\n."), StartsWith("250"));
    EXPECT_EQ(judge_.inspected_as, mail::Class::kNormal) << "the notice cannot wait for a later verdict";
    const auto is_notice = [](const queue::QueuedMail& mail) { return mail.envelope.sender.empty(); };
    EXPECT_EQ(std::ranges::count_if(bed_.Queued(), is_notice), cls == mail::Class::kNormal ? 1 : 0) << ToString(cls);
  }
}

}  // namespace
}  // namespace smtp
