#include "queue/mail_queue.h"

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "mffs/volume_testing.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"
#include "replog/waiting_copies.h"

namespace queue {
namespace {

using std::chrono::hours;
using std::chrono::seconds;

async::Task<void> TakeOne(MailQueue* queue, std::vector<Claim>* claims) {
  claims->push_back(co_await queue->NextClaim());
}

std::vector<std::string> AThousandRecipients() {
  std::vector<std::string> recipients;
  for (int i = 0; i < 1000; ++i) recipients.push_back("r" + std::to_string(i) + "@x.test");
  return recipients;
}

std::vector<RecipientOutcome> RejectAtLength(const Claim& claim) {
  std::vector<RecipientOutcome> outcomes;
  for (const std::uint32_t recipient : claim.recipients) {
    outcomes.push_back({.recipient = recipient,
                        .outcome = Outcome::kRejected,
                        .answer = "550 5.1.1 " + std::string(500, 'a'),
                        .relay = "mx.x.test[192.0.2.1]:25",
                        .cipher = "TLSv1.3 TLS_AES_256_GCM_SHA384"});
  }
  return outcomes;
}

class MailQueueTest : public ::testing::Test {
 protected:
  MailQueueTest() { Start(std::nullopt); }
  ~MailQueueTest() override {
    if (node_->queue != nullptr) node_->Shut(false);
  }

  void Start(std::optional<mffs::SimImage> image) {
    node_ = std::make_unique<QueueRig>(&clock_, std::move(image), options_);
  }
  void Restart(bool crash = true) {
    mffs::SimImage image = node_->Shut(crash);
    Start(std::move(image));
  }
  MailQueue& queue() { return *node_->queue; }
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(node_->context, std::move(task));
  }
  QueueId Add(std::vector<std::string> recipients, std::string text = "text", mail::Class cls = mail::Class::kNormal) {
    const auto id = Run(EnqueueText(&queue(), EnvelopeTo(std::move(recipients), cls), std::move(text)));
    EXPECT_TRUE(id.has_value()) << id.error().message();
    return *id;
  }
  // Queues a mail as new or as accepted. Its body is written alike in both cases, so only the queue can refuse it.
  base::Result<QueueId> AddAs(mffs::Need need) {
    const std::string text(200'000, 'x');
    replog::BodyWriter writer = queue().NewNoticeBody();
    RETURN_IF_ERROR(Run(writer.Write(text)));
    ASSIGN_OR_RETURN(replog::Body body, Run(writer.Finish()));
    const mail::Envelope envelope = EnvelopeTo({"a@x.test"});
    if (need == mffs::Need::kNew)
      return Run(queue().EnqueueInto(replog::kFirstQueuePartition, envelope, std::move(body)));
    return Run(queue().EnqueueAccepted(replog::kFirstQueuePartition, envelope, std::move(body)));
  }
  Claim Take() { return Run(queue().NextClaim()); }
  void Finish(const Claim& claim, Outcome outcome, const std::string& answer = "answer") {
    std::vector<RecipientOutcome> outcomes;
    for (const std::uint32_t recipient : claim.recipients) outcomes.push_back({recipient, outcome, answer});
    const auto recorded = Run(queue().Record(claim, outcomes));
    EXPECT_TRUE(recorded.has_value()) << recorded.error().message();
  }
  // A claim that is to be had now, if there is one.
  std::vector<Claim> TryTake() {
    std::vector<Claim> claims;
    async::TaskGroup group(node_->context.get_executor(), "taker");
    group.Spawn(TakeOne(&queue(), &claims));
    node_->context.restart();
    node_->context.poll();
    Run(group.Stop());
    return claims;
  }
  void ExpectNothingDue() { EXPECT_TRUE(TryTake().empty()); }

  base::SimClock clock_;
  MailQueueOptions options_{.retry = {.jitter_percent = 0}, .destinations = {.claims_max = 2}};
  std::unique_ptr<QueueRig> node_;
};

TEST_F(MailQueueTest, AMailIsClaimedReadDeliveredAndGone) {
  const QueueId id = Add({"a@x.test"}, "the text");
  EXPECT_EQ(queue().Status().mails, 1u);
  EXPECT_EQ(queue().Status().recipients_waiting, 1u);
  const Claim claim = Take();
  EXPECT_EQ(claim.id, id);
  EXPECT_EQ(claim.destination, "x.test");
  EXPECT_EQ(claim.recipients, (std::vector<std::uint32_t>{0}));
  EXPECT_EQ(claim.envelope.sender, "sender@example.test");
  EXPECT_EQ(Run(queue().ReadBody(claim, 4, 100)).value(), "text");
  EXPECT_EQ(queue().Status().recipients_claimed, 1u);
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kClaimed);
  Finish(claim, Outcome::kDelivered);
  EXPECT_FALSE(queue().Show(id).has_value());
  const QueueStatus status = queue().Status();
  EXPECT_EQ(
      status.mails + status.bytes + status.recipients_waiting + status.recipients_claimed + status.recipients_held, 0u);
}

TEST_F(MailQueueTest, MailLeavesAVolumeThatHasNoRoomForOtherChanges) {
  const QueueId delivered = Add({"a@x.test"});
  const Claim claim = Take();
  const QueueId removed = Add({"b@x.test"});
  const mffs::RecordKey key{.type = 2, .index = 1};
  const std::string body(200'000, 'x');
  while (Run(node_->volume->AppendCopy(mffs::Stream::kMeta, key, "", body, mffs::Need::kState)).has_value()) {
  }
  // The open segment of their own stream takes nothing either.
  ASSERT_FALSE(node_->volume->Admit(mffs::Stream::kTransit, 100, mffs::Need::kAccepted).has_value());
  ASSERT_FALSE(node_->volume->Admit(mffs::Stream::kMeta, 100, mffs::Need::kAccepted).has_value());
  Finish(claim, Outcome::kDelivered);
  EXPECT_TRUE(Run(queue().Remove(removed)).has_value());
  EXPECT_FALSE(queue().Show(delivered).has_value());
  EXPECT_EQ(queue().Status().mails, 0u);
}

TEST_F(MailQueueTest, AcceptedMailIsQueuedOnAVolumeThatDefersNewMail) {
  // The rig's own volume is too small to keep segments for accepted mail (mffs::SegmentsForAccepted).
  node_->Shut(false);
  Start(mffs::FormattedImage(66u << 20));
  base::Result<QueueId> added = AddAs(mffs::Need::kNew);
  for (int n = 0; n < 1000 && added.has_value(); ++n) added = AddAs(mffs::Need::kNew);
  ASSERT_FALSE(added.has_value());
  EXPECT_EQ(added.error().code(), base::Errc::kNoSpace);

  const base::Result<QueueId> accepted = AddAs(mffs::Need::kAccepted);
  ASSERT_TRUE(accepted.has_value()) << accepted.error().message();
  EXPECT_TRUE(queue().Show(*accepted).has_value());
}

TEST_F(MailQueueTest, AcceptedMailMayTakeTheRoomOfWaitingCopies) {
  constexpr std::uint64_t kMoreThanTheVolume = 100u << 20;
  replog::WaitingCopies::Of(node_->log.get())
      .Put(replog::kFirstQueuePartition, replog::Index(1000), kMoreThanTheVolume, 1);
  const base::Result<QueueId> added = AddAs(mffs::Need::kNew);
  ASSERT_FALSE(added.has_value());
  EXPECT_EQ(added.error().code(), base::Errc::kNoSpace);

  const base::Result<QueueId> accepted = AddAs(mffs::Need::kAccepted);
  EXPECT_TRUE(accepted.has_value()) << accepted.error().message();
}

// What decides whether a snapshot pays off: else the entries that emptied a long queue are replayed at every start, as
// long as they are shorter than its old snapshot was.
TEST_F(MailQueueTest, TheNextSnapshotOfAQueueThatIsGoneCostsNothing) {
  const QueueId id = Add(AThousandRecipients());
  const replog::PartitionId partition = id.partition;
  constexpr std::uint64_t kSnapshotBytes = 1u << 20;
  EXPECT_GT(queue().BytesToRepeat(partition, kSnapshotBytes), 20'000u);
  EXPECT_EQ(queue().BytesToRepeat(partition, 100), 100u);
  Finish(Take(), Outcome::kDelivered);
  EXPECT_LT(queue().BytesToRepeat(partition, kSnapshotBytes), 100u);
}

TEST_F(MailQueueTest, RecipientsAreGroupedByDestinationAndFinishApart) {
  const QueueId id = Add({"a@x.test", "b@y.test", "c@x.test"});
  const Claim x = Take();
  const Claim y = Take();
  EXPECT_EQ(x.recipients, (std::vector<std::uint32_t>{0, 2}));
  EXPECT_EQ(y.recipients, (std::vector<std::uint32_t>{1}));
  EXPECT_NE(x.DeliveryIdOf(0), x.DeliveryIdOf(2));
  Finish(x, Outcome::kDelivered);
  ASSERT_TRUE(queue().Show(id).has_value());
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kDelivered);
  EXPECT_EQ(queue().Show(id)->recipients[1].state, RecipientState::kClaimed);
  Finish(y, Outcome::kRetryLater, "451 busy");
  const RecipientStatus waiting = queue().Show(id)->recipients[1];
  EXPECT_EQ(waiting.state, RecipientState::kWaiting);
  EXPECT_EQ(waiting.attempts, 1u);
  EXPECT_EQ(waiting.last.answer, "451 busy");
  EXPECT_EQ(waiting.next_attempt, clock_.WallNow() + seconds(60));
}

TEST_F(MailQueueTest, OneRecipientOfAClaimMayFailAlone) {
  const QueueId id = Add({"a@x.test", "b@x.test", "c@x.test"});
  const Claim claim = Take();
  ASSERT_TRUE(Run(queue().Record(claim, {{0, Outcome::kDelivered, "ok"},
                                         {1, Outcome::kRejected, "550 no such user"},
                                         {2, Outcome::kRetryLater, "451"}}))
                  .has_value());
  const QueuedMail mail = *queue().Show(id);
  EXPECT_EQ(mail.recipients[0].state, RecipientState::kDelivered);
  EXPECT_EQ(mail.recipients[1].state, RecipientState::kHeld);
  EXPECT_EQ(mail.recipients[1].last.answer, "550 no such user");
  EXPECT_EQ(mail.recipients[2].state, RecipientState::kWaiting);
  ExpectNothingDue();
  clock_.Advance(seconds(60));
  EXPECT_EQ(Take().recipients, (std::vector<std::uint32_t>{2}));
}

TEST_F(MailQueueTest, ARecipientWithoutAnOutcomeStaysDue) {
  const QueueId id = Add({"a@x.test", "b@x.test"});
  const Claim claim = Take();
  ASSERT_TRUE(Run(queue().Record(claim, {{0, Outcome::kDelivered, "ok"}})).has_value());
  EXPECT_EQ(queue().Show(id)->recipients[1].attempts, 0u);
  EXPECT_EQ(Take().recipients, (std::vector<std::uint32_t>{1}));
}

TEST_F(MailQueueTest, RecipientsThatFailTogetherComeAgainTogether) {
  options_.retry.jitter_percent = 20;
  Restart(false);
  Add({"a@x.test", "b@x.test", "c@x.test"});
  Finish(Take(), Outcome::kRetryLater);
  clock_.Advance(seconds(72));
  EXPECT_EQ(Take().recipients, (std::vector<std::uint32_t>{0, 1, 2}));
}

TEST_F(MailQueueTest, AClaimGivenBackIsDueAgainAtOnce) {
  Add({"a@x.test"});
  queue().GiveBack(Take());
  EXPECT_EQ(queue().Status().recipients_claimed, 0u);
  EXPECT_EQ(Take().recipients, (std::vector<std::uint32_t>{0}));
}

TEST_F(MailQueueTest, AClaimPutOffIsDueAfterAQuarterOfItsAgeWithinLimits) {
  using std::chrono::milliseconds;
  const QueueId id = Add({"a@x.test"});
  Claim claim = Take();
  for (const auto& [older_by, due_in] : {std::pair(0, 250), {7'750, 2'000}, {3'600'000, 60'000}}) {
    clock_.Advance(milliseconds(older_by));
    queue().PutOff(claim);
    clock_.Advance(milliseconds(due_in - 1));
    ExpectNothingDue();
    clock_.Advance(milliseconds(1));
    claim = Take();
  }
  EXPECT_EQ(queue().Show(id)->recipients[0].attempts, 0u);
}

TEST_F(MailQueueTest, AClaimGivenBackThatWasHeldMeanwhileStaysHeld) {
  const QueueId id = Add({"a@x.test"});
  const Claim claim = Take();
  ASSERT_TRUE(Run(queue().Hold(id)).has_value());
  queue().GiveBack(claim);
  ExpectNothingDue();
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kHeld);
}

TEST_F(MailQueueTest, WhatWasDueIsClaimedWholeThoughTheClockIsSetBack) {
  Add({"a@x.test", "b@y.test"});
  Finish(Take(), Outcome::kRetryLater);
  clock_.Advance(seconds(60));
  // Looked at then, and so known to be due.
  const Claim second = Take();
  queue().GiveBack(second);
  clock_.JumpWall(-hours(1));
  EXPECT_EQ(Take().recipients.size(), 1u);
  EXPECT_EQ(Take().recipients.size(), 1u);
}

TEST_F(MailQueueTest, ARetryWaitsItsTimeThoughTheClockIsSetBack) {
  Add({"a@x.test"});
  const Claim first = Take();
  clock_.JumpWall(-hours(8));
  Finish(first, Outcome::kRetryLater);
  for (const int delay : {60, 120}) {
    ExpectNothingDue();
    clock_.Advance(seconds(delay - 1));
    ExpectNothingDue();
    clock_.Advance(seconds(1));
    const std::vector<Claim> again = TryTake();
    ASSERT_EQ(again.size(), 1u);
    Finish(again[0], Outcome::kRetryLater);
  }
}

TEST_F(MailQueueTest, WhatAClockThatWasAheadHasPlannedDoesNotWaitForItAfterARestart) {
  clock_.JumpWall(hours(10'000));
  Add({"tried@x.test"});
  Finish(Take(), Outcome::kRetryLater);
  Add({"new@y.test", "new@z.test"});
  clock_.JumpWall(-hours(10'000));
  Restart();
  for (int i = 0; i < 2; ++i) {
    const std::vector<Claim> untried = TryTake();
    ASSERT_EQ(untried.size(), 1u);
    EXPECT_EQ(untried[0].attempts, 0u);
    Finish(untried[0], Outcome::kDelivered);
  }
  ExpectNothingDue();
  clock_.Advance(seconds(60));
  const std::vector<Claim> tried = TryTake();
  ASSERT_EQ(tried.size(), 1u);
  EXPECT_EQ(tried[0].attempts, 1u);
  Finish(tried[0], Outcome::kRetryLater);
  ExpectNothingDue();
}

TEST_F(MailQueueTest, ToldIsWhatCanNeverBeClaimedAgain) {
  const replog::PartitionId partition = Add({"a@x.test"}).partition;
  Finish(Take(), Outcome::kDelivered);
  std::vector<replog::Index> stay;
  for (int i = 0; i < 40; ++i) {
    const QueueId id = Add({"b" + std::to_string(i) + "@x.test"});
    const Claim claim = Take();
    const bool stays = i % 5 == 0;
    Finish(claim, !stays ? Outcome::kDelivered : i == 20 ? Outcome::kRejected : Outcome::kRetryLater);
    if (stays && id.partition == partition) stay.push_back(id.index);
  }
  ASSERT_GT(stay.size(), 1u);
  for (const bool crash : {false, true}) {
    const SettledMail settled = queue().Settled(partition, 100);
    EXPECT_EQ(settled.except, stay);
    EXPECT_EQ(settled.below, queue().LastApplied(partition).Next());
    const SettledMail cut_short = queue().Settled(partition, stay.size() - 1);
    EXPECT_EQ(cut_short.below, stay.back());
    EXPECT_EQ(cut_short.except.size(), stay.size() - 1);
    Restart(crash);
  }
  // What is with a courier is not settled, nor is what comes later.
  const SettledMail before = queue().Settled(partition, 100);
  for (int i = 0; i < 2; ++i) Add({"c@y.test"});
  for (int i = 0; i < 2; ++i) {
    const Claim claim = Take();
    if (claim.id.partition != partition) continue;
    EXPECT_GE(claim.id.index, before.below);
    EXPECT_EQ(queue().Settled(partition, 100).except.back(), claim.id.index);
  }
}

// A courier of a node that has served may still ask, while the node gets the queue from its successor.
TEST_F(MailQueueTest, NothingIsSettledInAPartitionThatIsBeingLoaded) {
  const replog::PartitionId partition = Add({"a@x.test"}).partition;
  ASSERT_TRUE(queue().BeginSnapshot(partition, replog::Index(10'000)));
  EXPECT_EQ(queue().Settled(partition, 100).below, replog::Index());
  ASSERT_TRUE(Run(queue().EndSnapshot(partition)).has_value());
  EXPECT_EQ(queue().Settled(partition, 100).below, replog::Index(10'001));
}

TEST_F(MailQueueTest, RetriesDoubleAndEndHeldWithTheReason) {
  const QueueId id = Add({"a@x.test"});
  std::chrono::seconds delay(60);
  const base::WallTime begin = clock_.WallNow();
  for (std::uint32_t attempt = 1;; ++attempt) {
    ASSERT_LT(attempt, 100u);
    const Claim claim = Take();
    EXPECT_EQ(claim.attempts, attempt - 1);
    Finish(claim, Outcome::kRetryLater, "451 later");
    if (queue().Show(id)->recipients[0].state == RecipientState::kHeld) break;
    EXPECT_EQ(queue().Show(id)->recipients[0].next_attempt, clock_.WallNow() + delay);
    clock_.Advance(delay);
    delay = std::min<std::chrono::seconds>(delay * 2, hours(4));
  }
  EXPECT_GE(clock_.WallNow() - begin, hours(120));
  EXPECT_NE(queue().Show(id)->recipients[0].last.answer.find("gave up"), std::string::npos);
  EXPECT_NE(queue().Show(id)->recipients[0].last.answer.find("451 later"), std::string::npos);
  // Released, it is tried again from the beginning.
  ASSERT_TRUE(Run(queue().Release(id)).has_value());
  EXPECT_EQ(Take().attempts, 0u);
}

TEST_F(MailQueueTest, WhatWaitsGoesByANewScheduleFromItsNextAttemptOn) {
  const QueueId id = Add({"a@x.test"});
  Finish(Take(), Outcome::kRetryLater);
  const base::WallTime planned = queue().Show(id)->recipients[0].next_attempt;
  EXPECT_EQ(planned, clock_.WallNow() + seconds(60));
  queue().SetRetry({.delay_min = seconds(5), .delay_max = seconds(5), .jitter_percent = 0},
                   options_.delay_notice_after);
  EXPECT_EQ(queue().Show(id)->recipients[0].next_attempt, planned);
  ExpectNothingDue();
  clock_.Advance(seconds(60));
  Finish(Take(), Outcome::kRetryLater);
  EXPECT_EQ(queue().Show(id)->recipients[0].next_attempt, clock_.WallNow() + seconds(5));
}

TEST_F(MailQueueTest, WhatIsOlderThanANewLifetimeIsDueAndGivenUp) {
  const QueueId old = Add({"a@x.test"});
  clock_.Advance(hours(2));
  const QueueId young = Add({"b@y.test"});
  Finish(Take(), Outcome::kRetryLater);
  Finish(Take(), Outcome::kRetryLater);
  ExpectNothingDue();
  queue().SetRetry({.give_up_after = hours(1), .jitter_percent = 0}, options_.delay_notice_after);
  const Claim claim = Take();
  EXPECT_EQ(claim.id, old);
  Finish(claim, Outcome::kRetryLater);
  EXPECT_EQ(queue().Show(old)->recipients[0].state, RecipientState::kHeld);
  ExpectNothingDue();
  EXPECT_EQ(queue().Show(young)->recipients[0].state, RecipientState::kWaiting);
  // The same again, as from every reload, has nobody come before his time, nor has a change of the other age.
  queue().SetRetry({.give_up_after = hours(1), .jitter_percent = 0}, options_.delay_notice_after);
  ExpectNothingDue();
  clock_.Advance(std::chrono::minutes(50));
  Finish(Take(), Outcome::kRetryLater);
  queue().SetRetry({.give_up_after = hours(1), .jitter_percent = 0}, std::chrono::minutes(30));
  Finish(Take(), Outcome::kRetryLater);
  queue().SetRetry({.give_up_after = hours(2), .jitter_percent = 0}, std::chrono::minutes(30));
  ExpectNothingDue();
}

TEST_F(MailQueueTest, EverythingIsBackAfterACrash) {
  const QueueId waiting = Add({"a@x.test", "b@y.test"}, "waiting", mail::Class::kBulk);
  const QueueId retried = Add({"c@z.test"}, std::string(600'000, 'r'));
  const Claim claim = Take();
  ASSERT_EQ(claim.id, retried);
  Finish(claim, Outcome::kRetryLater, "451 busy");
  const QueueId done = Add({"d@z.test"}, "done");
  Finish(Take(), Outcome::kDelivered);
  const Claim unfinished = Take();
  EXPECT_EQ(unfinished.id, waiting);

  for (const bool crash : {true, false, true}) {
    Restart(crash);
    EXPECT_EQ(queue().Status().mails, 2u);
    EXPECT_EQ(queue().Status().recipients_waiting, 3u);
    EXPECT_FALSE(queue().Show(done).has_value());
    const QueuedMail mail = *queue().Show(retried);
    EXPECT_EQ(mail.recipients[0].attempts, 1u);
    EXPECT_EQ(mail.recipients[0].last.answer, "451 busy");
    EXPECT_EQ(mail.recipients[0].next_attempt, clock_.WallNow() + seconds(60));
    EXPECT_EQ(mail.size_bytes, 600'000u);
    EXPECT_EQ(queue().Show(waiting)->cls, mail::Class::kBulk);
    // A snapshot instead of the entries gives the same.
    for (std::uint32_t n = 0; n < 3; ++n) {
      const auto snapshot = Run(node_->log->SnapshotNow(node_->log->QueuePartition(n)));
      ASSERT_TRUE(snapshot.has_value()) << snapshot.error().message();
    }
  }
  Claim again = Take();
  EXPECT_EQ(again.id, waiting);
  EXPECT_EQ(Run(queue().ReadBody(again, 0, 100)).value(), "waiting");
  clock_.Advance(seconds(60));
  // Of the better class, it goes before the bulk mail's second destination.
  again = Take();
  ASSERT_EQ(again.id, retried);
  EXPECT_EQ(Run(queue().ReadBody(again, 599'990, 100)).value(), std::string(10, 'r'));
  EXPECT_EQ(Take().id, waiting);
}

TEST_F(MailQueueTest, ADestinationHasItsBudgetAndOthersGoOn) {
  for (int i = 0; i < 5; ++i) Add({"a@x.test"});
  Add({"b@y.test"});
  const Claim first = Take();
  Take();
  EXPECT_EQ(Take().destination, "y.test");
  ExpectNothingDue();
  queue().GiveBack(first);
  EXPECT_EQ(Take().id, first.id);
}

TEST_F(MailQueueTest, HoldReleaseRequeueReclassAndRemove) {
  const QueueId id = Add({"a@x.test"});
  ASSERT_TRUE(Run(queue().Hold(id)).has_value());
  EXPECT_EQ(queue().Status().recipients_held, 1u);
  ExpectNothingDue();
  ASSERT_TRUE(Run(queue().Release(id)).has_value());
  Finish(Take(), Outcome::kRetryLater);
  ExpectNothingDue();
  ASSERT_TRUE(Run(queue().Requeue(id)).has_value());
  const Claim claim = Take();
  EXPECT_EQ(claim.attempts, 1u);
  ASSERT_TRUE(Run(queue().Reclass(id, mail::Class::kSuspect)).has_value());
  EXPECT_EQ(queue().Show(id)->cls, mail::Class::kSuspect);
  // Removed while a courier has it: what it reports then is of no interest.
  ASSERT_TRUE(Run(queue().Remove(id)).has_value());
  EXPECT_FALSE(queue().Show(id).has_value());
  Finish(claim, Outcome::kDelivered);
  EXPECT_EQ(queue().Status().recipients_claimed, 0u);
  std::vector<async::Task<base::Result<>>> controls;
  controls.push_back(queue().Hold(id));
  controls.push_back(queue().Release(id));
  controls.push_back(queue().Requeue(id));
  controls.push_back(queue().Remove(id));
  for (auto& control : controls) {
    const auto result = Run(std::move(control));
    ASSERT_FALSE(result.has_value());
    EXPECT_EQ(result.error().code(), base::Errc::kNotFound);
  }
}

TEST_F(MailQueueTest, WhatIsReleasedLateIsTriedSomeTimesMore) {
  const QueueId id = Add({"a@x.test"});
  ASSERT_TRUE(Run(queue().Hold(id)).has_value());
  clock_.Advance(hours(200));
  ASSERT_TRUE(Run(queue().Release(id)).has_value());
  for (std::uint32_t attempt = 1; attempt < options_.retry.attempts_after_release; ++attempt) {
    const Claim claim = Take();
    EXPECT_GT(queue().GivesUpAt(claim), clock_.WallNow());
    Finish(claim, Outcome::kRetryLater, "451 greylisted");
    ASSERT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kWaiting) << attempt;
    ExpectNothingDue();
    clock_.Advance(queue().Show(id)->recipients[0].next_attempt - clock_.WallNow());
    if (attempt != 2) continue;
    ASSERT_TRUE(Run(node_->log->SnapshotNow(id.partition)).has_value());
    Restart();
  }
  Finish(Take(), Outcome::kRetryLater, "451 greylisted");
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kHeld);
}

TEST_F(MailQueueTest, AMailIsReadByItsIdWhoeverHasClaimedIt) {
  const QueueId id = Add({"a@x.test"}, "the whole text");
  EXPECT_EQ(Run(queue().ReadBody(id, 4, 5)).value(), "whole");
  const Claim claim = Take();
  EXPECT_EQ(Run(queue().ReadBody(id, 0, 100)).value(), "the whole text");
  Finish(claim, Outcome::kDelivered);
  const auto gone = Run(queue().ReadBody(id, 0, 100));
  ASSERT_FALSE(gone.has_value());
  EXPECT_EQ(gone.error().code(), base::Errc::kNotFound);
}

TEST_F(MailQueueTest, EachRecipientIsShownWithItsDestination) {
  const QueueId id = Add({"a@x.test", "b@y.test"});
  for (const bool crash : {false, true}) {
    EXPECT_EQ(queue().Show(id)->recipients[0].destination, "x.test");
    EXPECT_EQ(queue().List({}, 1)[0].recipients[1].destination, "y.test");
    Restart(crash);
  }
}

TEST_F(MailQueueTest, MailOfClassHeldWaitsUntilItIsReleased) {
  const QueueId id = Add({"a@x.test"}, "held", mail::Class::kHeld);
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kHeld);
  ExpectNothingDue();
  Restart();
  ExpectNothingDue();
  ASSERT_TRUE(Run(queue().Release(id)).has_value());
  EXPECT_EQ(Take().id, id);
}

TEST_F(MailQueueTest, EachEnqueueWakesAWaitingWorker) {
  std::vector<Claim> claims;
  async::TaskGroup group(node_->context.get_executor(), "takers");
  for (int i = 0; i < 4; ++i) group.Spawn(TakeOne(&queue(), &claims));
  node_->context.restart();
  node_->context.poll();
  for (int i = 0; i < 4; ++i) Add({"a@" + std::to_string(i) + ".test"});
  Run(group.Join());
  EXPECT_EQ(claims.size(), 4u);
  Run(group.Stop());
}

TEST_F(MailQueueTest, ListGoesThroughAllInOrder) {
  std::vector<QueueId> ids;
  for (int i = 0; i < 30; ++i)
    ids.push_back(Add({"a@x.test"}, "t", i % 3 == 0 ? mail::Class::kBulk : mail::Class::kNormal));
  std::ranges::sort(ids);
  std::vector<QueueId> listed;
  for (QueueId after;;) {
    const std::vector<QueuedMail> page = queue().List(after, 7);
    for (const QueuedMail& mail : page) listed.push_back(mail.id);
    if (page.size() < 7) break;
    after = page.back().id;
  }
  EXPECT_EQ(listed, ids);
}

TEST_F(MailQueueTest, RefusesMailWithoutOrWithTooManyRecipients) {
  for (const std::size_t count : {std::size_t{0}, std::size_t{options_.recipients_max} + 1}) {
    const auto id = Run(EnqueueText(&queue(), EnvelopeTo(std::vector<std::string>(count, "a@x.test")), "t"));
    ASSERT_FALSE(id.has_value());
    EXPECT_EQ(id.error().code(), base::Errc::kInvalid);
  }
}

TEST_F(MailQueueTest, AThousandRecipientsWithLongAnswersAreRecorded) {
  const QueueId id = Add(AThousandRecipients());
  const Claim claim = Take();
  const auto recorded = Run(queue().Record(claim, RejectAtLength(claim)));
  ASSERT_TRUE(recorded.has_value()) << recorded.error().message();
  Restart();
  const QueuedMail mail = queue().Show(id).value_or(QueuedMail());
  ASSERT_EQ(mail.recipients.size(), 1000u);
  for (const RecipientStatus& recipient : mail.recipients) {
    ASSERT_EQ(recipient.last, (Attempt{.hold = Hold::kUnbounceable, .answer = "550 5.1.1 " + std::string(500, 'a')}));
  }
  // A snapshot has no room for all of it, and says so.
  ASSERT_TRUE(Run(node_->log->SnapshotNow(id.partition)).has_value());
  Restart();
  EXPECT_TRUE(queue().Show(id).value_or(QueuedMail()).recipients.at(0).last.answer.ends_with(" bytes are left out)"));
}

TEST_F(MailQueueTest, AThousandLongAnswersAreRecordedBesideANoticeToAHundredLongAddresses) {
  const QueueId id = Add(AThousandRecipients());
  const Claim claim = Take();
  std::vector<Decision> decisions = queue().Decide(claim, RejectAtLength(claim));
  for (Decision& decision : decisions) {
    decision.state = RecipientState::kBounced;
    decision.told = true;
  }
  replog::BodyWriter writer = queue().NewNoticeBody();
  ASSERT_TRUE(Run(writer.Write("notice")).has_value());
  Notice notice{.envelope = EnvelopeTo(std::vector<std::string>(100, std::string(480, 'a') + "@x.test")),
                .body = *Run(writer.Finish())};
  const auto recorded = Run(queue().Record(claim, std::move(decisions), std::move(notice)));
  ASSERT_TRUE(recorded.has_value()) << recorded.error().message();
  EXPECT_FALSE(queue().Show(id).has_value());
  EXPECT_EQ(Take().envelope.recipients.size(), 100u);
}

TEST_F(MailQueueTest, WhatCannotBeRecordedAnyMoreIsNotClaimedBeforeARestart) {
  const QueueId id = Add({"a@x.test"});
  Add({"b@y.test"});
  const Claim claim = Take();
  node_->device.Plant({.kind = mffs::PlantedFault::Kind::kFail, .times = mffs::PlantedFault::kAlways});
  const auto recorded = Run(queue().Record(claim, {{0, Outcome::kDelivered, "ok"}}));
  ASSERT_FALSE(recorded.has_value());
  EXPECT_EQ(queue().Status().recipients_claimed, 1u);
  queue().GiveBack(claim);
  EXPECT_EQ(queue().Status().recipients_claimed, 0u);
  clock_.Advance(hours(5));
  ExpectNothingDue();
  node_->device.ClearFaults();
  Restart();
  EXPECT_EQ(Take().id, id);
}

}  // namespace
}  // namespace queue
