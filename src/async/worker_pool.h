// WorkerPool: a bounded number of threads for calls that block (RocksDB, password hashing, file system).
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <type_traits>
#include <vector>

#include "async/asio.h"
#include "async/outcome.h"
#include "base/result.h"

namespace async {

using Job = std::move_only_function<void()>;

// Offers `job` to whoever runs jobs on other threads, and resumes the caller on its own shard when it has run. False:
// `take` has refused it. The caller's frame waits meanwhile, so that the job may borrow from it.
Task<bool> HandOver(Job job, std::move_only_function<bool(Job)> take);

// Jobs start in the order of the calls; with one thread they also end in it (the serial use).
//
// Thread: Run() and Post() from any. Jobs not started when the pool is destroyed are run before it ends.
class WorkerPool {
 public:
  struct Options {
    std::string name;
    std::size_t threads = 1;
    std::size_t jobs_max = 1024;  // Waiting jobs; past it Run() answers kBusy.
  };
  explicit WorkerPool(Options options);
  ~WorkerPool();
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  // Runs `job` on a worker and resumes the caller on its own shard with the value.
  // Errors: kBusy (the job was not run). The job is not cancelled when the caller is.
  template <class F, class R = std::invoke_result_t<F>>
  Task<base::Result<R>> Run(F job) {
    Outcome<R> value;
    const bool queued = co_await TryRun([&] {
      if constexpr (std::is_void_v<R>) {
        job();
      } else {
        value.emplace(job());
      }
    });
    if (!queued) co_return Busy();
    if constexpr (std::is_void_v<R>) {
      co_return base::Result<>();
    } else {
      co_return *std::move(value);
    }
  }

  // Queues a job whatever the length of the queue: for work that must not be lost (applying what is committed).
  void Post(Job job);
  // Queues unless the queue is full.
  bool TryPost(Job job);
  // Jobs waiting, for back pressure and metrics.
  std::size_t waiting() const;

 private:
  Task<bool> TryRun(Job job);
  base::Error Busy() const;
  void Work();

  Options options_;
  mutable std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Job> jobs_;
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace async
