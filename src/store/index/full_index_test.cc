// The disk under the index is full for a while.
#include <atomic>
#include <chrono>
#include <memory>

#include <gtest/gtest.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include "store/log/apply_queue.h"
#include "store/testing.h"

namespace store {
namespace {

using namespace std::chrono_literals;

// A file system on which nothing can be written while it is full.
class FillableDisk final : public rocksdb::FileSystemWrapper {
 public:
  FillableDisk() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}
  const char* Name() const override { return "FillableDisk"; }
  void SetFull(bool full) { is_full_ = full; }

  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    std::unique_ptr<rocksdb::FSWritableFile> real;
    const rocksdb::IOStatus made = target()->NewWritableFile(name, options, &real, debug);
    if (made.ok()) *file = std::make_unique<File>(std::move(real), &is_full_);
    return made;
  }
  rocksdb::IOStatus GetFreeSpace(const std::string&, const rocksdb::IOOptions&, std::uint64_t* free,
                                 rocksdb::IODebugContext*) override {
    *free = is_full_ ? 0 : std::uint64_t{1} << 30;
    return rocksdb::IOStatus::OK();
  }

 private:
  class File final : public rocksdb::FSWritableFileOwnerWrapper {
   public:
    File(std::unique_ptr<rocksdb::FSWritableFile> file, const std::atomic<bool>* is_full)
        : FSWritableFileOwnerWrapper(std::move(file)), is_full_(is_full) {}
    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             rocksdb::IODebugContext* debug) override {
      return *is_full_ ? NoSpace() : FSWritableFileOwnerWrapper::Append(data, options, debug);
    }
    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             const rocksdb::DataVerificationInfo& verification,
                             rocksdb::IODebugContext* debug) override {
      return *is_full_ ? NoSpace() : FSWritableFileOwnerWrapper::Append(data, options, verification, debug);
    }

   private:
    // As the real one answers ENOSPC.
    static rocksdb::IOStatus NoSpace() {
      rocksdb::IOStatus status = rocksdb::IOStatus::NoSpace("while appending to a file", "No space left on device");
      status.SetRetryable(true);
      return status;
    }
    const std::atomic<bool>* is_full_;
  };

  std::atomic<bool> is_full_{false};
};

class FullIndex : public testing::Test {
 protected:
  static constexpr std::size_t kRowBytes = 100'000;

  FullIndex() {
    auto opened = Index::Open((folder_ / "index").string(), 4u << 20, env_.get());
    CHECK(opened.has_value());
    index_ = *std::move(opened);
    queue_ = std::make_unique<ApplyQueue>(context_.get_executor(), index_.get(), &gate_, ApplyQueue::Options(),
                                          [](const Effects&) {});
  }

  static RowKey KeyOf(std::uint32_t number) { return RowKey(replog::PartitionId(1)).Text("row").U32(number); }

  void PutRow() {
    queue_->AddWork(
        [key = KeyOf(rows_++)](Changeset& changes) {
          // Not to be compressed.
          changes.Put(key, base::RandomHex(kRowBytes / 2));
          return base::Result<std::string>();
        },
        kRowBytes, [this](const base::Result<std::string>& result) { result.has_value() ? ++written_ : ++failed_; });
  }
  template <class Condition>
  bool RunUntil(std::chrono::seconds patience, Condition condition) {
    const auto end = std::chrono::steady_clock::now() + patience;
    while (!condition() && std::chrono::steady_clock::now() < end) {
      context_.restart();
      context_.run_for(10ms);
    }
    return condition();
  }
  // Memory takes some of it.
  void PutRowsUntilItFails() {
    for (int i = 0; i < 200 && !queue_->failure().has_value(); ++i) {
      PutRow();
      RunUntil(5s, [this] { return written_ + failed_ == rows_ || queue_->failure().has_value(); });
    }
  }

  TestFolder folder_;
  std::shared_ptr<FillableDisk> disk_ = std::make_shared<FillableDisk>();  // Owners: this and RocksDB's.
  std::unique_ptr<rocksdb::Env> env_ = rocksdb::NewCompositeEnv(disk_);
  asio::io_context context_;
  Gate gate_;
  std::unique_ptr<Index> index_;
  std::unique_ptr<ApplyQueue> queue_;
  std::uint32_t rows_ = 0;
  std::uint32_t written_ = 0;
  std::uint32_t failed_ = 0;
};

TEST_F(FullIndex, ServesAgainByItselfWithinTenSecondsAndMissesNothing) {
  queue_->WaitForSpace();
  disk_->SetFull(true);
  PutRowsUntilItFails();
  ASSERT_TRUE(queue_->failure().has_value());
  EXPECT_EQ(queue_->failure()->code(), base::Errc::kNoSpace);
  EXPECT_EQ(async::RunTask(context_, queue_->Applied()).error().code(), base::Errc::kNoSpace);
  PutRow();  // Of an entry that was committed meanwhile.
  disk_->SetFull(false);
  ASSERT_TRUE(RunUntil(10s, [this] { return !queue_->failure().has_value() && written_ == rows_; }));
  EXPECT_EQ(failed_, 0u);
  EXPECT_TRUE(async::RunTask(context_, queue_->Applied()));
  for (std::uint32_t i = 0; i < rows_; ++i) {
    std::string value;
    EXPECT_TRUE(index_->db().Get(rocksdb::ReadOptions(), KeyOf(i).text(), &value).ok()) << "row " << i;
    EXPECT_EQ(value.size(), kRowBytes);
  }
}

TEST_F(FullIndex, EndsWhenTheStoreDoes) {
  queue_->WaitForSpace();
  disk_->SetFull(true);
  PutRowsUntilItFails();
  ASSERT_EQ(written_ + 1, rows_);
  queue_->StopWaiting();
  EXPECT_TRUE(RunUntil(10s, [this] { return failed_ == 1; }));
  EXPECT_TRUE(queue_->failure().has_value());
}

// Whoever starts a node shall learn why it does not start.
TEST_F(FullIndex, IsAFailureWhileANodeStarts) {
  disk_->SetFull(true);
  PutRowsUntilItFails();
  EXPECT_EQ(written_ + failed_, rows_);
  EXPECT_GT(failed_, 0u);
  disk_->SetFull(false);
  PutRow();
  RunUntil(10s, [this] { return written_ + failed_ == rows_; });
  EXPECT_EQ(failed_, 2u);
}

}  // namespace
}  // namespace store
