// What is done for single recipients of held mail, and what they are told of it.
#include <algorithm>

#include <gtest/gtest.h>

#include "mail/header/verdict_fields.h"
#include "mffs/format/superblock.h"
#include "queue/entry.h"
#include "queue/mail_queue.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace queue {
namespace {

using std::chrono::hours;

class HeldMailQueue : public ::testing::Test {
 protected:
  HeldMailQueue() { Start(std::nullopt); }
  ~HeldMailQueue() override { node_->Shut(false); }
  void Start(std::optional<mffs::SimImage> image) {
    node_ = std::make_unique<QueueRig>(&clock_, std::move(image), MailQueueOptions{});
  }
  void Crash() { Start(node_->Shut(true)); }
  MailQueue& queue() { return *node_->queue; }
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(node_->context, std::move(task));
  }
  QueueId Hold(std::vector<std::string> recipients) {
    return *Run(EnqueueText(&queue(), EnvelopeTo(std::move(recipients), mail::Class::kHeld), "text"));
  }
  static async::Task<base::Result<>> Tell(MailQueue* queue, replog::PartitionId partition,
                                          std::vector<NamedInDigest> named) {
    replog::BodyWriter writer = queue->NewNoticeBody();
    CO_RETURN_IF_ERROR(co_await writer.Write("digest"));
    ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
    co_return co_await queue->TellOfHeld(partition, std::move(named),
                                         {.envelope = EnvelopeTo({"user@x.test"}), .body = std::move(body)});
  }
  std::vector<RecipientState> StatesOf(QueueId id) {
    std::vector<RecipientState> states;
    const std::optional<QueuedMail> mail = queue().Show(id);
    if (!mail) return states;
    for (const RecipientStatus& recipient : mail->recipients) states.push_back(recipient.state);
    return states;
  }

  base::SimClock clock_;
  std::unique_ptr<QueueRig> node_;
};

using States = std::vector<RecipientState>;
constexpr RecipientState kHeld = RecipientState::kHeld;
constexpr RecipientState kWaiting = RecipientState::kWaiting;

TEST_F(HeldMailQueue, OnlyMailOfTheOldFormHasItsArchivesLookedUpAlsoAfterASnapshot) {
  mail::Envelope envelope = EnvelopeTo({"vault@x.test"}, mail::Class::kHeld);
  const QueueId typed = *Run(EnqueueText(&queue(), envelope, "text"));
  envelope.form = Form::kOld;
  const QueueId old = *Run(EnqueueText(&queue(), envelope, "text"));
  const auto roles = [&] {
    const auto role_of = [this](QueueId id) {
      return queue().Show(id).value_or(QueuedMail()).envelope.recipients.at(0).role;
    };
    return std::pair(role_of(typed), role_of(old));
  };
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(roles(), std::pair(mail::Role::kAddressee, mail::Role::kAddressee));
    queue().SetArchiveFinder([](mail::Envelope* found) { found->recipients[0].role = mail::Role::kArchive; });
    EXPECT_EQ(roles(), std::pair(mail::Role::kAddressee, mail::Role::kArchive));
    for (const QueueId id : {typed, old}) ASSERT_TRUE(Run(node_->log->SnapshotNow(id.partition)).has_value());
    Crash();
  }
}

TEST_F(HeldMailQueue, HasItsOwnOldestAgeWhichFollowsEveryChange) {
  using Ages = std::pair<std::chrono::seconds, std::chrono::seconds>;
  const auto waiting_and_held = [this] { return Ages(queue().OldestAge(kWaiting), queue().OldestAge(kHeld)); };
  const QueueId first = Hold({"a@x.test"});
  clock_.Advance(hours(1));
  const QueueId second = Hold({"b@x.test", "c@x.test"});
  clock_.Advance(hours(1));
  EXPECT_EQ(waiting_and_held(), Ages(hours(0), hours(2)));
  ASSERT_TRUE(Run(queue().Release(second, {0}, mail::Class::kHeld)).has_value());
  EXPECT_EQ(waiting_and_held(), Ages(hours(1), hours(2)));
  ASSERT_TRUE(Run(queue().Release(first)).has_value());
  EXPECT_EQ(waiting_and_held(), Ages(hours(2), hours(1)));
  Crash();
  EXPECT_EQ(waiting_and_held(), Ages(hours(2), hours(1)));
  ASSERT_TRUE(Run(queue().Remove(first)).has_value());
  EXPECT_EQ(waiting_and_held(), Ages(hours(1), hours(1)));
  ASSERT_TRUE(Run(queue().Remove(second)).has_value());
  EXPECT_EQ(waiting_and_held(), Ages());
}

TEST_F(HeldMailQueue, IsReleasedForSomeAndWaitsForTheOthers) {
  const QueueId id = Hold({"a@x.test", "b@x.test", "c@x.test"});
  ASSERT_TRUE(Run(queue().Release(id, {1, 7}, mail::Class::kHeld)).has_value());
  Crash();
  EXPECT_EQ(StatesOf(id), (States{kHeld, kWaiting, kHeld}));
  EXPECT_TRUE(queue().Show(id)->recipients[1].was_released);
  EXPECT_FALSE(queue().Show(id)->recipients[0].was_released);
  const Claim claim = Run(queue().NextClaim());
  EXPECT_EQ(claim.recipients, (std::vector<std::uint32_t>{1}));
  EXPECT_EQ(claim.cls, mail::Class::kHeld);
  ASSERT_TRUE(Run(queue().Record(claim, {{1, Outcome::kDelivered, "ok"}})).has_value());
  // With another verdict it goes as other mail does.
  ASSERT_TRUE(Run(queue().Release(id, {0, 2}, mail::Class::kSuspect)).has_value());
  EXPECT_EQ(Run(queue().NextClaim()).cls, mail::Class::kSuspect);
}

TEST_F(HeldMailQueue, OnlyWhatIsStillHeldIsDropped) {
  const QueueId id = Hold({"a@x.test", "b@x.test"});
  ASSERT_TRUE(Run(queue().Release(id, {0}, mail::Class::kHeld)).has_value());
  ASSERT_TRUE(Run(queue().Drop(id, {0, 1})).has_value());
  EXPECT_EQ(StatesOf(id), (States{kWaiting, RecipientState::kBounced}));
  const QueueId other = Hold({"a@x.test", "b@x.test"});
  ASSERT_TRUE(Run(queue().Drop(other, {0, 1})).has_value());
  EXPECT_FALSE(queue().Show(other).has_value());
  EXPECT_EQ(Run(queue().Drop(other, {0})).error().code(), base::Errc::kNotFound);
}

// One entry has both, so no crash leaves the one without the other.
TEST_F(HeldMailQueue, ADigestIsQueuedWithTheWordThatItIsTold) {
  const QueueId id = Hold({"a@x.test", "b@x.test"});
  const base::WallTime end = clock_.WallNow() + hours(24);
  ASSERT_TRUE(Run(Tell(&queue(), id.partition, {{id.index, 1, end}, {id.index, 9, end}, {replog::Index(99), 0, end}}))
                  .has_value());
  Crash();
  const QueuedMail mail = *queue().Show(id);
  EXPECT_FALSE(mail.recipients[0].was_told);
  EXPECT_TRUE(mail.recipients[1].was_told);
  EXPECT_EQ(mail.recipients[1].next_attempt, end);
  EXPECT_EQ(StatesOf(id), (States{kHeld, kHeld}));
  const Claim digest = Run(queue().NextClaim());
  EXPECT_EQ(digest.envelope.recipients[0].address, "user@x.test");
  EXPECT_EQ(*Run(queue().ReadBody(digest, 0, 100)), "digest");
  queue().GiveBack(digest);
  // Its sender has heard nothing yet.
  ASSERT_TRUE(Run(queue().Release(id, {1}, mail::Class::kNormal)).has_value());
  EXPECT_FALSE(queue().Show(id)->recipients[1].was_told);
}

TEST(QueueEntries, OfHeldMailAreReadBackAndCutsFail) {
  const base::WallTime now(std::chrono::seconds(1'800'000'000));
  const ControlEntry control{.mail = replog::Index(5),
                             .operation = Operation::kRelease,
                             .cls = mail::Class::kHeld,
                             .now = now,
                             .recipients = {0, 300}};
  EXPECT_EQ(ControlEntry::Decode(control.Encode())->recipients, control.recipients);
  const DigestEntry digest{.named = {{replog::Index(7), 2, now}, {replog::Index(300), 0, {}}},
                           .digest = {.queued_at = now, .envelope = EnvelopeTo({"a@x.test"})}};
  const auto read = DigestEntry::Decode(digest.Encode());
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(read->named, digest.named);
  EXPECT_EQ(read->digest.envelope, digest.digest.envelope);
  const auto brought = DecodeNewMail(static_cast<std::uint8_t>(EntryType::kDigest), digest.Encode());
  EXPECT_EQ(brought->envelope, digest.digest.envelope);
  for (std::size_t size = 0; size < control.Encode().size(); ++size) {
    EXPECT_FALSE(ControlEntry::Decode(control.Encode().substr(0, size)).has_value()) << size;
  }
  for (std::size_t size = 0; size < digest.Encode().size(); ++size) {
    EXPECT_FALSE(DigestEntry::Decode(digest.Encode().substr(0, size)).has_value()) << size;
  }
}

TEST_F(HeldMailQueue, CountsEachReasonAndFindsItsOldestMailAfterACrashToo) {
  const QueueId first = Hold({"a@x.test", "b@x.test"});
  clock_.Advance(hours(1));
  const QueueId second = Hold({"c@x.test"});
  const QueueId stopped = *Run(EnqueueText(&queue(), EnvelopeTo({"d@x.test"}), "text"));
  ASSERT_TRUE(Run(queue().Hold(stopped)));
  Crash();
  EXPECT_EQ(queue().CountHeld(Hold::kFilter), 3u);
  EXPECT_EQ(queue().CountHeld(Hold::kAdministrator), 1u);
  EXPECT_EQ(queue().OldestHeld(Hold::kFilter).value().id, first);
  EXPECT_EQ(queue().OldestHeld(Hold::kAdministrator).value().id, stopped);
  EXPECT_FALSE(queue().OldestHeld(Hold::kUnbounceable));

  ASSERT_TRUE(Run(queue().Release(first)));
  EXPECT_EQ(queue().OldestHeld(Hold::kFilter).value().id, second);
  ASSERT_TRUE(Run(queue().Reclass(first, mail::Class::kHeld)));
  EXPECT_EQ(queue().OldestHeld(Hold::kFilter).value().id, first);
  ASSERT_TRUE(Run(queue().Remove(first)));
  EXPECT_EQ(queue().CountHeld(Hold::kFilter), 1u);
}

// Each mail is for a@x.test, b@x.test and an archive, which is recipient 2.
class ArchiveCopyInQueue : public HeldMailQueue {
 protected:
  using States = std::vector<RecipientState>;
  using enum RecipientState;

  QueueId Enqueue(mail::Class cls, std::string fields = {}) {
    mail::Envelope envelope = EnvelopeTo({"a@x.test", "b@x.test", "vault@old.test"}, cls);
    envelope.recipients[2].role = mail::Role::kArchive;
    envelope.fields = std::move(fields);
    return *Run(EnqueueText(&queue(), std::move(envelope), text_));
  }
  // Returns a mail of which only the copy is left, and the claim of that.
  Claim ClaimCopy() {
    EXPECT_TRUE(Run(queue().Remove(Enqueue(mail::Class::kNormal))));
    return Run(queue().NextClaim());
  }
  void End(const Claim& claim, Outcome outcome) {
    std::vector<RecipientOutcome> outcomes{{.recipient = 2, .outcome = outcome, .hold = Hold::kFailedArchiveCopy}};
    ASSERT_TRUE(Run(queue().Record(claim, std::move(outcomes))));
  }

  std::string text_ = "text";
};

TEST_F(ArchiveCopyInQueue, CanBeRemovedOnlyOnceItsBytesAreLost) {
  text_.assign(std::size_t{2} * replog::BodyWriter::kPartBytes, 'x');
  const Claim claim = ClaimCopy();
  EXPECT_EQ(Run(queue().Remove(claim.id)).error().code(), base::Errc::kDenied);
  Start(node_->Shut(false));
  const mffs::Location last = claim.body.extents.back();
  const mffs::Geometry geometry = Run(mffs::LoadSuperblock(&node_->device, std::chrono::seconds(10)))->geometry;
  node_->device.FlipBit(geometry.SegmentOffset(last.segment) + last.offset + last.size / 2, 1);
  ASSERT_TRUE(queue().Contains(claim.id));
  ASSERT_TRUE(Run(queue().Remove(claim.id)));
  EXPECT_FALSE(queue().Contains(claim.id));
}

TEST_F(ArchiveCopyInQueue, StaysWhenItsMailIsRemoved) {
  const QueueId id = Enqueue(mail::Class::kNormal);
  ASSERT_TRUE(Run(queue().Remove(id)));
  EXPECT_EQ(StatesOf(id), (States{kBounced, kBounced, kWaiting}));
  EXPECT_EQ(Run(queue().Remove(id)).error().code(), base::Errc::kDenied);
  ASSERT_TRUE(Run(queue().Hold(id)));
  ASSERT_TRUE(Run(queue().Drop(id, {2})));
  EXPECT_EQ(StatesOf(id), (States{kBounced, kBounced, kHeld}));
}

TEST_F(ArchiveCopyInQueue, LeavesTheQuarantineWithTheFirstWhoIsReleasedOrAsSpamAfterTheLastWhoIsDropped) {
  const QueueId released = Enqueue(mail::Class::kHeld);
  ASSERT_TRUE(Run(queue().Release(released, {1}, mail::Class::kHeld)));
  EXPECT_EQ(StatesOf(released), (States{kHeld, kWaiting, kWaiting}));

  const QueueId dropped = Enqueue(mail::Class::kHeld);
  ASSERT_TRUE(Run(queue().Drop(dropped, {0, 2})));
  EXPECT_EQ(StatesOf(dropped), (States{kBounced, kHeld, kHeld}));
  ASSERT_TRUE(Run(queue().Drop(dropped, {1})));
  EXPECT_EQ(StatesOf(dropped), (States{kBounced, kBounced, kWaiting}));
  EXPECT_EQ(queue().Show(dropped).value().cls, mail::Class::kSuspect);
}

TEST_F(ArchiveCopyInQueue, StaysInQuarantineWithAVirus) {
  const QueueId id = Enqueue(
      mail::Class::kHeld,
      mail::MakeVerdictFields({.score = 25, .cls = mail::Class::kHeld, .reasons = {{"virus_found", 25, "Eicar"}}}, 6));
  ASSERT_TRUE(Run(queue().Remove(id)));
  EXPECT_EQ(StatesOf(id), (States{kBounced, kBounced, kHeld}));
}

TEST_F(ArchiveCopyInQueue, GoesToTheReplacementAtOnceWhetherItWaitsOrHasFailedAndAfterACrashToo) {
  for (const Outcome outcome : {Outcome::kRetryLater, Outcome::kRejected}) {
    const Claim failed = ClaimCopy();
    End(failed, outcome);
    ASSERT_TRUE(Run(queue().ReplaceArchive(failed.id, {2}, "vault@new.test")));
    EXPECT_EQ(queue().Show(failed.id).value().recipients[2].destination, "new.test");
    Crash();
    ASSERT_EQ(StatesOf(failed.id), (States{kBounced, kBounced, kWaiting}));
    ASSERT_LE(queue().Show(failed.id).value().recipients[2].next_attempt, clock_.WallNow());
    const Claim again = Run(queue().NextClaim());
    EXPECT_EQ(again.envelope.recipients[2].address, "vault@new.test");
    EXPECT_EQ(again.envelope.recipients[2].role, mail::Role::kArchive);
    End(again, Outcome::kDelivered);
    EXPECT_FALSE(queue().Contains(failed.id));
  }
}

TEST_F(ArchiveCopyInQueue, IsRoutedToTheReplacementWhenTheAttemptThatWasUnderWayEnds) {
  const Claim claim = ClaimCopy();
  ASSERT_TRUE(Run(queue().ReplaceArchive(claim.id, {2}, "vault@new.test")));
  End(claim, Outcome::kRetryLater);
  EXPECT_EQ(queue().Show(claim.id).value().recipients[2].destination, "new.test");
}

TEST_F(ArchiveCopyInQueue, StaysInQuarantineWhenItsArchiveIsReplaced) {
  const QueueId id = Enqueue(mail::Class::kHeld);
  ASSERT_TRUE(Run(queue().ReplaceArchive(id, {2}, "vault@new.test")));
  EXPECT_EQ(StatesOf(id), (States{kHeld, kHeld, kHeld}));
  EXPECT_EQ(queue().Show(id).value().recipients[2].address, "vault@new.test");
}

}  // namespace
}  // namespace queue
