#include "sieve/replies.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "sieve/reply_rules.h"
#include "sieve/testing.h"

namespace sieve {
namespace {

Letterhead Head() {
  return {.from = {"Älice", {"alice", "example.test"}}, .id = "1", .now = {}};
}

TEST(SieveVacation, AnswersOnlyPeopleWhoWroteToTheUser) {
  struct Row {
    std::string sender;
    std::string header;
    std::string_view reason;
  };
  const std::string to = "To: x@y.test, Alice <alice@example.test>\r\n";
  const Row rows[] = {
      {"ann@example.org", to, ""},
      {"ann@example.org", to + "Auto-Submitted: no\r\n", ""},
      {"ann@example.org", "Cc: OLD@example.net\r\n", ""},
      {"ann@example.org", "To: all@example.test\r\n", "not addressed to the user"},
      {"", to, "a bounce"},
      {"ann@example.org", to + "Content-Type: Multipart/Report; boundary=a\r\n", "a bounce"},
      {"ann@example.org", to + "List-Id: <a.example.org>\r\n", "list mail"},
      {"ann@example.org", to + "Precedence: Bulk\r\n", "list mail"},
      {"ann@example.org", to + "Auto-Submitted: auto-replied\r\n", "automatic mail"},
      {"MAILER-DAEMON@example.org", to, "automatic mail"},
      {"users-bounces+alice@example.org", to, "automatic mail"},
      {"ann@example.org", to + "X-Auto-Response-Suppress: DR, OOF\r\n", "the sender wants no reply"},
      {"alice@example.test", to, "own mail"},
  };
  const auto is_own = [](const mail::Address& address) { return address.local == "alice"; };
  for (const Row& row : rows) {
    Message message(row.header, 0, true);
    EXPECT_EQ(WhyNoVacation(&message, row.sender, {.addresses = {"old@example.net"}}, is_own), row.reason)
        << row.header;
  }
}

TEST(SieveVacation, RepliesInTheThreadAndInUtf8) {
  Trial trial;
  const std::string reply = ComposeVacation(Head(), {.text = "Zurück\nim Mai"}, {"ann", "example.org"}, &trial.message);
  EXPECT_TRUE(mail::IsAscii(reply));
  Message read(reply, 0, true);
  EXPECT_EQ(read.TextOf("From"), "Älice <alice@example.test>");
  EXPECT_EQ(read.TextOf("Subject"), "Auto: [acme-users] Grüße from afar");
  EXPECT_EQ(read.TextOf("In-Reply-To"), "<1@example.org>");
  EXPECT_EQ(read.TextOf("Auto-Submitted"), "auto-replied");
  EXPECT_THAT(read.BodyText(), testing::ElementsAre("Zurück\r\nim Mai\r\n"));
}

TEST(SieveVacation, NoTextAddsAHeaderField) {
  Message original("Message-ID: =?utf-8?q?<a=0D=0ABcc:_x@y.test>?=\r\n", 0, true);
  const Vacation vacation{
      .text = "Bcc: x@y.test\nContent-Type: text/html\n\n<p>a", .is_mime = true, .subject = "a\r\nBcc: x@y.test\rb"};
  const std::string reply = ComposeVacation(Head(), vacation, {"ann", "example.org"}, &original);
  EXPECT_FALSE(mail::FindHeader(reply, "Bcc").has_value()) << reply;
  EXPECT_TRUE(reply.ends_with("Content-Type: text/html\r\n\r\n<p>a\r\n")) << reply;
}

TEST(SieveNotification, TakesSubjectAndBodyFromTheUri) {
  Trial trial;
  const auto mailto = ParseMailto("mailto:a@b.test?cc=c%40d.test&Subject=Hi%20there&from=x@y.test&body=Look");
  ASSERT_TRUE(mailto.has_value());
  Message read(ComposeNotification(Head(), {.mailto = *mailto}, "alice@example.test", &trial.message), 0, true);
  EXPECT_EQ(read.TextOf("Cc"), "<c@d.test>");
  EXPECT_EQ(read.TextOf("Subject"), "Hi there");
  EXPECT_THAT(read.BodyText(), testing::ElementsAre("Look\r\n"));
  EXPECT_EQ(WhyNoNotification(&read), "automatic mail");
}

TEST(SieveRedirect, StopsAtALoopAndAfterFiveHops) {
  std::string header;
  for (const char name : std::string_view("abcd"))
    header += std::string(kRedirectedField) + ": " + name + "@x.test\r\n";
  Message four(header, 0, true);
  Message five(header + std::string(kRedirectedField) + ": e@x.test\r\n", 0, true);
  EXPECT_EQ(WhyNoRedirect(&four, "z@x.test", "y@x.test"), "");
  EXPECT_EQ(WhyNoRedirect(&four, "b@x.test", "y@x.test"), "a loop");
  EXPECT_EQ(WhyNoRedirect(&four, "z@x.test", "b@x.test"), "a loop");
  EXPECT_EQ(WhyNoRedirect(&five, "z@x.test", "y@x.test"), "redirected too often");
}

TEST(SieveSpamTest, FiftyPercentIsTheLineBetweenTheClasses) {
  const auto percent = [](double score, mail::Class cls) {
    return SpamPercent(mail::MakeVerdictFields({.score = score, .cls = cls, .reasons = {}}, 6), cls, 6);
  };
  EXPECT_EQ(percent(-3, mail::Class::kKnown), 0u);
  EXPECT_EQ(percent(3, mail::Class::kNormal), 25u);
  EXPECT_EQ(percent(30, mail::Class::kNormal), 49u);
  EXPECT_EQ(percent(6, mail::Class::kSuspect), 50u);
  EXPECT_EQ(percent(19, mail::Class::kSuspect), 100u);
  EXPECT_EQ(SpamPercent("", mail::Class::kNormal, 6), std::nullopt);
}

}  // namespace
}  // namespace sieve
