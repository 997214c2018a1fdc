#include "replog/local_coordinator.h"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <tuple>

#include <gtest/gtest.h>
#include <unistd.h>

#include "async/task_group.h"
#include "async/testing.h"
#include "base/crc32c.h"

namespace replog {
namespace {

class LocalCoordinatorTest : public ::testing::Test {
 protected:
  LocalCoordinatorTest() {
    std::filesystem::remove_all(folder_);
    std::filesystem::create_directories(folder_);
  }
  ~LocalCoordinatorTest() override { std::filesystem::remove_all(folder_); }

  // A process: loads, takes an epoch for each pair of partition and own epoch.
  std::vector<std::uint64_t> Process(const std::vector<std::pair<std::uint32_t, std::uint64_t>>& calls) {
    LocalCoordinator coordinator(context_.get_executor(), &worker_, path_);
    const auto loaded = async::RunTask(context_, coordinator.Load());
    EXPECT_TRUE(loaded.has_value()) << loaded.error().message();
    std::vector<std::uint64_t> epochs;
    for (const auto& [partition, own] : calls) {
      const auto epoch = async::RunTask(context_, coordinator.TakeEpoch(PartitionId(partition), Epoch(own)));
      EXPECT_TRUE(epoch.has_value());
      epochs.push_back(epoch->value());
    }
    return epochs;
  }

  void Note(std::uint64_t epoch, std::uint64_t index) {
    LocalCoordinator coordinator(context_.get_executor(), &worker_, path_);
    EXPECT_TRUE(async::RunTask(context_, coordinator.Load()).has_value());
    EXPECT_TRUE(async::RunTask(context_, coordinator.NoteEnds({{PartitionId(0), {Epoch(epoch), Index(index)}}})));
  }
  std::string ReadFile() {
    std::ostringstream text;
    text << std::ifstream(path_).rdbuf();
    return text.str();
  }
  // What a start would be told of partition 0.
  bool IsOwn(std::uint64_t epoch, std::uint64_t index) {
    LocalCoordinator coordinator(context_.get_executor(), &worker_, path_);
    EXPECT_TRUE(async::RunTask(context_, coordinator.Load()).has_value());
    return coordinator.IsOwnLog(PartitionId(0), {Epoch(epoch), Index(index)});
  }

  const std::string folder_ = ::testing::TempDir() + "local_coordinator_" + std::to_string(::getpid());
  const std::string path_ = folder_ + "/epochs";
  asio::io_context context_{1};
  async::WorkerPool worker_{{.name = "files"}};
};

TEST_F(LocalCoordinatorTest, NeverGivesAnEpochTwice) {
  const std::vector<std::uint64_t> first = Process({{0, 0}, {0, 0}, {5, 0}});
  EXPECT_LT(first[0], first[1]);
  const std::vector<std::uint64_t> second = Process({{0, 0}, {5, 0}});
  EXPECT_LT(first[1], second[0]);
  EXPECT_LT(first[2], second[1]);
}

TEST_F(LocalCoordinatorTest, ALostFileLeadsToNoUsedEpoch) {
  const std::vector<std::uint64_t> first = Process({{0, 0}, {0, 0}});
  std::filesystem::remove(path_);
  EXPECT_GT(Process({{0, first[1]}})[0], first[1]);
}

TEST_F(LocalCoordinatorTest, ALaterEpochOfTheLogCounts) {
  EXPECT_GT(Process({{7, 41'000'000}})[0], 41'000'000u);
}

TEST_F(LocalCoordinatorTest, TwoNodesDoNotComeToTheSameEpoch) {
  const std::uint64_t here = Process({{0, 5}})[0];
  std::filesystem::remove(path_);
  EXPECT_NE(Process({{0, 5}})[0], here);
}

TEST_F(LocalCoordinatorTest, KnowsTheLogThatItHasSeenLast) {
  // A partition's first lead, and two starts after it.
  const std::uint64_t first = Process({{0, 0}})[0];
  EXPECT_TRUE(IsOwn(first, 1)) << "killed before anything was noted";
  Note(first, 70);
  EXPECT_TRUE(IsOwn(first, 70));
  EXPECT_TRUE(IsOwn(first, 75)) << "killed since";
  const std::uint64_t second = Process({{0, first}})[0];
  EXPECT_TRUE(IsOwn(first, 75)) << "killed before the start wrote anything";
  EXPECT_TRUE(IsOwn(second, 76)) << "killed behind the first entry of the start";
  Note(second, 76);
  EXPECT_TRUE(IsOwn(second, 76));
}

TEST_F(LocalCoordinatorTest, KnowsALogThatWasPutBackUntilItsEndIsNoted) {
  const std::uint64_t first = Process({{0, 0}})[0];
  Note(first, 70);
  const std::uint64_t second = Process({{0, first}})[0];
  Note(second, 90);
  for (const auto& [label, epoch, index] :
       {std::tuple("of the start before", first, 80), std::tuple("too short", second, 89),
        std::tuple("of another node", second + 1, 90)}) {
    Note(second, 90);
    EXPECT_FALSE(IsOwn(epoch, static_cast<std::uint64_t>(index))) << label;
    // The start has written its first entry, and was killed.
    LocalCoordinator start(context_.get_executor(), &worker_, path_);
    ASSERT_TRUE(async::RunTask(context_, start.Load()).has_value());
    EXPECT_FALSE(start.IsOwnLog(PartitionId(0), {Epoch(epoch), Index(static_cast<std::uint64_t>(index))}));
    const auto taken = async::RunTask(context_, start.TakeEpoch(PartitionId(0), Epoch(epoch)));
    ASSERT_TRUE(taken.has_value());
    EXPECT_FALSE(IsOwn(taken->value(), static_cast<std::uint64_t>(index) + 1)) << label << ", and killed";
    Note(taken->value(), static_cast<std::uint64_t>(index) + 1);
    EXPECT_TRUE(IsOwn(taken->value(), static_cast<std::uint64_t>(index) + 1)) << label;
  }
}

TEST_F(LocalCoordinatorTest, KnowsNoLogWithoutItsFile) {
  EXPECT_FALSE(IsOwn(3, 70));
}

TEST_F(LocalCoordinatorTest, ReadsTheFileOfOlderPrograms) {
  std::string text = "PHEPOCH1\n0 7\n";
  text += "end " + std::to_string(base::Crc32c(base::AsBytes(text))) + "\n";
  std::ofstream(path_) << text;
  EXPECT_TRUE(IsOwn(7, 1));
  EXPECT_FALSE(IsOwn(6, 1));
  EXPECT_GT(Process({{0, 7}})[0], 7u);
}

async::Task<void> TakeOne(LocalCoordinator* coordinator, std::uint32_t partition, int* taken) {
  const auto epoch = co_await coordinator->TakeEpoch(PartitionId(partition), Epoch(0));
  if (epoch.has_value() && *epoch > Epoch(0)) *taken += 1;
}

async::Task<void> TakeMany(LocalCoordinator* coordinator, int* taken) {
  async::TaskGroup group(co_await asio::this_coro::executor, "takers");
  for (std::uint32_t partition = 0; partition < 300; ++partition) group.Spawn(TakeOne(coordinator, partition, taken));
  co_await group.Join();
  co_await group.Stop();
}

TEST_F(LocalCoordinatorTest, TakesManyAtOnceAndKeepsThemAll) {
  LocalCoordinator coordinator(context_.get_executor(), &worker_, path_);
  int taken = 0;
  async::RunTask(context_, TakeMany(&coordinator, &taken));
  EXPECT_EQ(taken, 300);
  const auto kept = DecodeEpochs(ReadFile());
  ASSERT_TRUE(kept.has_value());
  EXPECT_EQ(kept->size(), 300u);
}

TEST_F(LocalCoordinatorTest, AnUnwritableFolderIsAnErrorAndNoEpoch) {
  LocalCoordinator coordinator(context_.get_executor(), &worker_, folder_ + "/missing/epochs");
  const auto epoch = async::RunTask(context_, coordinator.TakeEpoch(PartitionId(0), Epoch(0)));
  ASSERT_FALSE(epoch.has_value());
  EXPECT_NE(epoch.error().message().find("/missing/epochs"), std::string::npos) << epoch.error().message();
}

TEST_F(LocalCoordinatorTest, ADamagedFileIsNamed) {
  std::ofstream(path_) << "PHEPOCH1\n0 5\nend 1\n";
  LocalCoordinator coordinator(context_.get_executor(), &worker_, path_);
  const auto loaded = async::RunTask(context_, coordinator.Load());
  ASSERT_FALSE(loaded.has_value());
  EXPECT_EQ(loaded.error().code(), base::Errc::kCorrupt);
  EXPECT_NE(loaded.error().message().find(path_), std::string::npos);
}

TEST_F(LocalCoordinatorTest, AFileOfANewerProgramIsNotCalledDamaged) {
  for (const char* text : {"PHEPOCH3\nwhatever it holds\n", "PHEPOCH10\n"}) {
    std::ofstream(path_) << text;
    LocalCoordinator coordinator(context_.get_executor(), &worker_, path_);
    const auto loaded = async::RunTask(context_, coordinator.Load());
    ASSERT_FALSE(loaded.has_value());
    EXPECT_EQ(loaded.error().code(), base::Errc::kUnsupported);
    EXPECT_EQ(loaded.error().message(),
              path_ + ": a newer Posthorn wrote it, so run that one; leave the file as it is");
  }
}

TEST(Epochs, EveryCutOfTheFileIsRefused) {
  const std::string text = EncodeEpochs({{PartitionId(0), {.taken = Epoch(7), .end = {}}},
                                         {kFirstQueuePartition,
                                          {.taken = Epoch(1'000'000'000'000),
                                           .end = {.epoch = Epoch(999'999'999'999), .index = Index(5)},
                                           .is_put_back = true}}});
  const auto read = DecodeEpochs(text);
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(read->at(kFirstQueuePartition).taken, Epoch(1'000'000'000'000));
  EXPECT_EQ(read->at(kFirstQueuePartition).end.epoch, Epoch(999'999'999'999));
  EXPECT_EQ(read->at(kFirstQueuePartition).end.index, Index(5));
  EXPECT_TRUE(read->at(kFirstQueuePartition).is_put_back);
  for (std::size_t size = 0; size < text.size(); ++size) {
    EXPECT_FALSE(DecodeEpochs(std::string_view(text).substr(0, size)).has_value()) << size;
  }
}

}  // namespace
}  // namespace replog
