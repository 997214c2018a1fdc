#include "deliver/local/local_courier.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/task_group.h"
#include "deliver/testing.h"
#include "mail/address/archive_shard.h"
#include "mail/header/trace.h"
#include "queue/delivery_log.h"
#include "routing/testing.h"
#include "store/full_volume_testing.h"
#include "store/inbox_testing.h"

namespace deliver {
namespace {

using queue::Outcome;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class LocalCourierTest : public ::testing::Test {
 protected:
  // The outcomes in the order of the recipients.
  std::vector<Outcome> Deliver(queue::Claim claim) {
    outcomes_.clear();
    bed_.node().Run(courier_.Deliver(std::move(claim), &outcomes_));
    std::ranges::sort(outcomes_, {}, &queue::RecipientOutcome::recipient);
    std::vector<Outcome> outcomes;
    for (const auto& outcome : outcomes_) outcomes.push_back(outcome.outcome);
    return outcomes;
  }

  TestBed bed_;
  LocalCourier courier_{bed_.queue(), bed_.mailboxes(), &bed_.node().clock(), {.postmaster = std::string(kAlice)}};
  std::vector<queue::RecipientOutcome> outcomes_;
};

TEST_F(LocalCourierTest, DeliversToEachPartitionWithItsTrace) {
  bed_.Enqueue({"Alice+lists@example.test", kBob, kCarol});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered, Outcome::kDelivered, Outcome::kDelivered));
  EXPECT_THAT(bed_.Mails(kAlice), ElementsAre("Return-Path: <sender@remote.test>\r\nDelivered-To: "
                                              "Alice+lists@example.test\r\nSubject: s\r\n\r\nhello\r\n"));
  EXPECT_THAT(
      bed_.Mails(kBob),
      ElementsAre(
          "Return-Path: <sender@remote.test>\r\nDelivered-To: bob@example.test\r\nSubject: s\r\n\r\nhello\r\n"));
  EXPECT_THAT(bed_.Mails(kCarol), SizeIs(1));
}

TEST_F(LocalCourierTest, WhatLooksLikeSpamGoesToJunkUnlessSomebodyHasReleasedIt) {
  const std::string verdict = "X-Posthorn-Verdict: held; score 9.0\r\n";
  mail::Envelope envelope{.id = "m1", .sender = "", .recipients = {{.address = std::string(kAlice)}}};
  envelope.fields = verdict + "X-Spam-Flag: YES\r\n";
  envelope.cls = mail::Class::kSuspect;
  bed_.node().Do(queue::EnqueueText(bed_.queue(), envelope, "Subject: one\r\n\r\n"));
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered));
  EXPECT_THAT(outcomes_[0].answer, HasSubstr("junk"));
  EXPECT_THAT(bed_.Mails(kAlice), IsEmpty());

  envelope.cls = mail::Class::kHeld;
  const queue::QueueId held = bed_.node().Do(queue::EnqueueText(bed_.queue(), envelope, "Subject: two\r\n\r\n"));
  bed_.node().Do(bed_.queue()->Release(held));
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered));
  EXPECT_THAT(bed_.Mails(kAlice), ElementsAre("Return-Path: <>\r\nDelivered-To: alice@example.test\r\n" + verdict +
                                              "Subject: two\r\n\r\n"));
}

async::Task<void> CountWait(int* waits) {
  *waits += 1;
  co_return;
}

TEST_F(LocalCourierTest, WhatMayWaitWaitsForSpareTimeUntilItIsOld) {
  int waits = 0;
  LocalCourier courier(bed_.queue(), bed_.mailboxes(), &bed_.node().clock(), {}, nullptr,
                       [&waits] { return CountWait(&waits); });
  const auto waits_of = [&](mail::Class cls, std::chrono::seconds age, std::size_t bytes = 50'000) {
    mail::Envelope envelope{.id = "m1", .sender = "", .recipients = {{.address = std::string(kAlice)}}};
    envelope.cls = cls;
    bed_.node().Do(
        queue::EnqueueText(bed_.queue(), envelope, "Subject: one\r\n\r\n" + std::string(bytes, 'x') + "\r\n"));
    queue::Claim claim = bed_.NextClaim();
    claim.queued_at -= age;
    std::vector<queue::RecipientOutcome> outcomes;
    bed_.node().Run(courier.Deliver(std::move(claim), &outcomes));
    EXPECT_EQ(outcomes.at(0).outcome, Outcome::kDelivered);
    return std::exchange(waits, 0);
  };
  const auto within = std::chrono::duration_cast<std::chrono::seconds>(bed_.queue()->served_within());
  EXPECT_EQ(waits_of(mail::Class::kNormal, {}), 0);
  EXPECT_EQ(waits_of(mail::Class::kSuspect, {}), 1);
  EXPECT_EQ(waits_of(mail::Class::kSuspect, {}, 40'000), 0);
  EXPECT_EQ(waits_of(mail::Class::kBulk, within / 2), 0);
}

TEST_F(LocalCourierTest, ARepeatedDeliveryDoesNotDouble) {
  bed_.Enqueue({kAlice, kBob});
  const queue::Claim claim = bed_.NextClaim();
  for (int i = 0; i < 3; ++i) EXPECT_THAT(Deliver(claim), ElementsAre(Outcome::kDelivered, Outcome::kDelivered));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kBob), SizeIs(1));
}

// `posthorn status` has a warning for each listed account.
TEST_F(LocalCourierTest, ListsAnAccountWhileItsCopyWaitsForSpace) {
  const queue::QueueId id = bed_.Enqueue({"Alice+lists@example.test"});
  const queue::Claim claim = bed_.NextClaim();
  ASSERT_NO_FATAL_FAILURE(store::FillReserves(bed_.node()));
  ASSERT_THAT(Deliver(claim), ElementsAre(Outcome::kRetryLater));

  const std::vector<AccountsAtLimit::Waiting> waiting = courier_.accounts_at_limit().List();
  ASSERT_THAT(waiting, SizeIs(1)) << outcomes_[0].answer;
  EXPECT_EQ(waiting[0].account, kAlice);
  EXPECT_THAT(waiting[0].why, HasSubstr("no space"));

  bed_.node().Do(bed_.queue()->Remove(id));
  EXPECT_THAT(courier_.accounts_at_limit().List(), IsEmpty());
}

TEST_F(LocalCourierTest, ARecipientWithoutAccountIsRejectedAndTheOthersAreServed) {
  bed_.Enqueue({"gone@example.test", kAlice, "gone too"});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kRejected, Outcome::kDelivered));
  EXPECT_THAT(outcomes_[0].answer, HasSubstr("5.1.1"));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
  // What is no address has a destination of its own.
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kRejected));
}

// The account goes while the courier reads the mail for it.
TEST_F(LocalCourierTest, AnAccountRemovedMeanwhileRefusesItsOwnCopyOnly) {
  // Carol's partition is Alice's. A mail in parts is not kept in memory: it is read from the device.
  bed_.Enqueue({kAlice, kCarol, kBob}, "Subject: s\r\n\r\n" + std::string(300u << 10, 'x') + "\r\n");
  const queue::Claim claim = bed_.NextClaim();
  bed_.node().device().Plant(
      {.kind = mffs::PlantedFault::Kind::kHang, .on = mffs::SimOperation::kRead, .times = mffs::PlantedFault::kAlways});
  async::TaskGroup group(bed_.node().executor(), "courier");
  group.Spawn(courier_.Deliver(claim, &outcomes_));
  while (bed_.node().device().hanging() == 0) bed_.node().Run(async::Sleep(std::chrono::milliseconds(1)));
  bed_.node().Do(bed_.node().store().RemoveAccount(std::string(kCarol)));
  bed_.node().device().Unhang();
  bed_.node().Run(group.Join());
  std::ranges::sort(outcomes_, {}, &queue::RecipientOutcome::recipient);
  ASSERT_THAT(outcomes_, SizeIs(3));
  EXPECT_EQ(outcomes_[0].outcome, Outcome::kDelivered) << outcomes_[0].answer;
  EXPECT_EQ(outcomes_[1].outcome, Outcome::kRejected) << outcomes_[1].answer;
  EXPECT_EQ(outcomes_[2].outcome, Outcome::kDelivered) << outcomes_[2].answer;
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kBob), SizeIs(1));
}

TEST_F(LocalCourierTest, PostmasterIsWhoTheOperatorSays) {
  bed_.Enqueue({"Postmaster@example.test"});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
}

TEST_F(LocalCourierTest, SubAddressesOfOneAccountGetOneCopy) {
  bed_.Enqueue({"alice+a@example.test", "alice+b@example.test"});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered, Outcome::kDelivered));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
}

// Each mailbox's copy has its own header fields in the log's entry, which takes 256 KiB.
TEST_F(LocalCourierTest, AMailToManyOfOnePartitionArrivesHoweverLongTheAddressesAre) {
  std::vector<std::string> addresses = {std::string(kAlice)};
  for (int i = 0; addresses.size() < 600; ++i) {
    std::string address = std::string(200, 'm') + std::to_string(i) + "@example.test";
    if (bed_.node().store().PartitionOf(address) != bed_.node().store().PartitionOf(kAlice)) continue;
    bed_.node().AddAccount(address);
    addresses.push_back(std::move(address));
  }
  addresses.emplace_back("alice+detail@example.test");
  bed_.Enqueue({addresses.begin(), addresses.end()}, "Subject: s\r\n\r\nhello\r\n",
               std::string(240, 's') + "@remote.test");
  const std::vector<Outcome> outcomes = Deliver(bed_.NextClaim());
  ASSERT_THAT(outcomes, SizeIs(601));
  EXPECT_THAT(outcomes, ::testing::Each(Outcome::kDelivered)) << outcomes_[0].answer;
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1)) << "one copy, whatever entry her names are in";
}

// A virtual user's name may be longer than the one that the sender wrote, and his detail goes with it.
TEST_F(LocalCourierTest, AnAddressThatATableMadeLongerThanAPathArrives) {
  const std::string recipient = "alice+" + std::string(250, 'x') + "@example.test";
  bed_.Enqueue({recipient});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered)) << outcomes_[0].answer;
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
}

TEST_F(LocalCourierTest, NewOptionsAreForTheNextAttempt) {
  bed_.Enqueue({"bob-lists@example.test", "postmaster@example.test"});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kRejected, Outcome::kDelivered));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
  courier_.SetOptions({.recipient_delimiter = '-', .postmaster = std::string(kCarol)});
  bed_.Enqueue({"bob-lists@example.test", "postmaster@example.test"});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered, Outcome::kDelivered));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kBob), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kCarol), SizeIs(1));
}

TEST_F(LocalCourierTest, AFullMailboxRefusesItsOwnCopyOnly) {
  bed_.node().store().SetQuotaRule({.limits = {.bytes = 0, .mails = 1}});
  bed_.Enqueue({kAlice});
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered));
  bed_.Enqueue({kAlice, kCarol, "alice+detail@example.test", kBob});
  const queue::Claim claim = bed_.NextClaim();
  EXPECT_THAT(Deliver(claim),
              ElementsAre(Outcome::kRetryLater, Outcome::kDelivered, Outcome::kRetryLater, Outcome::kDelivered));
  EXPECT_EQ(outcomes_[0].answer, "4.2.2 the mailbox is full");
  courier_.SetOptions({.when_full = store::WhenFull::kReject});
  EXPECT_THAT(Deliver(claim),
              ElementsAre(Outcome::kRejected, Outcome::kDelivered, Outcome::kRejected, Outcome::kDelivered));
  EXPECT_EQ(outcomes_[0].answer, "5.2.2 the mailbox is full");
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
  EXPECT_THAT(bed_.Mails(kBob), SizeIs(1)) << "who is full by this mail has it";
}

TEST_F(LocalCourierTest, AMailLargerThanTheWholeMailboxGoesBackAtOnce) {
  bed_.node().store().SetQuotaRule({.limits = {.bytes = 1000, .mails = 0}});
  bed_.node().Do(bed_.node().store().SetQuota(std::string(kBob), {.bytes = 5000, .mails = {}}));
  bed_.Enqueue({kAlice, kBob}, "Subject: s\r\n\r\n" + std::string(1000, 'x') + "\r\n");
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kRejected, Outcome::kDelivered));
  EXPECT_THAT(outcomes_[0].answer, ::testing::StartsWith("5.2.3 "));
}

TEST_F(LocalCourierTest, WhatFailsHereIsTriedAgain) {
  bed_.Enqueue({kAlice, kBob});
  const queue::Claim claim = bed_.NextClaim();
  bed_.node().device().Plant({.kind = mffs::PlantedFault::Kind::kFail,
                              .on = mffs::SimOperation::kWrite,
                              .times = mffs::PlantedFault::kAlways});
  EXPECT_THAT(Deliver(claim), ElementsAre(Outcome::kRetryLater, Outcome::kRetryLater));
  EXPECT_THAT(outcomes_[0].answer, ::testing::StartsWith("4.3.0 "));
  bed_.node().device().ClearFaults();
}

TEST_F(LocalCourierTest, WhatAnAliasDiscardsEndsWithItsName) {
  mail::Envelope envelope;
  envelope.id = "m1";
  envelope.recipients = {
      {.address = std::string(routing::kDiscardAddress), .original = "rfc822;no+2Breply@example.test"},
      {.address = std::string(routing::kDiscardAddress)}};
  bed_.node().Do(queue::EnqueueText(bed_.queue(), std::move(envelope), "Subject: s\r\n\r\nhello\r\n"));
  EXPECT_THAT(Deliver(bed_.NextClaim()), ElementsAre(Outcome::kDelivered, Outcome::kDelivered));
  EXPECT_EQ(outcomes_[0].answer, "2.0.0 discarded by the alias no+reply@example.test");
  EXPECT_EQ(outcomes_[1].answer, "2.0.0 discarded by an alias");
}

// Mail was taken for a domain of another server, which has moved here since.
class MovedDomainTest : public ::testing::Test {
 protected:
  std::vector<queue::RecipientOutcome> Deliver(queue::Claim claim) {
    std::vector<queue::RecipientOutcome> outcomes;
    bed_.node().Run(courier_.Deliver(std::move(claim), &outcomes));
    return outcomes;
  }
  std::shared_ptr<const routing::AddressBook> Book() const {
    return *routing::AddressBook::Load(
        {.domains = {"example.test", "shop.test"},
         .virtual_files = {folder_.Write("virtual",
                                         "info@shop.test alice, bob@example.test\n"
                                         "far@shop.test carol@example.test, x@far.test, y@far.test\n"
                                         "spam@shop.test /dev/null\n"
                                         "ring@shop.test ring2@shop.test\nring2@shop.test ring@shop.test\n"
                                         "@example.test carol\n")},
         .limits = {}});
  }

  routing::TableFolder folder_;
  TestBed bed_;
  LocalCourier courier_{
      bed_.queue(), bed_.mailboxes(), &bed_.node().clock(), {.domains = {"example.test"}}, [book = Book()] {
        return book;
      }};
};

TEST_F(MovedDomainTest, MailGoesWhereTheTablesLeadNow) {
  bed_.Enqueue({"info@shop.test"});
  const queue::Claim claim = bed_.NextClaim();
  for (int i = 0; i < 2; ++i) {
    const auto outcomes = Deliver(claim);
    ASSERT_THAT(outcomes, SizeIs(1));
    EXPECT_EQ(outcomes[0].outcome, Outcome::kDelivered) << outcomes[0].answer;
    EXPECT_THAT(outcomes[0].answer, HasSubstr("to the mailbox of "));
  }
  EXPECT_THAT(bed_.Mails(kAlice), ElementsAre(HasSubstr("Delivered-To: alice@example.test\r\n")));
  EXPECT_THAT(bed_.Mails(kBob), SizeIs(1)) << "once, however often it is tried";
}

// Alice's account is the archive.
class ArchiveShardTest : public MovedDomainTest {
 protected:
  queue::Claim ClaimCopy() {
    const mail::Recipient copy{.address = std::string(kAlice), .role = mail::Role::kArchive, .shard = shard_};
    bed_.node().Do(
        queue::EnqueueText(bed_.queue(), {.id = "m1", .sender = "", .recipients = {copy}}, "Subject: s\r\n\r\n"));
    return bed_.NextClaim();
  }

  const std::string shard_ = "0000000000000001.1@" + std::string(mail::kShardDomain);
};

TEST_F(ArchiveShardTest, ACopyGoesOnceToItsShardAndNamesOnlyTheArchive) {
  const store::AccountId shard = bed_.node().AddAccount(shard_).id;
  const queue::Claim claim = ClaimCopy();
  for (int i = 0; i < 2; ++i) EXPECT_EQ(Deliver(claim).at(0).answer, queue::AnswerOfMailbox(mail::Class::kNormal));
  EXPECT_THAT(store::MailsOfInbox(bed_.node(), shard),
              ElementsAre("Return-Path: <>\r\nDelivered-To: alice@example.test\r\nSubject: s\r\n\r\n"));
  EXPECT_THAT(bed_.Mails(kAlice), IsEmpty());
}

TEST_F(ArchiveShardTest, ACopyWhoseShardIsMissingGoesToTheArchivesOwnAccount) {
  EXPECT_EQ(Deliver(ClaimCopy()).at(0).outcome, Outcome::kDelivered);
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(1));
}

TEST_F(MovedDomainTest, MailForACatchAllArrives) {
  bed_.Enqueue({"nobody@example.test"});
  EXPECT_EQ(Deliver(bed_.NextClaim())[0].outcome, Outcome::kDelivered);
  EXPECT_THAT(bed_.Mails(kCarol), SizeIs(1));
}

TEST_F(MovedDomainTest, MailForMailboxesElsewhereIsQueuedForThem) {
  bed_.Enqueue({"far@shop.test"});
  EXPECT_EQ(Deliver(bed_.NextClaim())[0].outcome, Outcome::kDelivered);
  EXPECT_THAT(bed_.Mails(kCarol), SizeIs(1));
  const auto queued = bed_.queue()->List({}, 10);
  ASSERT_THAT(queued, SizeIs(2));
  EXPECT_EQ(queued[1].envelope.sender, "sender@remote.test");
  ASSERT_THAT(queued[1].recipients, SizeIs(2));
  EXPECT_EQ(queued[1].recipients[0].address, "x@far.test");
  EXPECT_EQ(queued[1].recipients[1].address, "y@far.test");
  EXPECT_THAT(queued[1].envelope.aliases, ElementsAre("far@shop.test"));
  EXPECT_EQ(bed_.node().Do(bed_.queue()->ReadBody(queued[1].id, 0, 100)), "Subject: s\r\n\r\nhello\r\n");
}

TEST_F(MovedDomainTest, MailThatTheTablesDiscardOrMisleadIsToldSo) {
  bed_.Enqueue({"spam@shop.test"});
  auto outcomes = Deliver(bed_.NextClaim());
  EXPECT_EQ(outcomes[0].outcome, Outcome::kDelivered);
  EXPECT_EQ(outcomes[0].answer, "2.0.0 discarded by an alias");
  bed_.Enqueue({"ring@shop.test"});
  outcomes = Deliver(bed_.NextClaim());
  EXPECT_EQ(outcomes[0].outcome, Outcome::kRetryLater);
  EXPECT_THAT(outcomes[0].answer, HasSubstr("leads back to itself"));
}

TEST_F(MovedDomainTest, MailWaitsForAccountsThatAreNotMadeYet) {
  bed_.Enqueue({"ann@shop.test"});
  const queue::Claim claim = bed_.NextClaim();
  bed_.node().clock().Advance(std::chrono::hours(1));
  courier_.SetOptions({.domains = {"example.test", "shop.test"}});
  auto outcomes = Deliver(claim);
  EXPECT_EQ(outcomes[0].outcome, Outcome::kRetryLater);
  EXPECT_EQ(outcomes[0].answer, "4.1.1 there is no such account yet");
  bed_.Enqueue({"ben@shop.test"});
  EXPECT_EQ(Deliver(bed_.NextClaim())[0].outcome, Outcome::kRejected) << "taken when the domain was here";
  bed_.node().AddAccount("ann@shop.test");
  EXPECT_EQ(Deliver(claim)[0].outcome, Outcome::kDelivered);
}

// One after the other each copy would wait for a write of its own, and for all that others write meanwhile.
TEST_F(LocalCourierTest, TheCopiesOfASmallMailShareAWrite) {
  struct Case {
    mail::Class cls;
    std::size_t bytes;
    std::size_t copies_at_once;
  };
  for (const auto [cls, bytes, copies_at_once] :
       {Case{mail::Class::kNormal, 30'000, 2}, Case{mail::Class::kBulk, 4'000, 2},
        Case{mail::Class::kBulk, 30'000, 1}}) {
    mail::Envelope envelope{.id = "m1", .sender = "", .recipients = {{.address = std::string(kAlice)}}};
    envelope.recipients.push_back({.address = std::string(kBob)});
    envelope.cls = cls;
    bed_.node().Do(queue::EnqueueText(bed_.queue(), envelope, "Subject: s\r\n\r\n" + std::string(bytes, 'x') + "\r\n"));
    queue::Claim claim = bed_.NextClaim();
    bed_.node().device().HoldSyncs(true);
    std::vector<queue::RecipientOutcome> outcomes;
    async::TaskGroup delivery(bed_.node().executor(), "delivery");
    delivery.Spawn(courier_.Deliver(std::move(claim), &outcomes));
    bed_.node().context().restart();
    while (bed_.node().device().held() == 0) bed_.node().context().run_one();
    bed_.node().context().poll();
    EXPECT_EQ(bed_.node().log().Status().proposals_pending, copies_at_once)
        << "what may wait takes little of each write: " << bytes;
    bed_.node().device().HoldSyncs(false);
    bed_.node().Run(delivery.Join());
    EXPECT_THAT(outcomes, SizeIs(2));
  }
}

TEST(LocalCourier, ALargeMailIsCopiedInPieces) {
  TestBed bed({.device_bytes = 256u << 20, .pool = {.budget_bytes = 2u << 20}});
  LocalCourier courier(bed.queue(), bed.mailboxes(), &bed.node().clock(), {});
  std::string text = "Subject: large\r\n\r\n";
  base::Random random(1);
  while (text.size() < (50u << 20)) text += std::string(70, static_cast<char>('a' + random.Below(26))) + "\r\n";
  bed.Enqueue({kAlice}, text);
  std::vector<queue::RecipientOutcome> outcomes;
  bed.node().Run(courier.Deliver(bed.NextClaim(), &outcomes));
  ASSERT_EQ(outcomes.at(0).outcome, Outcome::kDelivered) << outcomes.at(0).answer;
  const auto mails = bed.Mails(kAlice);
  ASSERT_THAT(mails, SizeIs(1));
  EXPECT_TRUE(mails[0].ends_with(text));
  EXPECT_EQ(mails[0].size(), text.size() + mail::DeliveryPrefix("sender@remote.test", kAlice).size());
}

}  // namespace
}  // namespace deliver
