#include "store/deleted/deleted_mail.h"

#include <map>
#include <set>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "base/seed_testing.h"
#include "store/inbox_testing.h"
#include "store/sharing/shared_mail.h"

namespace store {
namespace {

using std::chrono::hours;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Undelete : public testing::Test {
 protected:
  static constexpr const char* kAddress = "alice@example.test";

  MailStore& store() { return node_.store(); }
  DeletedMail& deleted() { return *store().deleted(); }
  MailboxId Open(const std::string& name) {
    base::Ignore(node_.Run(store().CreateMailbox(alice_, name)));
    return node_.Do(store().FindMailbox(alice_, name)).id;
  }
  std::uint32_t Append(MailboxId mailbox, std::string text, Flags flags = {}) {
    return node_.Do(store().Append(mailbox, std::move(flags), base::WallTimeOf(77), node_.MakeBody(std::move(text))))
        .uid;
  }
  // Once the messages of deleted mailboxes are among them.
  DeletedPage List(const DeletedQuery& query = {}) {
    while (node_.Do(deleted().List(alice_, {})).is_incomplete) node_.Run(async::Sleep(std::chrono::milliseconds(1)));
    return node_.Do(deleted().List(alice_, query));
  }
  Usage Forget(base::WallTime before, std::uint64_t bytes_max = UINT64_MAX) {
    return node_.Do(deleted().Forget(PartitionOf(alice_), before, bytes_max));
  }
  // What the volume holds once the log no longer needs its entries.
  std::uint64_t LiveBytes() {
    node_.Do(node_.log().SnapshotNow(PartitionOf(alice_)));
    node_.Restart();
    return node_.volume().Status().space.live_bytes;
  }

  TestNode node_{{.store = {.index_memory_bytes = 8u << 20, .special_mailboxes = false, .keeps_deleted = true}}};
  AccountId alice_ = node_.AddAccount(kAddress).id;
  MailboxId inbox_ = Open("INBOX");
};

TEST_F(Undelete, AMessageComesBackWithItsFlagsAndDateAndCountsForNoQuotaMeanwhile) {
  Append(inbox_, "Subject: a\r\n\r\n", {.system = Flags::kSeen | Flags::kDeleted, .keywords = {"work"}});
  node_.Do(store().Expunge(inbox_, {}, true));
  EXPECT_EQ(node_.Do(store().FindAccount(kAddress)).usage, Usage());
  ASSERT_EQ(List().total, (Usage{.bytes = 14, .mails = 1}));
  EXPECT_THAT(node_.Do(deleted().ReadListFields(alice_, {1, 2})), ElementsAre(testing::StartsWith("Subject: a"), ""));

  const MailboxId other = Open("Other");
  EXPECT_EQ(node_.Do(deleted().Restore(other, {1})).uids.size(), 1u);
  EXPECT_THAT(node_.Do(deleted().Restore(other, {1})).uids, IsEmpty());
  const MessageState back = node_.Do(store().ListStates(other, 1, 9, 9)).at(0);
  EXPECT_EQ(back.flags, (Flags{.system = Flags::kSeen, .keywords = {"work"}}));
  EXPECT_EQ(back.internal_date, base::WallTimeOf(77));
  EXPECT_EQ(List().total, Usage());
}

struct FakeHolds final : Holds {
  async::Task<base::Result<>> AwaitCurrent() const override { co_return current; }
  bool MayHoldAny() const override { return !address.empty(); }
  bool IsHeld(const Account& account) const override { return account.address == address; }

  base::Result<> current;
  std::string address;
};

TEST_F(Undelete, HeldMailIsKeptWhenNoOtherIsAndIsNotForgotten) {
  FakeHolds holds;
  holds.address = kAddress;
  deleted().SetHolds(&holds);
  deleted().SetKeeping(false);
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "expunged")}, false));
  node_.Do(deleted().Expire(inbox_, {Append(inbox_, "expired")}));
  Append(Open("Old"), "in a folder");
  node_.Do(store().DeleteMailbox(alice_, "Old"));
  EXPECT_EQ(List().total.mails, 3u);
  EXPECT_EQ(Forget(base::WallTime::max()), Usage());
  EXPECT_EQ(node_.Do(deleted().SurveyHeld(PartitionOf(alice_))).total.mails, 3u);
  EXPECT_EQ(node_.Do(deleted().Survey(PartitionOf(alice_))).oldest, std::nullopt);
  EXPECT_EQ(node_.Do(deleted().ReadMessage(alice_, 1, 2, 100)), "punged");

  holds.address = "another@example.test";
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "not kept")}, false));
  EXPECT_EQ(Forget(base::WallTime::max()).mails, 3u);
  EXPECT_EQ(node_.Run(deleted().ReadMessage(alice_, 1, 0, 100)).error().code(), base::Errc::kNotFound);
}

TEST_F(Undelete, NothingGoesForGoodWhileTheHoldsAreUnknown) {
  FakeHolds holds;
  holds.current = base::Error(base::Errc::kBusy, "no lease");
  deleted().SetHolds(&holds);
  deleted().SetKeeping(false);
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "a")}, false));
  EXPECT_FALSE(node_.Run(deleted().Forget(PartitionOf(alice_), base::WallTime::max(), UINT64_MAX)));
  EXPECT_EQ(List().total.mails, 1u);
}

TEST_F(Undelete, WhatDoesNotFitTheQuotaStaysDeleted) {
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "a"), Append(inbox_, "b")}, false));
  node_.Do(store().SetQuota(kAddress, {.bytes = {}, .mails = 1}));
  EXPECT_EQ(node_.Run(deleted().Restore(inbox_, {1, 2})).error().code(), base::Errc::kOverQuota);
  EXPECT_EQ(List().total.mails, 2u);
}

TEST_F(Undelete, OnlyDeletedMailFarBeyondTheQuotaAndTheAllowanceIsExcessive) {
  const auto count = [this](std::uint64_t bytes_allowed) {
    return node_.Do(deleted().FindExcessive(PartitionOf(alice_), bytes_allowed)).size();
  };
  const auto churn = [this] { node_.Do(store().Expunge(inbox_, {Append(inbox_, std::string(100, 'x'))}, false)); };
  for (std::uint64_t i = 0; i < kDeletedQuotasMax; ++i) churn();
  EXPECT_EQ(count(0), 0u) << "it has no quota";
  node_.Do(store().SetQuota(kAddress, {.bytes = 100}));
  EXPECT_EQ(count(0), 0u);
  churn();
  EXPECT_EQ(count(499), 1u);
  EXPECT_EQ(count(500), 0u);

  FakeHolds holds;
  holds.address = kAddress;
  deleted().SetHolds(&holds);
  EXPECT_EQ(count(0), 0u);
  deleted().SetHolds(nullptr);
}

TEST_F(Undelete, AnAccountThatIsTreatedAsFullTakesNothingNewButGetsAcceptedMail) {
  node_.Do(store().SetQuota(kAddress, {.bytes = 10'000}));
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "deleted")}, false));
  const MailboxId of_bob = node_.Do(store().FindMailbox(node_.AddAccount("bob@example.test").id, "INBOX")).id;
  node_.Do(store().FindAccount(kAddress));
  deleted().TreatAsFull({alice_});
  EXPECT_FALSE(store().HasRoom(kAddress, 1));
  EXPECT_EQ(node_.Do(store().FindRecipient(kAddress)).usage.bytes, 10'000u);
  EXPECT_EQ(node_.Run(store().Append(inbox_, {}, {}, node_.MakeBody("a"))).error().code(), base::Errc::kOverQuota);
  EXPECT_EQ(node_.Run(store().shared()->Stage(inbox_, "", {}, node_.MakeBody("a"))).error().code(),
            base::Errc::kOverQuota);
  Append(of_bob, "a");
  node_.Deliver(kAddress, "Subject: accepted\r\n\r\n");
  node_.Do(deleted().Restore(inbox_, {1}));
  EXPECT_EQ(node_.Do(store().FindAccount(kAddress)).usage.mails, 2u);

  deleted().TreatAsFull({});
  EXPECT_TRUE(store().HasRoom(kAddress, 1));
  Append(inbox_, "a");
}

TEST_F(Undelete, ALargeMailboxIsKeptWholeAndListedInPages) {
  const MailboxId large = Open("a/large");
  Append(large, "a");
  for (int round = 0; round < 11; ++round) node_.Do(store().Copy(large, node_.Do(store().ListUids(large)), large));
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "elsewhere")}, false));
  node_.Do(store().DeleteMailbox(alice_, "a/large"));
  std::map<DeletedKind, int> kinds;
  for (DeletedQuery query{.mailbox_name = "a"}; query.below != 0;) {
    const DeletedPage page = List(query);
    for (const DeletedItem& item : page.items) kinds[item.kind] += 1;
    query.below = page.next;
  }
  EXPECT_EQ(kinds, (std::map<DeletedKind, int>{{DeletedKind::kWithMailbox, 2048}, {DeletedKind::kMailbox, 1}}));
  EXPECT_EQ(Forget(base::WallTime::max()).mails, 2049u);
  EXPECT_THAT(List().items, IsEmpty());
}

TEST_F(Undelete, TheOldestGoFirstAndGiveTheirSpaceBack) {
  const std::uint64_t empty = LiveBytes();
  const base::WallTime begin = node_.clock().WallNow();
  for (const char letter : {'a', 'b', 'c'}) {
    node_.Do(store().Expunge(inbox_, {Append(inbox_, std::string(200'000, letter))}, false));
    node_.clock().Advance(hours(1));
  }
  EXPECT_GT(LiveBytes(), empty + 600'000);
  EXPECT_EQ(node_.Do(deleted().Survey(PartitionOf(alice_))).oldest, begin);
  EXPECT_EQ(Forget(begin + hours(1)).mails, 1u);
  EXPECT_EQ(Forget(base::WallTime::max(), 1).mails, 1u);
  EXPECT_EQ(List().items.at(0).number, 3u);
  EXPECT_LT(LiveBytes(), empty + 300'000);
}

TEST_F(Undelete, AnItemThatAWrongClockHasDatedAheadHoldsNoOtherBack) {
  const base::WallTime now = node_.clock().WallNow();
  for (const hours step : {hours(10'000), hours(-10'000)}) {
    node_.clock().JumpWall(step);
    node_.Do(store().Expunge(inbox_, {Append(inbox_, "a")}, false));
  }
  EXPECT_EQ(node_.Do(deleted().Survey(PartitionOf(alice_))).oldest, now);
  EXPECT_EQ(Forget(now + hours(1)).mails, 1u);
  EXPECT_EQ(Forget(base::WallTime::max()).mails, 1u);
}

TEST_F(Undelete, NothingStaysOfARemovedAccount) {
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "a")}, false));
  Append(Open("Gone"), "b");
  node_.Do(store().DeleteMailbox(alice_, "Gone"));
  node_.Do(store().RemoveAccount(kAddress));
  while (node_.Do(deleted().Survey(PartitionOf(alice_))).oldest.has_value()) {
    node_.Run(async::Sleep(std::chrono::milliseconds(1)));
  }
  alice_ = node_.AddAccount(kAddress).id;
  EXPECT_THAT(List().items, IsEmpty());
}

TEST_F(Undelete, NothingIsKeptWhenItIsOff) {
  deleted().SetKeeping(false);
  node_.Do(store().Expunge(inbox_, {Append(inbox_, "a")}, false));
  EXPECT_THAT(List().items, IsEmpty());
}

TEST_F(Undelete, StagedMessagesAreNotListedAndOutlastAShortage) {
  const std::uint32_t number = node_.Do(store().shared()->Stage(inbox_, "", {}, node_.MakeBody("a")));
  EXPECT_THAT(List().items, IsEmpty());
  EXPECT_THAT(node_.Do(deleted().Restore(inbox_, {number})).uids, IsEmpty());
  EXPECT_EQ(Forget(base::WallTime::max()).mails, 0u);
  node_.clock().Advance(hours(1));
  const std::uint32_t later = node_.Do(store().shared()->Stage(inbox_, "", {}, node_.MakeBody("b")));
  EXPECT_EQ(Forget(base::WallTime::max()).mails, 1u);
  EXPECT_EQ(node_.Run(store().shared()->Commit(inbox_, "", {number, later})).error().code(), base::Errc::kBusy);
  EXPECT_THAT(MailsOfInbox(node_, alice_), IsEmpty());
}

// Each message is in a mailbox or among the deleted mail, and readable, whatever happens in between.
TEST_F(Undelete, RandomChangesAndCrashesLoseNoMessage) {
  base::Random random(base::SeedOfTest());
  std::multiset<std::string> expected;
  const std::vector<std::string> names{"INBOX", "A", "B"};
  for (int step = 0; step < 150; ++step) {
    const std::string& name = names[random.Below(names.size())];
    const MailboxId mailbox = Open(name);
    std::vector<std::uint32_t> some = node_.Do(store().ListUids(mailbox));
    std::erase_if(some, [&random](std::uint32_t) { return random.OneIn(2); });
    if (const std::uint64_t choice = random.Below(20); choice < 8) {
      Append(mailbox, *expected.insert(fmt::format("mail {}", step)));
    } else if (choice < 11) {
      node_.Do(store().Expunge(mailbox, some, false));
    } else if (choice < 13) {
      node_.Do(store().Move(mailbox, some, Open("B")));
    } else if (choice < 16) {
      node_.Do(deleted().Restore(mailbox, {static_cast<std::uint32_t>(1 + random.Below(30))}));
    } else if (choice < 18) {
      base::Ignore(node_.Run(store().DeleteMailbox(alice_, name)));
    } else if (choice == 18) {
      node_.Do(node_.log().SnapshotNow(PartitionOf(alice_)));
    } else {
      node_.Crash(random.Next(), random.OneIn(2) ? TestIndex::kKept : TestIndex::kDeleted);
    }
  }
  for (const DeletedItem& item : List().items) node_.Do(deleted().Restore(inbox_, {item.number}));
  EXPECT_EQ(List().total, Usage());
  std::multiset<std::string> found;
  for (const std::string& name : names) {
    Open(name);
    for (std::string& mail : MailsOf(node_, alice_, name)) found.insert(std::move(mail));
  }
  EXPECT_EQ(found, expected);
}

}  // namespace
}  // namespace store
