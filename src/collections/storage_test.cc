// What the store does for collections: hiding, quota, undelete, holds, retries and restarts.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collections/collections_testing.h"
#include "gateway/account_records.h"
#include "gateway/router.h"
#include "store/collections/collection_entry.h"
#include "store/deleted/deleted_mail.h"
#include "store/emails/emails_testing.h"
#include "store/log/apply_testing.h"
#include "store/log/gap_replay.h"
#include "store/sharing/shared_mail.h"

namespace collections {
namespace {

using store::DeletedKind;

class HoldsAll final : public store::Holds {
 public:
  async::Task<base::Result<>> AwaitCurrent() const override { co_return base::Result<>(); }
  bool MayHoldAny() const override { return true; }
  bool IsHeld(const store::Account& /*account*/) const override { return true; }
};

class StorageTest : public CollectionsFixture {
 protected:
  StorageTest() : CollectionsFixture({.device_bytes = 18u << 20, .mailbox_partitions = 1}) {}

  base::Result<> TryPut(std::string name, std::string bytes) {
    return node_.Run(
        collections_.Commit({.edits = {{Open(calendar_), {TestObject(std::move(name), std::move(bytes))}}}}));
  }
  // The newest first.
  std::vector<store::DeletedItem> Deleted() {
    store::DeletedPage page;
    do {
      page = node_.Do(client_.ListDeleted(ann_, {}));
    } while (page.is_incomplete);
    return page.items;
  }
  std::string ReadDeleted(const store::DeletedItem& item) {
    return node_.Do(node_.store().deleted()->ReadMessage(ann_, item.number, 0, item.size_bytes));
  }
  store::Usage Usage() { return node_.Do(client_.FindAccount(ann_)).usage; }

  Collection calendar_ = DefaultOf(ann_);
};

TEST_F(StorageTest, NoCallForMailListsOrNamesACollection) {
  Put(calendar_, "a", TestEvent("a"));
  store::MailStore& store = node_.store();
  const std::string name = calendar_.mailbox.name;
  EXPECT_EQ(node_.Do(store.ListMailboxes(ann_)).size(), 1u);
  EXPECT_FALSE(node_.Run(client_.FindMailbox(ann_, name)));
  EXPECT_FALSE(node_.Run(client_.FindMailboxWithUids(ann_, name)));
  EXPECT_FALSE(node_.Run(store.CreateMailbox(ann_, name + "2")));
  EXPECT_FALSE(node_.Run(store.RenameMailbox(ann_, name, "Stolen")));
  EXPECT_FALSE(node_.Run(store.Subscribe(ann_, name, true)));
  EXPECT_FALSE(node_.Run(store.DeleteMailbox(ann_, name)));
  EXPECT_EQ(store::LogReader().Refresh(node_, ann_), 0u) << "JMAP has no Email";
  Put(calendar_, "a", TestEvent("a", "Changed"));
  EXPECT_EQ(store::LogReader().Refresh(node_, ann_), 0u);
}

TEST_F(StorageTest, ARightOnAllMailboxesDoesNotReachACollectionByItsId) {
  Put(calendar_, "a", TestEvent("a"));
  const std::string bob = "bob@example.test";
  const store::AccessList list{.grants = {{bob, store::kAllMailboxes, store::right::kAll}}};
  node_.Do(client_.ChangeValues(ann_, {{.name = "acl", .bytes = base::EncodeRecord(list)}}));
  store::SharedMail* const shared = node_.store().shared();
  EXPECT_EQ(node_.Do(shared->List(ann_, bob)).mailboxes.size(), 1u);
  EXPECT_FALSE(node_.Run(shared->ReadMessage(calendar_.mailbox.id, bob, 1, 0, 1000)));
  EXPECT_FALSE(node_.Run(shared->Expunge(calendar_.mailbox.id, bob, {1}, false)));
}

TEST_F(StorageTest, TheEntryChangesOnlyTheCollectionsOfItsAccount) {
  const store::Mailbox inbox = node_.Do(client_.FindMailbox(ann_, "INBOX"));
  const store::Mailbox foreign = DefaultOf(node_.AddAccount("bob@example.test").id).mailbox;
  for (const store::Mailbox& mailbox : {inbox, foreign}) {
    const store::CollectionChange change{.mailbox = mailbox.id, .modseq = mailbox.highest_modseq, .added = {{"x"}}};
    EXPECT_EQ(node_.Run(client_.ChangeCollections(ann_, {change}, {}, {})).error().code(), base::Errc::kNotFound);
  }
}

TEST_F(StorageTest, AnImportOfMailCannotTakeTheUidValidityOfAnEmptyCollection) {
  node_.Do(client_.CreateMailbox(ann_, "Imported"));
  const store::MailboxId folder = node_.Do(client_.FindMailbox(ann_, "Imported")).id;
  EXPECT_FALSE(node_.Run(client_.SetUids(folder, calendar_.mailbox.uid_validity, 0)));
}

TEST(CollectionEntry, IsNotReadIfItBreaksItsRules) {
  using Change = store::CollectionChange;
  using enum Change::Action;
  const store::MailboxId one(1);
  const auto is_read = [](std::vector<Change> changes) {
    store::ChangeCollectionsEntry entry{.values = {.account = 1, .changes = {}}, .changes = std::move(changes)};
    return store::DecodeEntry(store::EncodeEntry(entry), entry);
  };
  EXPECT_TRUE(is_read({{.mailbox = one, .added = {{"a", true}, {"b", false, 7}}, .deleted = {1}, .replaced = {2}}}));
  EXPECT_FALSE(is_read({}));
  EXPECT_FALSE(is_read({{.mailbox = one}, {.mailbox = one}}));
  EXPECT_FALSE(is_read({{.mailbox = one, .deleted = {1}, .replaced = {1}}}));
  EXPECT_FALSE(is_read({{.mailbox = one, .added = {{"a", true}, {"b", true}}}}));
  EXPECT_FALSE(is_read({{.mailbox = one, .added = {{"a", false, 7}, {"b", false, 7}}}}));
  EXPECT_FALSE(is_read({{.action = kCreate, .name = "Visible"}}));
  EXPECT_FALSE(is_read({{.action = kDelete, .mailbox = one}, {.mailbox = store::MailboxId(2)}}));
}

TEST(CollectionEntry, BehindAGapInTheLogHasItsEffectUnlessItWasRefused) {
  store::IndexRig rig;
  const store::AccountId ann = rig.AddAccount("ann@example.test");
  std::uint64_t batches = 0;
  const auto entry_of = [&](store::CollectionChange change) {
    return store::ChangeCollectionsEntry{.values = {.account = NumberOf(ann), .id = ++batches, .changes = {}},
                                         .changes = {std::move(change)}};
  };
  const auto calendar = [&] {
    return rig.Ask([ann](const store::ReadView& view) { return QueryCollectionFolders(view, ann); }).value().at(0);
  };
  constexpr store::EntryType kType = store::EntryType::kChangeCollections;
  ASSERT_TRUE(rig.Propose(kType, entry_of({.action = store::CollectionChange::Action::kCreate, .name = "\001a"})));
  ASSERT_TRUE(rig.Propose(kType, entry_of({.mailbox = calendar().id, .modseq = 1, .added = {{"first"}}})));
  store::GapReplay gap;
  const auto messages_after = [&](std::uint64_t modseq) {
    const std::string meta = EncodeEntry(entry_of({.mailbox = calendar().id, .modseq = modseq, .added = {{"more"}}}));
    const std::uint64_t applied = rig.changes().Partition(store::IndexRig::kPartition).index;
    gap.Apply(rig.changes(), {.partition = store::IndexRig::kPartition,
                              .epoch = replog::Epoch(1),
                              .index = replog::Index(applied + 2),
                              .type = std::to_underlying(kType),
                              .cls = mail::Class::kNormal,
                              .meta = meta,
                              .body = {}});
    return calendar().messages;
  };
  EXPECT_EQ(messages_after(1), 1u) << "its writer had not seen the first message";
  EXPECT_EQ(messages_after(9), 2u) << "its writer had seen the lost entries";
}

TEST_F(StorageTest, ARetryAfterAFailoverTakesEffectOnce) {
  store::MailStore& store = node_.store();
  const store::ValueBatch batch = store.NewValueBatch({{.name = "note", .bytes = "x", .expected_revision = 0}});
  const std::vector<store::CollectionChange> changes{
      {.mailbox = calendar_.mailbox.id, .modseq = calendar_.mailbox.highest_modseq, .added = {{"header", true}}}};
  // The first attempt was lost before the log had it, and the second one's answer was lost.
  for (int attempt = 0; attempt < 2; ++attempt)
    node_.Do(store.RetryChangeCollections(ann_, changes, batch, node_.MakeBody("body")));
  EXPECT_EQ(node_.Do(store.ListUids(calendar_.mailbox.id)).size(), 1u);
  const auto other = node_.Run(store.ChangeCollections(ann_, changes, store.NewValueBatch({}), node_.MakeBody("body")));
  EXPECT_EQ(other.error().code(), base::Errc::kExists);
}

TEST_F(StorageTest, AnOldVersionThatARepairHasLeftStaysHidden) {
  Put(calendar_, "a", TestEvent("a", "Old"));
  const NewObject newer = TestObject("a", TestEvent("a", "New"));
  const std::string header = HeaderOfObject({.name = "a", .etag = "new", .summary = newer.summary}, newer.bytes);
  const store::CollectionChange change{
      .mailbox = calendar_.mailbox.id, .modseq = Open(calendar_)->mailbox().highest_modseq, .added = {{header, true}}};
  node_.Do(client_.ChangeCollections(ann_, {change}, {}, node_.MakeBody(newer.bytes)));
  EXPECT_EQ(Open(calendar_)->size(), 1u);
  EXPECT_EQ(Get(calendar_, "a"), newer.bytes);
  Delete(calendar_, "a");
  collections_.Forget(ann_);
  EXPECT_EQ(Open(calendar_)->size(), 0u);
}

TEST_F(StorageTest, OverQuotaObjectsCanShrinkAndGoButNotGrow) {
  Put(calendar_, "a", TestEvent("a", "A long subject of a meeting"));
  Put(calendar_, "b", TestEvent("b"));
  node_.Do(client_.SetQuota("ann@example.test", {.bytes = 1}));
  EXPECT_EQ(TryPut("c", TestEvent("c")).error().code(), base::Errc::kOverQuota);
  EXPECT_EQ(TryPut("b", TestEvent("b", "A longer subject")).error().code(), base::Errc::kOverQuota);
  EXPECT_TRUE(TryPut("a", TestEvent("a", "Short")));
  const std::uint64_t before = Usage().bytes;
  Delete(calendar_, "b");
  EXPECT_LT(Usage().bytes, before);
}

TEST_F(StorageTest, ObjectsAndTombstonesAreNoMessagesInTheQuota) {
  node_.Do(client_.SetQuota("ann@example.test", {.mails = 1}));
  const Collection work = node_.Do(collections_.Create(ann_, {.name = "work"}, {}));
  Put(work, "a", TestEvent("a"));
  const store::MailboxId inbox = node_.Do(client_.FindMailbox(ann_, "INBOX")).id;
  node_.Do(node_.store().Append(inbox, {}, {}, node_.MakeBody("mail")));
  node_.Do(collections_.Commit(
      {.edits = {{Open(calendar_), {TestObject("b", TestEvent("b")), TestObject("c", TestEvent("c"))}}}}));
  Delete(calendar_, "b");
  EXPECT_EQ(Usage().mails, 1u);
  node_.Do(collections_.Remove(work));
  EXPECT_EQ(Usage().mails, 1u);
}

TEST_F(StorageTest, AFullVolumeTakesOnlyDeletions) {
  Put(calendar_, "a", TestEvent("a"));
  const Collection work = node_.Do(collections_.Create(ann_, {.name = "work"}, {}));
  const std::string filler(200'000, 'x');
  while (node_.Run(
      node_.volume().AppendCopy(mffs::Stream::kMeta, {.type = 2, .index = 1}, "", filler, mffs::Need::kState))) {
  }
  EXPECT_EQ(TryPut("b", TestEvent("b")).error().code(), base::Errc::kNoSpace);
  EXPECT_FALSE(node_.Run(collections_.Create(ann_, {.name = "more"}, {})));
  Delete(calendar_, "a");
  EXPECT_TRUE(Open(calendar_)->WasDeleted("a"));
  EXPECT_TRUE(node_.Run(collections_.Remove(work)));
}

TEST_F(StorageTest, AReplacedVersionIsKeptUnlessTheNextIsTheSameOrOnlyAddsAnAnswer) {
  Put(calendar_, "a", TestEvent("a", "Undelete is off"));
  Put(calendar_, "a", TestEvent("a", "First"));
  node_.store().deleted()->SetKeeping(true);
  Put(calendar_, "a", TestEvent("a", "First"));
  for (const char* const subject : {"Invited", "Answered"}) {
    NewObject meeting = TestObject("a", TestEvent("a", subject));
    meeting.schedule_tag = "same";
    node_.Do(collections_.Commit({.edits = {{Open(calendar_), {meeting}}}}));
  }
  const std::vector<store::DeletedItem> items = Deleted();
  ASSERT_EQ(items.size(), 1u);
  EXPECT_THAT(ReadDeleted(items[0]), testing::EndsWith(TestEvent("a", "First")));
}

TEST_F(StorageTest, ADeletedObjectCanBeUndeleted) {
  node_.store().deleted()->SetKeeping(true);
  Put(calendar_, "a", TestEvent("a", "Second"));
  Delete(calendar_, "a");
  const std::vector<store::DeletedItem> items = Deleted();
  ASSERT_EQ(items.size(), 1u);
  EXPECT_EQ(items[0].kind, DeletedKind::kExpunged);
  const std::string message = ReadDeleted(items[0]);
  const StoredMessage decoded = DecodeMessage(message).value();
  NewObject object = TestObject(decoded.name, std::string(decoded.bytes));
  object.deleted_number = items[0].number;
  node_.Do(collections_.Commit({.edits = {{Open(calendar_), {object}}}}));
  EXPECT_EQ(Get(calendar_, "a"), TestEvent("a", "Second"));
  EXPECT_THAT(Deleted(), testing::IsEmpty());
}

TEST_F(StorageTest, AHoldKeepsEveryVersionAlthoughUndeleteIsOff) {
  static const HoldsAll kHolds;
  node_.store().deleted()->SetHolds(&kHolds);
  Put(calendar_, "a", TestEvent("a", "First"));
  Put(calendar_, "a", TestEvent("a", "Second"));
  Put(calendar_, "a", TestEvent("a", "Second"));
  Delete(calendar_, "a");
  const std::vector<store::DeletedItem> items = Deleted();
  ASSERT_EQ(items.size(), 3u);
  EXPECT_EQ(std::pair(items[0].kind, items[1].kind), std::pair(DeletedKind::kExpunged, DeletedKind::kExpired));
  EXPECT_THAT(ReadDeleted(items[2]), testing::EndsWith(TestEvent("a", "First")));
}

TEST_F(StorageTest, ADeletedCollectionIsKeptWithItsProperties) {
  node_.store().deleted()->SetKeeping(true);
  const Collection work = node_.Do(collections_.Create(ann_, {.name = "work"}, {.display_name = "Work"}));
  Put(work, "a", TestEvent("a"));
  node_.Do(collections_.Remove(work));
  const std::vector<store::DeletedItem> items = Deleted();
  ASSERT_EQ(items.size(), 3u);
  EXPECT_EQ(DecodeMessage(ReadDeleted(items[0])).value().properties, work.properties);
  EXPECT_THAT(ReadDeleted(items[1]), testing::EndsWith(TestEvent("a")));
  EXPECT_EQ(std::pair(items[2].kind, KeyOfMailbox(items[2].mailbox_name)),
            std::pair(DeletedKind::kMailbox, std::optional(work.key)));
  EXPECT_EQ(Usage().bytes, 0u);
}

class PieceVersions final : public replog::SnapshotWriter {
 public:
  void Keep(std::size_t /*piece*/) override {}
  async::Task<base::Result<>> Write(std::string piece) override {
    newest = std::max(newest, static_cast<std::uint8_t>(piece.front()));
    co_return base::Result<>();
  }
  std::uint8_t newest = 0;
};

TEST(CollectionSnapshots, AreRefusedByOlderProgramsOnlyIfTheyHaveACollection) {
  store::TestNode node({.mailbox_partitions = 1});
  const store::AccountId ann = node.AddAccount("ann@example.test").id;
  const auto version = [&] {
    PieceVersions pieces;
    node.Do(node.store().WriteSnapshot(store::PartitionOf(ann), &pieces));
    return pieces.newest;
  };
  EXPECT_LT(version(), store::kSnapshotVersionWithCollections);
  gateway::Client client({.executor = node.executor(), .log = &node.log(), .store = &node.store()});
  node.Do(Collections(&client, &node.clock()).ListWithDefaults(ann));
  EXPECT_EQ(version(), store::kSnapshotVersionWithCollections);
}

TEST_F(StorageTest, TheLogAloneBringsEverythingBackAfterAPowerCut) {
  node_.store().deleted()->SetKeeping(true);
  node_.Do(collections_.Commit(
      {.edits = {{Open(calendar_), {TestObject("a", TestEvent("a")), TestObject("b", TestEvent("b"))}}}}));
  const std::string token = SyncTokenOf(Open(calendar_)->mailbox());
  Put(calendar_, "a", TestEvent("a", "Changed"));
  Delete(calendar_, "b");
  node_.Crash(1, store::TestIndex::kDeleted);
  gateway::Client client({.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()});
  Collections restarted(&client, &node_.clock());
  const IndexPtr index = node_.Do(restarted.Open(calendar_));
  const SyncChanges changes = index->ChangesSince(token).value();
  EXPECT_THAT(changes.deleted, testing::ElementsAre("b"));
  EXPECT_EQ(node_.Do(restarted.Read(index, changes.changed)).at(0).bytes, TestEvent("a", "Changed"));
}

}  // namespace
}  // namespace collections
