#include <gtest/gtest.h>

#include "queue/entry.h"
#include "queue/queue_partition.h"
#include "queue/queue_rig.h"

namespace queue {
namespace {

constexpr replog::Index kMailOfAttempts(1);

// One mail to one recipient in a partition.
class PartitionAttempts : public ::testing::Test {
 protected:
  void Enqueue(mail::Class cls, std::string account = {}) {
    mail::Envelope envelope = EnvelopeTo({"a@x.test"}, cls);
    envelope.auth_account = std::move(account);
    partition_.Enqueue(kMailOfAttempts, {.queued_at = {}, .envelope = std::move(envelope)}, cls, {});
    partition_.set_reached(kMailOfAttempts);
  }
  void Do(Operation operation, mail::Class cls = mail::Class::kNormal) {
    partition_.Control({.mail = kMailOfAttempts, .operation = operation, .cls = cls, .now = {}});
  }
  void Record(RecipientState state, Attempt attempt) {
    partition_.Record(
        {.mail = kMailOfAttempts, .recipients = {{.state = state, .next_attempt = {}, .attempt = std::move(attempt)}}});
  }
  Attempt Last() { return partition_.mails().AttemptOf(partition_.mails().Find(kMailOfAttempts)->recipients()[0]); }
  std::string Snapshot(Form form) { return partition_.NextPinnedPiece(partition_.Pin(form).get(), 1000); }
  Attempt LastAfterSnapshot(Form form) { return DecodePiece(Snapshot(form)).value().at(0).recipients.at(0).last; }

  SharedStrings strings_;
  QueuePartition partition_{&strings_};
};

TEST_F(PartitionAttempts, AnOperatorsHoldOutlastsAnAttemptAndEndsWithARelease) {
  Enqueue(mail::Class::kNormal);
  Do(Operation::kHold);
  Record(RecipientState::kWaiting, {.status = "4.4.1", .answer = "4.4.1 no answer"});
  EXPECT_EQ(Last(), (Attempt{.hold = Hold::kAdministrator, .status = "4.4.1", .answer = "4.4.1 no answer"}));
  EXPECT_EQ(LastAfterSnapshot(Form::kTyped), Last());
  EXPECT_EQ(LastAfterSnapshot(Form::kOld), Last());
  Do(Operation::kRelease);
  EXPECT_EQ(Last().hold, std::nullopt);
}

TEST_F(PartitionAttempts, AQuarantinedMailThatGetsAnotherClassIsHeldByItsOperator) {
  Enqueue(mail::Class::kHeld);
  EXPECT_EQ(Last().hold, Hold::kFilter);
  Do(Operation::kHold);
  EXPECT_EQ(Last().hold, Hold::kFilter);
  Do(Operation::kReclass, mail::Class::kBulk);
  EXPECT_EQ(Last().hold, Hold::kAdministrator);
}

TEST_F(PartitionAttempts, TheFilterHoldsAnAccountsMailAsOutgoing) {
  Enqueue(mail::Class::kUnjudged, "ann@a.test");
  Do(Operation::kJudge, mail::Class::kHeld);
  EXPECT_EQ(Last().hold, Hold::kOutgoing);
}

TEST_F(PartitionAttempts, AReleaseIsRememberedThroughDeferralsInBothForms) {
  Enqueue(mail::Class::kNormal);
  Record(RecipientState::kHeld, {.hold = Hold::kSiteScript, .answer = "5.7.1 quarantined by a site script"});
  EXPECT_FALSE(Last().WasReleasedFrom(Hold::kSiteScript));
  Do(Operation::kRelease);
  EXPECT_TRUE(LastAfterSnapshot(Form::kOld).WasReleasedFrom(Hold::kSiteScript));
  Record(RecipientState::kWaiting, {.answer = "4.2.2 the mailbox is full"});
  Do(Operation::kHold);
  for (const Form form : {Form::kOld, Form::kTyped}) {
    EXPECT_TRUE(LastAfterSnapshot(form).WasReleasedFrom(Hold::kSiteScript));
    EXPECT_FALSE(LastAfterSnapshot(form).WasReleasedFrom(Hold::kModerator));
  }
}

TEST_F(PartitionAttempts, OnlyTypedAttemptsRaiseTheVersions) {
  Enqueue(mail::Class::kHeld);
  EXPECT_EQ(Snapshot(Form::kOld).front(), 3);
  EXPECT_EQ(Snapshot(Form::kTyped).front(), 6);
  const OutcomeEntry old{.mail = kMailOfAttempts, .recipients = {}, .form = Form::kOld};
  EXPECT_EQ(old.Encode().front(), 3);
  EXPECT_EQ((OutcomeWithNoticeEntry{.outcome = old, .notice = {}}).Encode().front(), 1);
}

}  // namespace
}  // namespace queue
