#include "cluster/member/journal.h"

#include <chrono>
#include <utility>

#include "async/deadline.h"
#include "base/check.h"
#include "base/log.h"

namespace cluster::member {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::chrono::seconds kWaitForSpace{1};

std::string Bytes(const std::vector<Record>& records) {
  std::string bytes;
  for (const Record& record : records) Encode(record, bytes);
  return bytes;
}

}  // namespace

Journal::Journal(async::Executor executor, std::string path, MemoryFile file, Memory memory, std::uint64_t number)
    : executor_(executor),
      path_(std::move(path)),
      file_(std::move(file)),
      memory_(std::move(memory)),
      written_(number),
      progress_(executor),
      tasks_(executor, "cluster journal") {}

// Small files, at a start or an operator's command: read and made in place.
async::Task<Result<std::unique_ptr<Journal>>> Journal::Open(async::Executor executor, std::string path) {
  ASSIGN_OR_CO_RETURN(auto opened, MemoryFile::Open(path));
  auto& [file, read] = opened;
  co_return std::unique_ptr<Journal>(
      new Journal(executor, std::move(path), std::move(file), std::move(read.memory), read.number));
}

async::Task<Result<std::unique_ptr<Journal>>> Journal::Make(async::Executor executor, std::string path, Memory memory) {
  ASSIGN_OR_CO_RETURN(MemoryFile file, MemoryFile::Make(path, ToFrame(1, Bytes(memory.ToRecords()))));
  co_return std::unique_ptr<Journal>(new Journal(executor, std::move(path), std::move(file), std::move(memory), 1));
}

async::Task<void> Journal::Stop() {
  co_await tasks_.Stop();
}

void Journal::Add(std::vector<Record> records, Then then) {
  Job job{.records = Bytes(records), .is_whole = false, .then = {}};
  if (then) job.then.push_back(std::move(then));
  for (Record& record : records) CHECK(memory_.Add(std::move(record)).has_value());
  added_bytes_ += job.records.size();
  Queue(std::move(job));
}

async::Task<Result<>> Journal::AddAndWait(std::vector<Record> records) {
  if (records.empty() && jobs_.empty()) co_return Result<>();  // All is durable: each job stays until it is.
  const auto is_done = std::make_shared<bool>(false);
  Add(std::move(records), [is_done] { *is_done = true; });
  while (!*is_done && failure_.empty()) co_await progress_.Wait();
  if (!*is_done) co_return Error(Errc::kIo, failure_);
  co_return Result<>();
}

void Journal::TakeSnapshot(raft::Snapshot snapshot, std::string map, Then then) {
  const raft::MemberId member = memory_.copy.member;
  Memory next = memory_;
  const auto shorten = [member, snapshot = std::move(snapshot), map = std::move(map)](MapCopy* copy) {
    // Meanwhile another state may have come from the leader.
    if (copy->member != member || snapshot.index <= copy->snapshot.index || snapshot.index > copy->last()) return;
    const auto covered = static_cast<std::ptrdiff_t>(snapshot.index.value() - copy->snapshot.index.value());
    copy->entries.erase(copy->entries.begin(), copy->entries.begin() + covered);
    copy->snapshot = snapshot;
    copy->map = map;
  };
  shorten(&next.copy);
  added_bytes_ = 0;
  const auto end = [this, shorten, then = std::move(then)] {
    shorten(&memory_.copy);
    then();
  };
  Queue({.records = Bytes(next.ToRecords()), .is_whole = true, .then = {end}});
}

void Journal::Queue(Job job) {
  // What waits together shares a flush.
  if (!jobs_.empty() && !job.is_whole && (jobs_.size() > 1 || !is_writing_)) {
    jobs_.back().records += job.records;
    for (Then& then : job.then) jobs_.back().then.push_back(std::move(then));
  } else {
    jobs_.push_back(std::move(job));
  }
  if (!std::exchange(is_writing_, true)) tasks_.Spawn(WriteAll());
}

async::Task<void> Journal::WriteAll() {
  while (!jobs_.empty() && failure_.empty()) {
    if (!co_await Write(&jobs_.front())) break;
    ++written_;
    const std::vector<Then> all = std::move(jobs_.front().then);
    jobs_.pop_front();
    for (const Then& then : all) then();
    progress_.NotifyAll();
  }
  is_writing_ = !failure_.empty();  // After a failure nobody begins again.
  progress_.NotifyAll();
}

async::Task<bool> Journal::Write(const Job* job) {
  const std::string frame = ToFrame(written_ + 1, job->records);
  bool is_told = false;
  for (;;) {
    auto ran = co_await worker_.Run([this, job, &frame]() -> Result<> {
      if (!job->is_whole) return file_.Append(frame);
      ASSIGN_OR_RETURN(file_, MemoryFile::Make(path_, frame));
      return {};
    });
    if (ran && *ran) co_return true;
    const Error& error = ran ? ran->error() : ran.error();
    const bool may_pass = error.code() == Errc::kNoSpace || error.code() == Errc::kBusy;
    if (!may_pass) {
      failure_ = error.message();
      base::LogError(
          "cluster_memory_failed",
          {{"why", failure_}, {"do", "replace the disk; this node takes no part in the cluster until a restart"}});
      co_return false;
    }
    if (!std::exchange(is_told, true)) {
      base::LogError("cluster_memory_full", {{"why", error.message()}, {"do", "free up disk space under data_folder"}});
    }
    co_await async::Sleep(kWaitForSpace);
  }
}

}  // namespace cluster::member
