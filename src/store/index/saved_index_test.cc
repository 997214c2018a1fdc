// What a repair is told of an index that is of no help to it.
#include "store/index/saved_index.h"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rocksdb/db.h>

#include "store/index/index.h"
#include "store/testing.h"

namespace store {
namespace {

using testing::HasSubstr;

constexpr std::uint64_t kMemoryBytes = 1u << 20;

// An index with this format version, written to the disk.
void MakeIndexOfVersion(const std::string& folder, const std::string& version) {
  const auto index = Index::Open(folder, kMemoryBytes);
  ASSERT_TRUE(index) << index.error().message();
  ASSERT_TRUE((*index)->db().Put(UnloggedWrites(), IndexVersionKey().text(), version).ok());
  ASSERT_TRUE((*index)->db().Flush(rocksdb::FlushOptions()).ok());
}

// Of a node that was killed before RocksDB first wrote its memtable: the folder is there, and no row.
TEST(SavedIndex, ThatWasNeverWrittenToIsNotTakenForAnotherVersion) {
  const TestFolder folder;
  const std::string left = (folder / "left").string();
  const auto running = Index::Open((folder / "index").string(), kMemoryBytes);
  ASSERT_TRUE(running) << running.error().message();
  CopyOpenIndex(folder / "index", left);
  const auto opened = SavedIndex::Open(left);
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code(), base::Errc::kNotFound);
  EXPECT_THAT(opened.error().message(), HasSubstr("the index in " + left + " is empty"));
  EXPECT_THAT(opened.error().message(), HasSubstr("without it"));
}

TEST(SavedIndex, OfAnotherVersionIsRefusedByItsNumber) {
  const TestFolder folder;
  const std::string path = (folder / "index").string();
  MakeIndexOfVersion(path, "99");
  const auto opened = SavedIndex::Open(path);
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error().code(), base::Errc::kUnsupported);
  EXPECT_THAT(opened.error().message(), HasSubstr("is of another format version (99)"));
}

TEST(SavedIndex, OfThisVersionIsOpened) {
  const TestFolder folder;
  const std::string path = (folder / "index").string();
  MakeIndexOfVersion(path, std::to_string(Index::kFormatVersion));
  const auto opened = SavedIndex::Open(path);
  EXPECT_TRUE(opened) << opened.error().message();
}

}  // namespace
}  // namespace store
