// What is kept for the whole site: through the store's calls, over restarts, crashes and without the index.
#include "store/index/site_values.h"

#include <algorithm>
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/log/apply_testing.h"
#include "store/testing.h"

namespace store {
namespace {

std::string Bytes(std::size_t size, char first) {
  std::string text(size, '\0');
  for (std::size_t i = 0; i < size; ++i) text[i] = static_cast<char>(first + static_cast<char>(i % 61));
  return text;
}

TEST(SiteValues, ArePutReadListedAndRemoved) {
  TestNode node;
  MailStore& store = node.store();
  node.Do(store.PutSiteValue("dkim/example.org/s1", "key"));
  node.Do(store.PutSiteValue("dkim/example.org/s2", ""));
  node.Do(store.PutSiteValue("learnt/words", Bytes(1'000, 'a')));
  EXPECT_EQ(node.Do(store.GetSiteValue("dkim/example.org/s1")), "key");
  EXPECT_EQ(node.Do(store.GetSiteValue("dkim/example.org/s2")), "");
  const std::vector<SiteValue> keys = node.Do(store.ListSiteValues("dkim/"));
  EXPECT_THAT(keys, testing::ElementsAre(testing::FieldsAre("dkim/example.org/s1", 3, testing::_),
                                         testing::FieldsAre("dkim/example.org/s2", 0, testing::_)));
  EXPECT_EQ(node.Do(store.ListSiteValues("")).size(), 3u);
  node.Do(store.PutSiteValue("dkim/example.org/s1", "another"));
  EXPECT_EQ(node.Do(store.GetSiteValue("dkim/example.org/s1")), "another");
  EXPECT_NE(node.Do(store.ListSiteValues("dkim/"))[0].stamp, keys[0].stamp);
  EXPECT_EQ(node.Do(store.ListSiteValues("dkim/"))[1].stamp, keys[1].stamp);
  node.Do(store.RemoveSiteValue("dkim/example.org/s1"));
  EXPECT_EQ(node.Run(store.GetSiteValue("dkim/example.org/s1")).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(node.Run(store.RemoveSiteValue("dkim/example.org/s1")).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(node.Run(store.PutSiteValue("two words", "x")).error().code(), base::Errc::kInvalid);
}

TEST(SiteValues, OfAnySizeComeBackAfterRestartsCrashesAndWithoutTheIndex) {
  TestNode node;
  const std::map<std::string, std::string> values = {{"small", "s"},
                                                     {"a piece", Bytes(kSitePieceBytes, 'b')},
                                                     {"a byte more", Bytes(kSitePieceBytes + 1, 'c')},
                                                     {"large", Bytes(3'000'000, 'd')}};
  const auto name_of = [](std::string name) {
    std::ranges::replace(name, ' ', '-');
    return name;
  };
  for (const auto& [name, value] : values) node.Do(node.store().PutSiteValue(name_of(name), "before"));
  for (const auto& [name, value] : values) node.Do(node.store().PutSiteValue(name_of(name), value));
  const auto expect_all = [&](const char* when) {
    for (const auto& [name, value] : values) {
      EXPECT_TRUE(node.Do(node.store().GetSiteValue(name_of(name))) == value) << name << ", " << when;
    }
  };
  expect_all("at once");
  node.Restart();
  expect_all("after a restart");
  node.Restart(TestIndex::kDeleted);
  expect_all("without the index");
  node.Crash(7, TestIndex::kDeleted);
  expect_all("after a power cut");
}

TEST(SiteValues, ComeBackFromASnapshot) {
  TestNodeOptions options;
  options.mailbox_partitions = 1;
  TestNode node(std::move(options));
  const std::string value = Bytes(500'000, 'a');
  node.Do(node.store().PutSiteValue("value", value));
  const Account account = node.AddAccount("alice@example.test");
  // So much that the log writes its state down and gives the entries up.
  for (int i = 0; i < 60; ++i) {
    node.Deliver("alice@example.test", Bytes(200'000, 'm'));
    node.Do(node.store().Expunge(MailboxId(account.id.value()), {static_cast<std::uint32_t>(i + 1)}, false));
  }
  ASSERT_GT(node.log().Status().snapshots_written, 0u);
  node.Restart(TestIndex::kDeleted);
  EXPECT_TRUE(node.Do(node.store().GetSiteValue("value")) == value);
}

TEST(SiteValues, HaveALimitTogether) {
  TestNode node;
  EXPECT_EQ(node.Run(node.store().PutSiteValue("huge", std::string(kSiteValueBytesMax + 1, 'x'))).error().code(),
            base::Errc::kLimit);
  IndexRig rig;
  const std::string piece(kSiteValueCharge, 'x');
  const auto put = [&](std::string_view name, std::string_view bytes) {
    return rig.Propose(
        EntryType::kSiteValue,
        SiteValueEntry{.name = name, .put = rig.last_index(), .bytes_max = 3 * kSiteValueCharge, .bytes = bytes});
  };
  EXPECT_TRUE(put("a", piece));
  EXPECT_TRUE(put("b", "small ones count as much"));
  EXPECT_TRUE(put("c", piece));
  const auto refused = put("d", "x");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code(), base::Errc::kLimit);
  EXPECT_TRUE(put("a", piece)) << "what takes the place of another needs no room of its own";
  EXPECT_TRUE(rig.Propose(EntryType::kSiteValue, SiteValueEntry{.change = SiteValueChange::kRemove, .name = "b"}));
  EXPECT_TRUE(put("d", "x"));
}

TEST(SiteValues, AreWholeWhoeverElsePutsTheSameOne) {
  IndexRig rig;
  SiteValueEntry mine{
      .change = SiteValueChange::kPiece, .name = "v", .put = 1, .bytes_max = kSiteBytesMax, .bytes = "my "};
  SiteValueEntry other = mine;
  other.put = 2;
  other.bytes = "others' ";
  ASSERT_TRUE(rig.Propose(EntryType::kSiteValue, mine));
  ASSERT_TRUE(rig.Propose(EntryType::kSiteValue, other));
  const auto read = [&rig] {
    return rig.Ask([](const ReadView& view) { return QuerySiteValue(view, IndexRig::kPartition, "v"); });
  };
  EXPECT_EQ(read().error().code(), base::Errc::kNotFound) << "half a value is none";
  mine = {.name = "v", .put = 1, .piece = 1, .bytes_max = kSiteBytesMax, .bytes = "end"};
  EXPECT_EQ(rig.Propose(EntryType::kSiteValue, mine).error().code(), base::Errc::kBusy);
  other = mine;
  other.put = 2;
  ASSERT_TRUE(rig.Propose(EntryType::kSiteValue, other));
  EXPECT_EQ(*read(), "others' end");
  // Nothing of the first one is left.
  std::size_t pieces = 0;
  const std::unique_ptr<rocksdb::Iterator> rows(rig.index().db().NewIterator(rocksdb::ReadOptions()));
  const RowKey prefix(IndexRig::kPartition, RowKind::kSitePiece);
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) ++pieces;
  EXPECT_EQ(pieces, 2u);
}

}  // namespace
}  // namespace store
