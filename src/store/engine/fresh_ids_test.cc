#include "store/engine/fresh_ids.h"

#include <set>

#include <gtest/gtest.h>

#include "store/log/apply_testing.h"
#include "store/testing.h"

namespace store {
namespace {

constexpr base::WallTime kNow{std::chrono::seconds(1'800'000'000)};
constexpr std::string_view kAlice = "alice@example.test";

TEST(FreshIds, GoUpWithTheClock) {
  const FreshIds now = FreshIdsAt(kNow, 7);
  EXPECT_EQ(now.uid_validity, 1'800'000'000u);
  const FreshIds later = FreshIdsAt(kNow + std::chrono::minutes(5), 7);
  EXPECT_EQ(later.uid_validity, now.uid_validity + 300);
  EXPECT_EQ(later.uid_next, now.uid_next + 150);
  EXPECT_GT(later.modseq, now.modseq);
  EXPECT_EQ(later.modseq % kModseqsPerEra, 0u);
  const FreshIds far = FreshIdsAt(kNow + std::chrono::years(250), 7);
  EXPECT_LE(far.uid_validity, kImportedUidValidityMax);
  EXPECT_LE(far.uid_next, kImportedUidMax);
  EXPECT_LE(far.modseq, kRaisedModseqMax);
}

TEST(FreshIds, DoNotTrustAClockThatStartsAnewEachTime) {
  const base::WallTime after_boot(std::chrono::seconds(40));
  const std::uint32_t first = FreshIdsAt(after_boot, 1'234'567).uid_validity;
  EXPECT_NE(first, FreshIdsAt(after_boot, 7'654'321).uid_validity);
  EXPECT_GT(first, 1'000'000'000u);
  EXPECT_LT(first, FreshIdsAt(kNow, 0).uid_validity);
}

TEST(FreshIds, AStepNeverTakesAllThatIsLeft) {
  EXPECT_EQ(Raised(5, 0), 5u + (1u << 20));
  EXPECT_EQ(Raised(5, 1u << 30), 1u << 30);
  std::uint32_t next = 1;
  for (int i = 0; i < 5'000; ++i) next = Raised(next, 0);
  EXPECT_LT(next, UINT32_MAX);
  EXPECT_EQ(Raised(UINT32_MAX, 0), UINT32_MAX);
}

// ---- UIDVALIDITY ----

AccountId AddAccount(IndexRig& rig, std::string_view address, std::uint32_t uid_validity) {
  const auto made = rig.Propose(EntryType::kCredentials, CredentialsEntry{.change = CredentialsChange::kCreateAccount,
                                                                          .address = address,
                                                                          .password_hash = "hash",
                                                                          .scram_keys = {},
                                                                          .uid_validity = uid_validity});
  CHECK(made.has_value());
  return AccountId(std::uint64_t{IndexRig::kPartition.value()} << 32 | *DecodeAccountResult(*made));
}

bool TakesAlong(IndexRig& rig, AccountId account, std::string_view name, std::uint32_t uid_validity) {
  if (name != "INBOX") CHECK(rig.CreateMailbox(account, name).has_value());
  const MailboxId mailbox = rig.MailboxOf(account, std::string(name)).id;
  const SetUidsEntry entry{.mailbox = IndexRig::Number(mailbox), .uid_validity = uid_validity, .uid_next = 0};
  const bool taken = rig.Propose(EntryType::kSetUids, entry).has_value();
  EXPECT_EQ(rig.MailboxOf(account, std::string(name)).uid_validity == uid_validity, taken) << name;
  return taken;
}

TEST(UidValidity, OfANewAccountIsWhatItsEntrySays) {
  IndexRig rig;
  const AccountId alice = AddAccount(rig, kAlice, 1'800'000'000);
  EXPECT_EQ(rig.MailboxOf(alice, "INBOX").uid_validity, 1'800'000'000u);
  ASSERT_TRUE(rig.CreateMailbox(alice, "A").has_value());
  EXPECT_EQ(rig.MailboxOf(alice, "A").uid_validity, 1'800'000'001u);
}

TEST(UidValidity, AnOlderOneComesAlongOnce) {
  IndexRig rig;
  const AccountId alice = AddAccount(rig, kAlice, 1'800'000'000);
  EXPECT_TRUE(TakesAlong(rig, alice, "INBOX", 1'500'000'000));
  EXPECT_TRUE(TakesAlong(rig, alice, "A", 1'600'000'000));
  EXPECT_FALSE(TakesAlong(rig, alice, "B", 1'600'000'000)) << "A has it";
  EXPECT_FALSE(TakesAlong(rig, alice, "C", 1'550'000'000)) << "one that is deleted may have had it";
  EXPECT_TRUE(TakesAlong(rig, alice, "E", 1'900'000'000));
  ASSERT_TRUE(rig.CreateMailbox(alice, "F").has_value());
  EXPECT_EQ(rig.MailboxOf(alice, "F").uid_validity, 1'900'000'001u);
  const std::uint32_t digest = rig.Digest();
  rig.DeleteIndex();
  rig.ReplayAll();
  EXPECT_EQ(rig.Digest(), digest);
}

// Two accounts may be made within seconds, and the mail of one brought into the other.
TEST(UidValidity, OneOfTheAccountsOwnComesAlongUnlessAMailboxHasHadMailWithIt) {
  IndexRig rig;
  const AccountId alice = AddAccount(rig, kAlice, 1'800'000'000);
  for (const char* name : {"A", "B", "C"}) ASSERT_TRUE(rig.CreateMailbox(alice, name).has_value());
  rig.DeliverTo(alice);
  EXPECT_FALSE(TakesAlong(rig, alice, "D", 1'800'000'000)) << "INBOX has mail";
  EXPECT_TRUE(TakesAlong(rig, alice, "E", 1'800'000'002));
  EXPECT_GT(rig.MailboxOf(alice, "B").uid_validity, 1'800'000'005u) << "which had it, without a past";
  ASSERT_TRUE(
      rig.Propose(EntryType::kDeleteMailbox, DeleteMailboxEntry{.account = IndexRig::Number(alice), .name = "C"})
          .has_value());
  EXPECT_FALSE(TakesAlong(rig, alice, "F", 1'800'000'003)) << "C may have had mail";
}

TEST(UidValidity, IsNotForgottenWithTheAccount) {
  IndexRig rig;
  EXPECT_TRUE(TakesAlong(rig, AddAccount(rig, kAlice, 1'800'000'000), "INBOX", 1'500'000'000));
  ASSERT_TRUE(rig.Propose(EntryType::kRemoveAccount, RemoveAccountEntry{.address = kAlice}).has_value());
  const AccountId again = AddAccount(rig, kAlice, 1'800'000'000);
  EXPECT_GT(rig.MailboxOf(again, "INBOX").uid_validity, 1'800'000'000u);
  EXPECT_FALSE(TakesAlong(rig, again, "INBOX", 1'500'000'000));
  EXPECT_TRUE(TakesAlong(rig, AddAccount(rig, "bob@example.test", 1'800'000'000), "INBOX", 1'500'000'000));
}

TEST(UidValidity, IsAnotherOneOnAnotherVolume) {
  for (const bool has_clock : {true, false}) {
    TestNode node;
    if (!has_clock) node.clock().JumpWall(-kNow.time_since_epoch());
    std::set<std::uint32_t> seen;
    for (int i = 0; i < 3; ++i) {
      const AccountId alice = node.AddAccount(std::string(kAlice)).id;
      EXPECT_TRUE(seen.insert(node.Do(node.store().FindMailbox(alice, "INBOX")).uid_validity).second) << has_clock;
      if (has_clock) node.clock().Advance(std::chrono::seconds(1));
      node.ReplaceVolume();
    }
  }
}

// ---- A volume that was put back ----

class PutBackVolume : public ::testing::Test {
 protected:
  PutBackVolume() {
    node_.AddAccount(std::string(kAlice));
    Deliver(2);
  }

  void Deliver(int count) {
    for (int i = 0; i < count; ++i) node_.Deliver(std::string(kAlice), "Subject: x\r\n\r\nx\r\n");
  }
  Mailbox Inbox() {
    const Account alice = node_.Do(node_.store().FindAccount(std::string(kAlice)));
    return node_.Do(node_.store().FindMailbox(alice.id, "INBOX"));
  }
  mffs::SimImage Copy() { return node_.device().Snapshot(); }
  std::vector<std::uint32_t> Uids() {
    const Account alice = node_.Do(node_.store().FindAccount(std::string(kAlice)));
    return node_.Do(node_.store().FindMailboxWithUids(alice.id, "INBOX")).uids.All();
  }

  TestNode node_;
};

TEST_F(PutBackVolume, GivesNoIdAgain) {
  const mffs::SimImage copy = Copy();
  Deliver(3);
  const Mailbox seen = Inbox();
  node_.RestartOn(mffs::SimImage(copy));
  EXPECT_EQ(Uids(), (std::vector<std::uint32_t>{1, 2})) << "clients keep what is there";
  Deliver(1);
  const Mailbox after = Inbox();
  EXPECT_EQ(after.uid_validity, seen.uid_validity);
  EXPECT_GT(Uids().back(), seen.uid_next);
  EXPECT_GT(after.highest_modseq, seen.highest_modseq);
  node_.Restart(TestIndex::kDeleted);
  EXPECT_EQ(Inbox().uid_next, after.uid_next);
  EXPECT_EQ(Inbox().highest_modseq, after.highest_modseq);
}

TEST_F(PutBackVolume, GivesNoIdAgainWhenTheSameCopyComesTwice) {
  const mffs::SimImage copy = Copy();
  Deliver(3);
  node_.RestartOn(mffs::SimImage(copy));
  Deliver(3);
  const Mailbox seen = Inbox();
  node_.clock().Advance(std::chrono::minutes(3));
  node_.RestartOn(mffs::SimImage(copy));
  Deliver(1);
  EXPECT_GT(Uids().back(), seen.uid_next);
  EXPECT_GT(Inbox().highest_modseq, seen.highest_modseq);
}

TEST_F(PutBackVolume, BeginsAnEraAboveThatOfTheReplacedVolumeWhileTheClockStandsStill) {
  const mffs::SimImage copy = Copy();
  Deliver(1);
  node_.RestartOn(mffs::SimImage(copy));
  Deliver(1);
  const std::uint64_t seen = Inbox().highest_modseq;
  node_.options().store.replaced_modseq = seen;
  node_.RestartOn(mffs::SimImage(copy));
  EXPECT_GT(EraOf(Inbox().highest_modseq), seen);
}

TEST_F(PutBackVolume, NotesItsEraSoThatTheLossOfTheVolumeDoesNotRepeatIt) {
  const auto noted = std::make_shared<std::uint64_t>(0);
  node_.options().store.note_modseq = [noted](std::uint64_t modseq) {
    *noted = std::max(*noted, modseq);
    return base::Result<>();
  };
  // The copy's own era is ahead of the clock, as after earlier restores.
  node_.options().store.replaced_modseq = kRaisedModseqMax / 2;
  const mffs::SimImage first = Copy();
  Deliver(1);
  node_.RestartOn(mffs::SimImage(first));
  const mffs::SimImage copy = Copy();
  *noted = 0;
  for (int loss = 0; loss < 3; ++loss) {
    Deliver(1);
    const std::uint64_t seen = Inbox().highest_modseq;
    node_.options().store.replaced_modseq = *noted;
    node_.RestartOn(mffs::SimImage(copy));
    EXPECT_GT(EraOf(Inbox().highest_modseq), seen) << loss;
  }
}

TEST_F(PutBackVolume, TellsAllFlagsAndUidsToWhoHasSeenMore) {
  const Account alice = node_.Do(node_.store().FindAccount(std::string(kAlice)));
  const MailboxId inbox = Inbox().id;
  const mffs::SimImage copy = Copy();
  node_.Do(node_.store().StoreFlags(inbox, {1}, FlagsChange::kAdd, {.system = Flags::kSeen, .keywords = {}}));
  Deliver(2);
  const std::uint64_t seen = Inbox().highest_modseq;
  node_.RestartOn(mffs::SimImage(copy));
  const Changes changes = node_.Do(node_.store().ChangesSince(inbox, seen));
  ASSERT_EQ(changes.changed.size(), 2u);
  EXPECT_EQ(changes.changed[0].flags.system, 0);
  EXPECT_GT(changes.changed[0].modseq, seen);
  EXPECT_EQ(changes.left, (std::vector<std::uint32_t>{1, 2}));
  EXPECT_EQ(node_.Do(node_.store().ChangedUids(inbox, seen)), (std::vector<std::uint32_t>{1, 2}));
  EXPECT_GT(node_.Do(node_.store().ListMessages(inbox, 1, UINT32_MAX, 10))[0].modseq, seen);
  // And whoever bases a change on what he has seen is told so.
  const FlagsStored stored = node_.Do(
      node_.store().StoreFlagsIf(inbox, {1}, FlagsChange::kRemove, {.system = Flags::kSeen, .keywords = {}}, seen));
  EXPECT_EQ(stored.modified, (std::vector<std::uint32_t>{1}));
  // From then on only news.
  EXPECT_TRUE(node_.Do(node_.store().ChangesSince(inbox, changes.highest_modseq)).changed.empty());
  node_.Do(node_.store().StoreFlags(inbox, {2}, FlagsChange::kAdd, {.system = Flags::kSeen, .keywords = {}}));
  const Changes news = node_.Do(node_.store().ChangesSince(inbox, changes.highest_modseq));
  ASSERT_EQ(news.changed.size(), 1u);
  EXPECT_FALSE(news.left.has_value());
}

TEST_F(PutBackVolume, GivesNoUidValidityAgain) {
  const Account alice = node_.Do(node_.store().FindAccount(std::string(kAlice)));
  const mffs::SimImage copy = Copy();
  std::set<std::uint32_t> seen;
  for (const char* name : {"A", "B", "C"}) {
    node_.Do(node_.store().CreateMailbox(alice.id, name));
    seen.insert(node_.Do(node_.store().FindMailbox(alice.id, name)).uid_validity);
  }
  node_.RestartOn(mffs::SimImage(copy));
  node_.Do(node_.store().CreateMailbox(alice.id, "A"));
  EXPECT_FALSE(seen.contains(node_.Do(node_.store().FindMailbox(alice.id, "A")).uid_validity));
}

// More mailboxes than one entry raises.
TEST_F(PutBackVolume, RaisesAllMailboxes) {
  const Account alice = node_.Do(node_.store().FindAccount(std::string(kAlice)));
  for (std::uint32_t i = 0; i < kRaiseStep + 5; ++i) {
    node_.Do(node_.store().CreateMailbox(alice.id, "Folder " + std::to_string(i)));
  }
  const mffs::SimImage copy = Copy();
  Deliver(1);
  node_.RestartOn(mffs::SimImage(copy));
  for (const Mailbox& mailbox : node_.Do(node_.store().ListMailboxes(alice.id))) {
    ASSERT_GT(mailbox.uid_next, 1u << 20) << mailbox.name;
  }
}

TEST_F(PutBackVolume, IsNotWhatARestartOrACrashLeaves) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    Deliver(1);
    const std::uint32_t uid_next = Inbox().uid_next;
    node_.Restart();
    node_.Crash(seed, seed % 2 == 0 ? TestIndex::kKept : TestIndex::kDeleted);
    node_.Crash(seed);
    EXPECT_EQ(Inbox().uid_next, uid_next) << seed;
  }
}

TEST_F(PutBackVolume, IsAnyThatCameWithoutTheNodesNotes) {
  const std::uint32_t uid_next = Inbox().uid_next;
  node_.LoseNotes();
  node_.Restart();
  EXPECT_GT(Inbox().uid_next, uid_next);
}

// An exercise there has left notes, of a log that has had as many starts as the real one.
TEST_F(PutBackVolume, IsKnownOnAMachineWhereAnotherCopyHasRun) {
  const mffs::SimImage exercise = Copy();
  node_.Restart();
  Deliver(5);
  const mffs::SimImage real = Copy();
  const Mailbox seen = Inbox();
  node_.LoseNotes();
  node_.RestartOn(mffs::SimImage(exercise));
  node_.RestartOn(mffs::SimImage(real));
  EXPECT_GT(Inbox().uid_next, seen.uid_next);
}

}  // namespace
}  // namespace store
