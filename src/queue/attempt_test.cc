#include "queue/attempt.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace queue {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

Action UnsentRedirect() {
  return {.kind = ActionKind::kRedirect,
          .target = "home@far.test",
          .place = "main:9",
          .result = "not sent: forbidden",
          .is_refused = true};
}

Attempt FiledByRules() {
  return {
      .status = "2.0.0",
      .answer = "2.0.0 delivered",
      .filing = Filing::kByActions,
      .actions = {
          {.kind = ActionKind::kFileInto, .target = "{Work}", .detail = "\\Seen", .rule = "Boss", .place = "main:3"},
          {.kind = ActionKind::kRedirect,
           .target = "audit@a.test",
           .rule = "Watch",
           .place = "site:1",
           .is_of_site = true},
          UnsentRedirect(),
          {.kind = ActionKind::kWarning, .target = "lookalike", .detail = "of\r\na.test"},
          {.kind = ActionKind::kCalendar, .detail = "added"}}};
}

TEST(Attempts, ShowEachReaderWhatSheMayKnow) {
  const std::string own = R"x(2.0.0 delivered {sieve: fileinto "(Work)" \Seen (rule "Boss", main:3); )x"
                          "redirect audit@a.test ";
  const std::string rest =
      "; redirect home@far.test (main:9) not sent: forbidden} {filter: lookalike: of  a.test} {calendar: added}";
  EXPECT_EQ(Render(FiledByRules(), Reader::kAdministrator), own + R"x((rule "Watch", site:1))x" + rest);
  EXPECT_EQ(Render(FiledByRules(), Reader::kRecipient), own + "(a script of the site)" + rest);
  EXPECT_EQ(Render(FiledByRules(), Reader::kSender), "2.0.0 delivered");
}

TEST(Attempts, AllThatAMailboxHasTakenLooksAlikeToItsSender) {
  for (const Filing filing : {Filing::kInbox, Filing::kJunk, Filing::kDiscarded}) {
    const Attempt attempt{.status = "2.0.0", .answer = "2.0.0 private", .filing = filing, .account = "ann@a.test"};
    EXPECT_EQ(SeenBy(attempt, Reader::kSender), SeenBy(FiledByRules(), Reader::kSender)) << ToString(filing);
  }
}

TEST(Attempts, ASenderGetsTheReasonOfARejectionWithoutItsRule) {
  const Attempt attempt{.status = "5.7.1",
                        .answer = "5.7.1 rejected: no {sieve: ads}",
                        .actions = {{.kind = ActionKind::kReject, .rule = "Pests", .place = "main:1"}}};
  EXPECT_EQ(Render(attempt, Reader::kSender), "5.7.1 rejected: no {sieve: ads}");
}

TEST(Attempts, ASenderDoesNotLearnThatAnAddressIsAnArchive) {
  const Attempt attempt{.hold = Hold::kFailedArchiveCopy, .answer = "550 no", .failed_copy = FailedCopy::kArchive};
  EXPECT_EQ(SeenBy(attempt, Reader::kSender), (Attempt{.hold = Hold::kUnbounceable, .answer = "550 no"}));
}

TEST(Attempts, ARefusedRedirectWasNotSent) {
  EXPECT_THAT(FiledByRules().SentRedirects(), ElementsAre("audit@a.test"));
}

TEST(Attempts, AreReadBackAndCutsFail) {
  Attempt attempt = FiledByRules();
  attempt.hold = Hold::kSiteScript;
  attempt.NoteRelease(Hold::kModerator);
  const std::string bytes = attempt.Encode();
  EXPECT_EQ(Attempt::Decode(bytes), attempt);
  EXPECT_EQ(Attempt::HoldIn(bytes), Hold::kSiteScript);
  for (std::size_t size = 1; size < bytes.size(); ++size)
    EXPECT_EQ(Attempt::Decode(bytes.substr(0, size)), std::nullopt) << size;
  EXPECT_EQ(Attempt().Encode(), "");
}

TEST(Attempts, BeyondTheirLimitKeepRefusalsAndSayHowManyActionsAreLeftOut) {
  Attempt attempt{.answer = "2.0.0 delivered"};
  attempt.actions.assign(10, {.kind = ActionKind::kFileInto, .target = std::string(200, 'f')});
  attempt.actions.push_back(UnsentRedirect());
  attempt.FitInto(1000);
  EXPECT_LE(attempt.Encode().size(), 1000u);
  EXPECT_EQ(attempt.actions.size(), 5u);
  EXPECT_THAT(Render(attempt, Reader::kRecipient),
              EndsWith("not sent: forbidden} {sieve: 6 more actions are left out}"));
}

TEST(Attempts, BeyondTheirLimitSayHowManyBytesOfTheAnswerAreLeftOut) {
  Attempt attempt{.answer = "550 " + std::string(996, 'x')};
  attempt.FitInto(1024);
  EXPECT_EQ(attempt.answer.size(), 1000u);
  attempt.FitInto(156);
  EXPECT_LE(attempt.Encode().size(), 156u);
  EXPECT_THAT(attempt.answer, StartsWith("550 xxx"));
  EXPECT_THAT(attempt.answer, HasSubstr("x... (900 bytes are left out)"));
}

}  // namespace
}  // namespace queue
