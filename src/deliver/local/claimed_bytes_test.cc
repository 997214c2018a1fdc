#include "deliver/local/claimed_bytes.h"

#include <gtest/gtest.h>

#include "async/side_by_side.h"
#include "deliver/copy_delivery.h"
#include "deliver/local/local_courier.h"
#include "deliver/testing.h"
#include "gateway/sharing.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/verdict_fields.h"

namespace deliver {
namespace {

async::Task<void> ReadStartInto(ClaimedBytes* bytes, std::uint64_t size, std::string* start) {
  *start = (co_await bytes->ReadStart(size)).value();
}

async::Task<void> CountSpareTimeWait(int* waits) {
  *waits += 1;
  co_return;
}

class ClaimedBytesTest : public testing::Test {
 protected:
  static constexpr std::uint64_t kParts = 5;

  ClaimedBytesTest() {
    text_.resize(kParts * replog::BodyWriter::kPartBytes, 'x');
    bed_.Enqueue({kAlice, kBob}, text_);
    claim_ = bed_.NextClaim();
  }

  std::uint64_t CountReads() {
    const replog::LogStatus status = bed_.node().log().Status();
    return status.bodies_from_disk + status.bodies_from_memory;
  }
  replog::Body Copy(ClaimedBytes* bytes, mail::Class cls = mail::Class::kNormal) {
    return bed_.node().Do(bytes->Copy(cls, bed_.node().store().NewBody()));
  }

  TestBed bed_{{.log = {.packs = true}}};
  int waits_ = 0;
  const ClaimedBytes::World world_{.executor = bed_.node().executor(),
                                   .queue = bed_.queue(),
                                   .shared = &bed_.node().log().shared_messages(),
                                   .clock = &bed_.node().clock(),
                                   .await_spare_time = [this] { return CountSpareTimeWait(&waits_); }};
  std::string text_ = "Subject: for many\r\n\r\n";
  queue::Claim claim_;
};

TEST_F(ClaimedBytesTest, OneCopyHasBytesOfItsOwnUntilMoreAreExpected) {
  ClaimedBytes bytes(&world_, claim_, 1);
  EXPECT_EQ(Copy(&bytes).shared(), nullptr);
  bytes.ExpectMoreCopies(1);
  EXPECT_NE(Copy(&bytes).shared(), nullptr);
}

TEST_F(ClaimedBytesTest, AllCopiesOfAllAttemptsReadTheMailOnce) {
  ClaimedBytes first(&world_, claim_, 2);
  ClaimedBytes second(&world_, claim_, 2);
  const replog::Body copy = Copy(&first);
  EXPECT_EQ(Copy(&first).shared(), copy.shared());
  EXPECT_EQ(Copy(&second).shared(), copy.shared());
  EXPECT_EQ(CountReads(), kParts);
}

TEST_F(ClaimedBytesTest, AllScriptsReadTheMailOnce) {
  ClaimedBytes bytes(&world_, claim_, 2);
  std::vector<std::string> starts(8);
  std::vector<async::Task<void>> reads;
  for (std::string& start : starts) reads.push_back(ReadStartInto(&bytes, 2 * text_.size(), &start));
  bed_.node().Run(async::SideBySide(std::move(reads)));
  for (const std::string& start : starts) EXPECT_TRUE(start == text_);
  EXPECT_EQ(bed_.node().Do(bytes.ReadStart(7)), "Subject");
  EXPECT_EQ(CountReads(), kParts);
}

TEST_F(ClaimedBytesTest, SpamWaitsForSpareTimeBeforeEachPieceAndEachCopy) {
  ClaimedBytes bytes(&world_, claim_, 2);
  Copy(&bytes, mail::Class::kSuspect);
  Copy(&bytes, mail::Class::kSuspect);
  Copy(&bytes, mail::Class::kNormal);
  EXPECT_EQ(waits_, static_cast<int>(kParts) + 2);
}

TEST_F(ClaimedBytesTest, AnInboxAPersonalVerdictAndASentCopyShareOneMessage) {
  constexpr std::size_t kRandomBytes = 600'000;
  std::string text = "Subject: three ways\r\n\r\n";
  for (base::Random random(1); text.size() < kRandomBytes;) text += static_cast<char>(random.Next());
  mail::Envelope envelope{.id = "m2",
                          .sender = "",
                          .recipients = {{.address = std::string(kAlice)},
                                         {.address = std::string(kBob)},
                                         {.address = std::string(kCarol), .role = mail::Role::kTeamSentCopy}}};
  envelope.auth_account = kAlice;
  const mail::Verdict junk{.score = 9, .cls = mail::Class::kSuspect, .reasons = {}};
  const mail::CopyVerdicts verdicts{.spam_from = 5,
                                    .groups = {{{}, mail::MakeVerdictFields({}, 5), {std::string(kAlice)}},
                                               {junk, mail::MakeVerdictFields(junk, 5), {std::string(kBob)}}},
                                    .evidence = "some"};
  const std::vector<mail::CopyReader> readers{{kAlice}, {kBob}};
  envelope.fields = mail::FieldsForQueue("", envelope.id, verdicts, readers, envelope.cls);
  store::TestNode& node = bed_.node();
  node.Do(node.store().MakeSpecialMailboxes(node.Do(node.store().FindAccount(std::string(kBob))).id));
  node.Do(queue::EnqueueText(bed_.queue(), envelope, text));
  const std::uint64_t before = node.log().MailboxBytes();
  LocalCourier courier(bed_.queue(), bed_.mailboxes(), &node.clock(), {});
  std::vector<queue::RecipientOutcome> outcomes;
  const QueuedJudging judging{.queue = bed_.queue(), .account_of = std::identity()};
  node.Run(DeliverByVerdict(&judging, &courier, bed_.NextClaim(), &outcomes));

  EXPECT_LT(node.log().MailboxBytes() - before, kRandomBytes * 5 / 4);
  for (const auto& [address, folder] : {std::pair(kAlice, "INBOX"), {kBob, "Junk"}, {kCarol, "Sent"}}) {
    const store::AccountId account = node.Do(node.store().FindAccount(std::string(address))).id;
    EXPECT_TRUE(store::MailsOf(node, account, folder).at(0).ends_with(text)) << folder;
  }
}

}  // namespace
}  // namespace deliver
