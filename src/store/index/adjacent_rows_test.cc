#include "store/index/adjacent_rows.h"

#include <map>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "store/index/index.h"
#include "store/testing.h"

namespace store {
namespace {

std::string KeyOf(std::uint64_t number) {
  return RowKey(replog::PartitionId(1), RowKind::kBody).U64(number).text();
}

class AdjacentRowsTest : public ::testing::Test {
 protected:
  void Put(std::uint64_t number, const std::string& value) {
    ASSERT_TRUE(index_->db().Put(UnloggedWrites(), KeyOf(number), value).ok());
    rows_[number] = value;
  }
  void ExpectRow(AdjacentRows& run, std::uint64_t number) {
    std::string value;
    const rocksdb::Status status = run.Get(KeyOf(number), &value);
    const auto row = rows_.find(number);
    ASSERT_EQ(status.ok(), row != rows_.end()) << number << ": " << status.ToString();
    if (status.ok()) {
      ASSERT_EQ(value, row->second);
    } else {
      ASSERT_TRUE(status.IsNotFound());
    }
  }

  TestFolder folder_;
  std::unique_ptr<Index> index_ = std::move(Index::Open((folder_ / "index").string(), 8u << 20)).value();
  std::map<std::uint64_t, std::string> rows_;
};

TEST_F(AdjacentRowsTest, StepsThroughRowsThatAreAskedForInOrder) {
  for (std::uint64_t i = 0; i < 1000; ++i) Put(i * 2, "row " + std::to_string(i));
  AdjacentRows run(&index_->db());
  for (std::uint64_t i = 0; i < 2'100; ++i) ExpectRow(run, i);
  EXPECT_TRUE(run.is_stepping());
  ExpectRow(run, 4);
  EXPECT_FALSE(run.is_stepping());
}

TEST_F(AdjacentRowsTest, AnswersAsTheDatabaseWhateverTheOrder) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  AdjacentRows run(&index_->db());
  for (int round = 0; round < 200; ++round) {
    for (std::uint64_t n = random.Below(30); n > 0; --n) Put(random.Below(2'000), std::to_string(random.Next()));
    std::uint64_t at = random.Below(2'000);
    const std::uint64_t stride = 1 + random.Below(random.OneIn(2) ? 3 : 40);
    for (std::uint64_t n = random.Below(200); n > 0; --n) {
      ExpectRow(run, at);
      at = random.OneIn(50) ? random.Below(2'000) : at + random.Below(stride + 1);
    }
    run.End();
  }
}

}  // namespace
}  // namespace store
