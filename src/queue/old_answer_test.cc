#include "queue/old_answer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "queue/ticket.h"

namespace queue {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::IsEmpty;

TEST(OldAnswers, AreShownAndWrittenAsTheyWere) {
  for (const std::string_view text : {
           "",
           "2.0.0 delivered to the mailbox for junk of b@x.test {filter: lookalike: of a.test; outside_mark: marked}",
           R"x(2.0.0 delivered {sieve: fileinto "a b" \Seen (rule "R (1)", m:3) in "c"; keep (m)} {calendar: added})x",
           R"x(2.0.0 delivered {sieve: failed: no such folder (m:1); fileinto "a; b" (m:1) kept instead})x",
           R"x(2.0.0 delivered {sieve: redirect a@b.test (rule "R", m:2) not sent: forbidden; vacation (m:3)})x",
           R"x(2.0.0 delivered {sieve: fileinto "a" (m:1); filei...)x",
           "2.0.0 delivered to the mailbox {filter: lookal...",
           "2.0.0 delivered to the mailbox {cal...",
           "copy for an archive: gave up after 9 attempts in 120 hours; the last answer: 451 later",
           "not bounced, since its sender is forged: 550 5.1.1 no (mx)",
       }) {
    const Attempt attempt = ReadOldAnswer(text, {.state = RecipientState::kDelivered});
    EXPECT_EQ(Render(attempt, Reader::kAdministrator), text);
    EXPECT_EQ(WriteOldAnswer(attempt, RecipientState::kDelivered), text);
    EXPECT_FALSE(Render(attempt, Reader::kSender).contains('{')) << text;
  }
}

TEST(OldAnswers, AWarningMayContainBraces) {
  EXPECT_THAT(ReadOldAnswer("2.0.0 delivered to the mailbox {filter: lookalike: of {a} b}", {}).actions,
              ElementsAre(Action{.kind = ActionKind::kWarning, .target = "lookalike", .detail = "of {a} b"}));
}

TEST(OldAnswers, GiveFoldersRulesAndRefusals) {
  const Attempt attempt = ReadOldAnswer(
      R"x(2.0.0 delivered {sieve: fileinto "A b" (rule "News", m:1); redirect a@b.test (m:2) not sent: forbidden; )x"
      R"x(redirect c@d.test (rule "Mail not sent to me", m:3)})x",
      {.state = RecipientState::kDelivered});
  EXPECT_EQ(attempt.filing, Filing::kByActions);
  EXPECT_EQ(attempt.actions.at(0),
            (Action{.kind = ActionKind::kFileInto, .target = "A b", .rule = "News", .place = "m:1"}));
  EXPECT_EQ(attempt.actions.at(1).result, "not sent: forbidden");
  EXPECT_THAT(attempt.SentRedirects(), ElementsAre("c@d.test"));
}

TEST(OldAnswers, ARedirectThatWasCutOffDoesNotCountAsSent) {
  EXPECT_THAT(ReadOldAnswer("2.0.0 delivered {sieve: redirect a@b.test (m:2) no...", {}).SentRedirects(), IsEmpty());
}

TEST(OldAnswers, AnotherServerCannotInventActionsOrReleases) {
  const std::string text = "250 2.0.0 delivered {sieve: redirect a@b.test} {sieve: released from quarantine}";
  EXPECT_EQ(ReadOldAnswer(text, {.was_released = true}),
            (Attempt{.status = "2.0.0", .answer = text, .is_remote = true}));
}

TEST(OldAnswers, TellWhyARecipientIsHeld) {
  const struct {
    std::string_view text;
    OldRecipient recipient;
    Hold hold;
  } rows[] = {
      {"", {.hold_of_class = Hold::kFilter}, Hold::kFilter},
      {"", {.was_released = true, .hold_of_class = Hold::kFilter}, Hold::kAdministrator},
      {"451 4.7.1 greylisted", {}, Hold::kAdministrator},
      {"550 5.1.1 no", {.was_released = true, .was_tried = false}, Hold::kAdministrator},
      {"550 5.1.1 no", {}, Hold::kUnbounceable},
      {"gave up after 9 attempts in 120 hours; the last answer: 451 later", {}, Hold::kUnbounceable},
      {"copy for an archive: 5.1.1 there is no such account", {}, Hold::kFailedArchiveCopy},
      {"copy for an archive: 4.2.2 the mailbox is full", {}, Hold::kAdministrator},
      {"copy of sent mail: 5.2.2 the mailbox is full", {}, Hold::kFailedCopy},
      {"waits for a moderator: it looks like spam", {.hold_of_class = Hold::kFilter}, Hold::kModerator},
      {"5.7.1 quarantined by a site script {sieve: discard (s:1)}", {}, Hold::kSiteScript},
      {"withdrawn by an administrator", {}, Hold::kWithdrawn},
      {kNoTicket, {.was_tried = false}, Hold::kLostTicket},
  };
  for (auto row : rows) {
    row.recipient.state = RecipientState::kHeld;
    const Attempt attempt = ReadOldAnswer(row.text, row.recipient);
    EXPECT_EQ(attempt.hold, row.hold) << row.text;
    EXPECT_EQ(WriteOldAnswer(attempt, RecipientState::kHeld), row.text);
  }
}

TEST(OldAnswers, KeepAReleaseThroughADeferral) {
  for (const Hold from : {Hold::kSiteScript, Hold::kModerator}) {
    Attempt deferred{.status = "4.3.0", .answer = "4.3.0 " + std::string(300, 'x')};
    deferred.NoteRelease(from);
    const std::string text = WriteOldAnswer(deferred, RecipientState::kWaiting);
    EXPECT_LE(text.size(), 200u);
    EXPECT_EQ(ReadOldAnswer(text, {.was_released = true}).released_from, deferred.released_from) << text;
  }
}

TEST(OldAnswers, AreCutWhereATypedAttemptIsWhole) {
  const Attempt attempt{.status = "5.1.1", .answer = "550 5.1.1 " + std::string(500, 'x'), .is_remote = true};
  EXPECT_THAT(WriteAttempt(attempt, RecipientState::kBounced, Form::kOld), EndsWith("x..."));
  EXPECT_EQ(ReadAttempt(WriteAttempt(attempt, RecipientState::kBounced, Form::kTyped), {}), attempt);
}

}  // namespace
}  // namespace queue
