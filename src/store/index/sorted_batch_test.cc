#include "store/index/sorted_batch.h"

#include <filesystem>
#include <map>

#include <gtest/gtest.h>
#include <stdlib.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "store/index/index.h"
#include "store/index/keys.h"

namespace store {
namespace {

TEST(SortedBatch, RowsAndDeletedRangesInAnyOrderLeaveWhatTheyShould) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  std::string folder = std::filesystem::temp_directory_path() / "posthorn-batch-XXXXXX";
  ASSERT_NE(::mkdtemp(folder.data()), nullptr);
  auto index = Index::Open(folder, 16u << 20);
  ASSERT_TRUE(index);
  const auto key_of = [](std::uint64_t number) { return RowKey(replog::PartitionId(1)).U64(number).text(); };
  std::map<std::string, std::string> expected;
  SortedBatch batch;
  for (int round = 0; round < 500; ++round) {
    for (int i = 0; i < 20; ++i) {
      const std::string key = key_of(random.Below(5000));
      batch.Put(key, expected[key] = std::to_string(round));
    }
    if (random.OneIn(5)) {
      const std::uint64_t first = random.Below(5000);
      batch.DeleteRange(key_of(first), key_of(first + 50));
      expected.erase(expected.lower_bound(key_of(first)), expected.lower_bound(key_of(first + 50)));
    }
    ASSERT_TRUE(batch.WriteTo((*index)->db(), nullptr).ok());
  }
  std::map<std::string, std::string> found;
  {
    const std::unique_ptr<rocksdb::Iterator> rows((*index)->db().NewIterator(rocksdb::ReadOptions()));
    for (rows->Seek(key_of(0)); rows->Valid() && rows->key().ToString() < key_of(10'000); rows->Next()) {
      found[rows->key().ToString()] = rows->value().ToString();
    }
  }
  EXPECT_TRUE(found == expected);
  index->reset();
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace store
