// Account values: the entry's apply and the replay behind a gap on a bare index, and the store's calls on a node.
#include "store/index/account_values.h"

#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/emails/email_entries.h"
#include "store/index/quota_rows.h"
#include "store/log/apply_testing.h"
#include "store/log/gap_replay.h"
#include "store/snapshot/snapshot_bodies.h"
#include "store/testing.h"

namespace store {
namespace {

using ValuesByName = std::map<std::string, std::string>;

ValuesByName ByName(const ValueListing& listing) {
  ValuesByName values;
  for (const AccountValue& value : listing.values) values[value.name] = value.bytes;
  return values;
}

class ValueEntries : public testing::Test {
 protected:
  using Changes = std::vector<ChangeValuesEntry::Change>;

  // Each has a new id, and is created 1,000 microseconds after the one before.
  ChangeValuesEntry Batch(Changes changes) {
    batches_ += 1;
    return {.account = NumberOf(alice_),
            .id = batches_,
            .created_us = 1000 * batches_,
            .count_max = 3,
            .bytes_max = 30,
            .changes = std::move(changes)};
  }
  base::Result<std::uint64_t> Propose(const ChangeValuesEntry& entry) { return rig_.ChangeValues(entry); }
  base::Result<std::uint64_t> Change(Changes changes) { return Propose(Batch(std::move(changes))); }
  base::Result<std::uint64_t> Retry(ChangeValuesEntry entry) {
    entry.is_retry = true;
    return Propose(entry);
  }
  void ApplyBehindGap(const ChangeValuesEntry& entry) {
    const std::string meta = EncodeEntry(entry);
    gap_.Apply(rig_.changes(), {.partition = IndexRig::kPartition,
                                .epoch = replog::Epoch(1),
                                .index = replog::Index(rig_.changes().Partition(IndexRig::kPartition).index + 2),
                                .type = static_cast<std::uint8_t>(EntryType::kChangeValues),
                                .cls = mail::Class::kNormal,
                                .meta = meta,
                                .body = {}});
  }
  ValuesByName Values() {
    return ByName(rig_.Ask([this](const ReadView& view) { return QueryValues(view, alice_, ""); }).value());
  }

  IndexRig rig_;
  AccountId alice_ = rig_.AddAccount("alice@x");
  GapReplay gap_;
  std::uint64_t batches_ = 0;
};

TEST_F(ValueEntries, OneWrongRevisionRefusesTheWholeBatch) {
  const std::uint64_t first = Change({{"a", "1", kNoRevision}, {"b", "1"}}).value();
  const std::uint64_t second = Change({{"b", "2", first}}).value();
  EXPECT_GT(second, first);
  for (const std::uint64_t stale : {kNoRevision, first, second + 1}) {
    EXPECT_EQ(Change({{"a", std::nullopt, first}, {"b", "3", stale}, {"c", "3"}}).error().code(), base::Errc::kExists);
  }
  EXPECT_EQ(Values(), (ValuesByName{{"a", "1"}, {"b", "2"}}));
  EXPECT_TRUE(Change({{"a", std::nullopt, first}, {"b", "3", second}, {"c", "3"}}));
  EXPECT_EQ(Values(), (ValuesByName{{"b", "3"}, {"c", "3"}}));
}

TEST_F(ValueEntries, RevisionsGrowThoughTheClockFallsAndAValueIsCreatedAgain) {
  const std::uint64_t first = Change({{"a", "1"}}).value();
  for (const Changes& changes : {Changes{{"a"}}, Changes{{"a", "1"}}}) {
    ChangeValuesEntry early = Batch(changes);
    early.created_us = 0;
    EXPECT_GT(Propose(early).value(), first);
  }
  EXPECT_EQ(Change({{"a", "2", first}}).error().code(), base::Errc::kExists);
}

TEST_F(ValueEntries, ARetryReturnsTheFirstRevisionAndUndoesNoLaterChange) {
  const ChangeValuesEntry create = Batch({{"secret/key", "k", kNoRevision}});
  const std::uint64_t revision = Propose(create).value();
  EXPECT_EQ(Retry(create), revision);
  ASSERT_TRUE(Change({{"secret/key"}}));
  EXPECT_EQ(Retry(create), revision);
  EXPECT_THAT(Values(), testing::IsEmpty());
}

TEST_F(ValueEntries, AnEqualBatchOfAnotherWriterIsNotTakenForTheFirstAttempt) {
  const std::uint64_t read = Change({{"count", "1"}}).value();
  const ChangeValuesEntry never_arrived = Batch({{"count", "2", read}});
  ASSERT_TRUE(Change({{"count", "2", read}}));
  EXPECT_EQ(Retry(never_arrived).error().code(), base::Errc::kExists);
}

TEST_F(ValueEntries, ARetryThatMayBeForgottenIsInDoubtAndChangesNothing) {
  const ChangeValuesEntry first = Batch({{"a", "first"}});
  const std::uint64_t revision = Propose(first).value();
  for (std::size_t i = 1; i < ValueSummaryRow::kBatchesRemembered; ++i) ASSERT_TRUE(Change({{"a", "later"}}));
  EXPECT_EQ(Retry(first), revision);
  ASSERT_TRUE(Change({{"a", "later"}}));
  EXPECT_EQ(Retry(first).error().code(), base::Errc::kTimeout);
  EXPECT_EQ(Values().at("a"), "later");
  EXPECT_TRUE(Retry(Batch({{"b", "new"}}))) << "it was created after all that are forgotten";
  ChangeValuesEntry of_slow_clock = Batch({{"c", "new"}});
  of_slow_clock.created_us = 0;
  EXPECT_TRUE(Propose(of_slow_clock)) << "a first attempt is never in doubt";
}

TEST_F(ValueEntries, LimitsCountNamesAndBytesAndLetAnAccountShrink) {
  ASSERT_TRUE(Change({{"a", ""}, {"b", ""}, {"c", "27 bytes, and three names. "}}));
  EXPECT_THAT(Change({{"c", ""}, {"d", ""}}).error().message(), testing::HasSubstr("at most 3 values"));
  EXPECT_THAT(Change({{"a", "x"}}).error().message(), testing::HasSubstr("at most 30 bytes"));
  EXPECT_TRUE(Change({{"b"}, {"d", ""}}));
  ChangeValuesEntry lowered = Batch({{"d"}});
  lowered.count_max = lowered.bytes_max = 1;
  EXPECT_TRUE(Propose(lowered));
}

TEST_F(ValueEntries, GoWithTheirAccountAndNoOther) {
  const AccountId bob = rig_.AddAccount("bob@x");
  ChangeValuesEntry of_bob = Batch({{"a", "bob's"}});
  of_bob.account = NumberOf(bob);
  ASSERT_TRUE(Propose(of_bob) && Change({{"secret/a", "hers"}}));
  ASSERT_TRUE(rig_.Propose(EntryType::kRemoveAccount, RemoveAccountEntry{.address = "alice@x"}));
  EXPECT_EQ(Change({{"a", "late"}}).error().code(), base::Errc::kNotFound);
  EXPECT_THAT(rig_.Ask(QueryAccountsWithValues).value(), testing::ElementsAre(bob));
  alice_ = rig_.AddAccount("alice@x");
  EXPECT_THAT(Values(), testing::IsEmpty());
}

// A new kind of row stops this from compiling. If it belongs to an account, then the account's removal, `mffs rescue`
// and the restore of one account must handle it, and the test below must create one. An account value needs none of
// this.
bool GoesWithItsAccount(RowKind kind) {
  switch (kind) {
    case RowKind::kAccount:
    case RowKind::kAddress:
    case RowKind::kName:
    case RowKind::kMailbox:
    case RowKind::kWarning:
    case RowKind::kAccountValue:
    case RowKind::kBlob:
    case RowKind::kEmails:
      return true;
    case RowKind::kUidValidity:  // It keeps a later account of this address from reusing one.
    case RowKind::kGarbage:
    case RowKind::kDeleted:  // These go when the INBOX is purged.
    case RowKind::kBody:
    case RowKind::kRelease:
    case RowKind::kOpenAnswer:
    case RowKind::kQueuedId:
    case RowKind::kWatermark:
    case RowKind::kPartition:
    case RowKind::kSiteValue:
    case RowKind::kSiteValueComing:
    case RowKind::kSitePiece:
      break;
  }
  return false;
}

TEST_F(ValueEntries, NoRowOfARemovedAccountStays) {
  ASSERT_TRUE(Change({{"a", "1"}}));
  rig_.changes().Put(WarningKey(IndexRig::kPartition, NumberOf(alice_)), "P");
  ASSERT_TRUE(rig_.Propose(EntryType::kIndexEmails, IndexEmailsEntry{.account = NumberOf(alice_), .era = 1}));
  ASSERT_TRUE(rig_.Propose(EntryType::kRemoveAccount, RemoveAccountEntry{.address = "alice@x"}));
  rig_.Flush();
  const ReadView view(&rig_.index().db());
  const auto rows = view.Iterate();
  for (rows->SeekToFirst(); rows->Valid(); rows->Next()) {
    EXPECT_FALSE(GoesWithItsAccount(static_cast<RowKind>(rows->key()[kKindOffset]))) << rows->key()[kKindOffset];
  }
}

TEST_F(ValueEntries, OnlyASnapshotThatHasThemIsRefusedByOlderPrograms) {
  EXPECT_EQ(rig_.Pieces().at(0).front(), kSnapshotVersion);
  ASSERT_TRUE(Change({{"a", "1"}}));
  const std::string piece = rig_.Pieces().at(0);
  EXPECT_EQ(piece.front(), kSnapshotVersionWithValues);
  EXPECT_EQ(ChangeBodies(piece, [](replog::BodyRef&) {}), piece) << "as it is sent to another replica";
}

TEST_F(ValueEntries, BehindAGapAChangeThatFollowsALostOneTakesEffect) {
  ASSERT_TRUE(Change({{"a", "known"}, {"b", "known"}}));
  const std::uint64_t lost = Batch({{"a", "lost"}, {"b", "lost"}}).created_us;
  ApplyBehindGap(Batch({{"a", "newest", lost}, {"b", std::nullopt, lost}}));
  EXPECT_EQ(Values(), (ValuesByName{{"a", "newest"}}));
}

TEST_F(ValueEntries, BehindAGapNeitherARefusedChangeNorARetryBringsAValueBack) {
  const ChangeValuesEntry create = Batch({{"a", "known"}});
  const std::uint64_t revision = Propose(create).value();
  ApplyBehindGap(Batch({{"a"}}));
  ApplyBehindGap(Batch({{"a", "refused", revision}}));
  ApplyBehindGap(create);
  EXPECT_THAT(Values(), testing::IsEmpty());
}

TEST_F(ValueEntries, BehindAGapAnAccountThatALostEntryCreatedGetsNone) {
  ChangeValuesEntry of_unknown = Batch({{"a", "1"}});
  of_unknown.account += 1;
  ApplyBehindGap(of_unknown);
  EXPECT_EQ(gap_.entries_left_out(), 1U);
  EXPECT_THAT(rig_.Ask(QueryAccountsWithValues).value(), testing::IsEmpty());
}

class AccountValues : public testing::Test {
 protected:
  static constexpr const char* kAlice = "alice@example.test";

  base::Result<std::uint64_t> Change(std::vector<ValueChange> changes) {
    return node_.Run(node_.store().ChangeValues(alice_, node_.store().NewValueBatch(std::move(changes))));
  }
  ValueListing List(std::string prefix) { return node_.Do(node_.store().ListValues(alice_, std::move(prefix))); }
  std::uint64_t RevisionOfRecipient() { return node_.Do(node_.store().FindRecipient(kAlice)).values_revision; }

  TestNode node_;
  AccountId alice_ = node_.AddAccount(kAlice).id;
};

TEST_F(AccountValues, AreSetReadListedAndRemoved) {
  EXPECT_EQ(List("").revision, kNoRevision);
  const std::string binary("\0\xff", 2);
  const std::uint64_t revision = Change({{"sieve/Grüße 2", ""}, {"sieve/a", binary}, {"sieves", "x"}}).value();
  EXPECT_THAT(node_.Do(node_.store().GetValue(alice_, "sieve/a")).value(),
              testing::FieldsAre("sieve/a", revision, binary));
  EXPECT_EQ(ByName(List("sieve/")), (ValuesByName{{"sieve/Grüße 2", ""}, {"sieve/a", binary}}));
  const std::uint64_t next = Change({{"sieve/a"}, {"never there"}}).value();
  EXPECT_FALSE(node_.Do(node_.store().GetValue(alice_, "sieve/a")).has_value());
  EXPECT_THAT(List("none"), testing::FieldsAre(next, testing::IsEmpty()));

  node_.Do(node_.store().RemoveAccount(kAlice));
  EXPECT_EQ(node_.Run(node_.store().GetValue(alice_, "sieves")).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(node_.Run(node_.store().ListValues(alice_, "")).error().code(), base::Errc::kNotFound);
}

TEST_F(AccountValues, ABatchThatIsNotAllowedSaysWhy) {
  const std::string largest(kValueBytesMax, 'x');
  const std::pair<std::vector<ValueChange>, const char*> rows[] = {
      {{}, "no change"},
      {{{""}}, "printable UTF-8"},
      {{{"a\nb"}}, "printable UTF-8"},
      {{{"\xff"}}, "printable UTF-8"},
      {{{std::string(kValueNameBytesMax + 1, 'n')}}, "1 to 512 bytes"},
      {{{"a", "1"}, {"b"}, {"a", "2"}}, "a is changed twice"},
      {{{"a", largest + "x"}}, "at most 128 KiB"},
      {{{"a", largest}, {"b", largest}}, "192 KiB in all"},
      {std::vector<ValueChange>(kBatchChangesMax + 1, {"a"}), "at most 1000 values"},
  };
  for (const auto& [changes, sentence] : rows) {
    const auto changed = Change(changes);
    ASSERT_FALSE(changed) << sentence;
    EXPECT_THAT(changed.error().message(), testing::HasSubstr(sentence));
  }
  EXPECT_EQ(List("").revision, kNoRevision);
}

TEST_F(AccountValues, TheLargestBatchFitsIntoAnEntry) {
  std::vector<ValueChange> changes;
  for (std::size_t i = 0; i < kBatchChangesMax; ++i) {
    changes.push_back({std::to_string(1000 + i), std::string(kBatchBytesMax / kBatchChangesMax - 4, 'x'), UINT64_MAX});
  }
  EXPECT_EQ(Change(changes).error().code(), base::Errc::kExists) << "it has reached its apply";
}

// So that many of them bring the next snapshot nearer, and a restart does not replay them for long.
TEST_F(AccountValues, ABatchCountsItsFurtherRows) {
  const std::string meta = EncodeEntry(ChangeValuesEntry{.changes = {{"a"}, {"b"}, {"c"}}});
  EXPECT_EQ(node_.store().RowsOf(static_cast<std::uint8_t>(EntryType::kChangeValues), meta), 2U);
}

TEST_F(AccountValues, ARecipientHasTheRevisionFromMemoryAndFromTheIndex) {
  EXPECT_EQ(RevisionOfRecipient(), kNoRevision);
  const std::uint64_t revision = Change({{"a", "1"}}).value();
  EXPECT_EQ(RevisionOfRecipient(), revision);
  node_.Deliver(kAlice, "Subject: changes the same row\r\n\r\n");
  EXPECT_EQ(node_.Do(node_.store().FindAccount(alice_)).values_revision, revision);
  node_.Restart();
  EXPECT_EQ(RevisionOfRecipient(), revision);
}

TEST_F(AccountValues, SurviveAPowerCutAndASnapshotAndSoDoesTheMemoryOfBatches) {
  const ValuesByName values{{"large", std::string(kValueBytesMax, 'x')}, {"small", "s"}};
  const ValueBatch batch = node_.store().NewValueBatch({{"large", values.at("large"), kNoRevision}, {"small", "s"}});
  const std::uint64_t revision = node_.Do(node_.store().ChangeValues(alice_, batch));
  for (const bool has_snapshot : {false, true}) {
    if (has_snapshot) node_.Do(node_.log().SnapshotNow(PartitionOf(alice_)));
    node_.Crash(7, TestIndex::kDeleted);
    EXPECT_TRUE(ByName(List("")) == values) << has_snapshot;
    EXPECT_EQ(RevisionOfRecipient(), revision);
    EXPECT_EQ(node_.Do(node_.store().RetryChangeValues(alice_, batch)), revision);
  }
}

}  // namespace
}  // namespace store
