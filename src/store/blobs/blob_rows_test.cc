#include "store/blobs/blob_rows.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/log/apply_testing.h"

namespace store {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class BlobEntries : public testing::Test {
 protected:
  // The id is its time, too. There is room for 3 blobs and 100 bytes.
  base::Result<std::string> Put(std::uint64_t id, std::uint64_t size_bytes, BlobUse use = BlobUse::kUpload) {
    const PutBlobEntry entry{{NumberOf(alice_), use, id}, static_cast<std::int64_t>(id), 3, 100};
    return rig_.Propose(EntryType::kPutBlob, entry, size_bytes);
  }
  std::vector<std::uint64_t> Ids() {
    const auto blobs = rig_.Ask([](const ReadView& view) {
      return ListBlobs(view.Iterate().get(), RowKey(IndexRig::kPartition, RowKind::kBlob));
    });
    std::vector<std::uint64_t> ids;
    for (const ListedBlob& blob : blobs.value()) ids.push_back(blob.name.id);
    return ids;
  }

  IndexRig rig_;
  AccountId alice_ = rig_.AddAccount("alice@x");
};

TEST_F(BlobEntries, TheOldestUploadsGiveWay) {
  for (const std::uint64_t id : {2, 1, 3, 4}) ASSERT_TRUE(Put(id, 10));
  EXPECT_THAT(Ids(), ElementsAre(2, 3, 4));
  ASSERT_TRUE(Put(5, 90));
  EXPECT_THAT(Ids(), ElementsAre(4, 5));
  EXPECT_EQ(Put(6, 101).error().code(), base::Errc::kLimit);
  EXPECT_THAT(Ids(), ElementsAre(4, 5));
  EXPECT_EQ(rig_.released.size(), 4u);
}

TEST_F(BlobEntries, OutgoingMailNeverGivesWay) {
  ASSERT_TRUE(Put(1, 90, BlobUse::kOutgoing));
  EXPECT_EQ(Put(2, 20, BlobUse::kOutgoing).error().code(), base::Errc::kLimit);
  ASSERT_TRUE(Put(3, 100));
  EXPECT_THAT(Ids(), ElementsAre(3, 1));
}

TEST_F(BlobEntries, ARepeatedPutKeepsTheFirstBody) {
  ASSERT_TRUE(Put(1, 10));
  ASSERT_TRUE(Put(1, 10));
  EXPECT_THAT(Ids(), ElementsAre(1));
  EXPECT_THAT(rig_.released, ElementsAre(rig_.last_index()));
}

TEST_F(BlobEntries, BlobsGoWithTheirAccount) {
  ASSERT_TRUE(Put(1, 10));
  ASSERT_TRUE(Put(2, 0));
  ASSERT_TRUE(Put(3, 10, BlobUse::kOutgoing));
  ASSERT_TRUE(rig_.Propose(EntryType::kRemoveAccount, RemoveAccountEntry{.address = "alice@x"}));
  EXPECT_EQ(Put(4, 10).error().code(), base::Errc::kNotFound);
  EXPECT_THAT(Ids(), IsEmpty());
  EXPECT_EQ(rig_.released.size(), 3u);
}

}  // namespace
}  // namespace store
