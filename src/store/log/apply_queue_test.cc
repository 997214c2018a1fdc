// When entries go to the worker.
#include "store/log/apply_queue.h"

#include <memory>
#include <string>
#include <thread>

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "async/testing.h"
#include "store/log/entries.h"
#include "store/testing.h"

namespace store {
namespace {

class ApplyQueueTest : public testing::Test {
 protected:
  using Hurry = ApplyQueue::Hurry;
  static constexpr replog::PartitionId kPartition{1};

  // In a turn of its own, as the entries of one commit after the other.
  void AddEntry(Hurry hurry, bool is_copy = false) {
    const std::string meta = EncodeEntry(CloseAnswersEntry{});
    queue_.Add(
        {.partition = kPartition,
         .epoch = replog::Epoch(1),
         .index = replog::Index(++added_),
         .type = static_cast<std::uint8_t>(EntryType::kCloseAnswers),
         .meta = meta,
         .is_copy = is_copy},
        [this](const base::Result<std::string>& result) { applied_ += result.has_value() ? 1 : 0; }, hurry);
    context_.restart();
    context_.poll();
  }
  void RunUntilAllAreApplied() {
    const auto work = asio::make_work_guard(context_);
    context_.restart();
    while (applied_ < added_) context_.run_one();
  }

  TestFolder folder_;
  asio::io_context context_;
  Gate gate_;
  std::unique_ptr<Index> index_ = *Index::Open((folder_ / "index").string(), 4u << 20);
  ApplyQueue queue_{context_.get_executor(), index_.get(), &gate_, {}, [this](const Effects&) { ++groups_; }};
  std::uint64_t added_ = 0;
  std::uint64_t applied_ = 0;
  std::uint64_t groups_ = 0;
};

TEST_F(ApplyQueueTest, ManyEntriesThatNobodyWaitsForGoInFewGroupsAndTheLastOnesByThemselves) {
  const auto began = std::chrono::steady_clock::now();
  for (int i = 0; i < 20'000; ++i) AddEntry(Hurry::kWhenAskedFor);
  RunUntilAllAreApplied();
  // The first ones, those that are full, and those whose time has come.
  const auto by_time =
      static_cast<std::uint64_t>((std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(4));
  EXPECT_LE(groups_, 200 + 20'000 / 512 + by_time + 1);
}

TEST_F(ApplyQueueTest, CopiesGatherInLargerGroupsUntilAnEntryOfThisNodeIsAmongThem) {
  // The fewest of some rounds, since the machine may hold up any one until its time is over.
  const auto groups_of_700 = [this](bool all_are_copies) {
    std::uint64_t fewest = UINT64_MAX;
    for (int round = 0; round < 5; ++round) {
      for (int i = 0; i < 1000; ++i) AddEntry(Hurry::kWhenAskedFor);
      EXPECT_TRUE(async::RunTask(context_, queue_.Applied()).has_value());
      const std::uint64_t before = groups_;
      for (int i = 0; i < 700; ++i) AddEntry(Hurry::kWhenAskedFor, all_are_copies || i != 600);
      EXPECT_TRUE(async::RunTask(context_, queue_.Applied()).has_value());
      fewest = std::min(fewest, groups_ - before);
    }
    return fewest;
  };
  EXPECT_EQ(groups_of_700(true), 1U);
  EXPECT_EQ(groups_of_700(false), 2U);
}

TEST_F(ApplyQueueTest, WhoAsksNeedNotWaitForTheEndOfTheGathering) {
  for (int i = 0; i < 1000; ++i) AddEntry(Hurry::kWhenAskedFor);
  ASSERT_TRUE(async::RunTask(context_, queue_.Applied()).has_value());
  const std::uint64_t written = index_->db().GetLatestSequenceNumber();
  for (int i = 0; i < 100; ++i) AddEntry(Hurry::kWhenAskedFor);
  async::Outcome<base::Result<>> answer;
  async::TaskGroup asking(context_.get_executor(), "asking");
  asking.Spawn(async::RunInto(queue_.Applied(kPartition), &answer));
  context_.restart();
  context_.poll();
  // The loop does not run from here on, so the timer that ends the gathering cannot fire.
  const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  while (index_->db().GetLatestSequenceNumber() == written && std::chrono::steady_clock::now() < end)
    std::this_thread::yield();
  EXPECT_GT(index_->db().GetLatestSequenceNumber(), written);
  async::RunTask(context_, asking.Join());
  EXPECT_TRUE(answer->has_value());
  EXPECT_EQ(applied_, added_);
}

}  // namespace
}  // namespace store
