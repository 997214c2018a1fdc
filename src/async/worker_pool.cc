#include "async/worker_pool.h"

#include <memory>
#include <utility>

#include <pthread.h>

namespace async {
namespace {

// Who waits for a job. Owners: the job, and the call that offers it.
template <class Handler>
struct Caller {
  Job job;
  asio::executor_work_guard<Executor> work;
  Handler handler;

  // The hold on the caller's loop goes with the answer: that loop may be gone as soon as it has it.
  void Answer(bool has_run) {
    job = nullptr;
    const Executor there = work.get_executor();
    asio::post(there, [has_run, hold = std::move(work), resume = std::move(handler)]() mutable {
      std::move(resume)(has_run);
    });
  }
};

}  // namespace

Task<bool> HandOver(Job job, std::move_only_function<bool(Job)> take) {
  return asio::async_initiate<const asio::use_awaitable_t<Executor>, void(bool)>(
      [job = std::move(job), take = std::move(take)]<class Handler>(Handler handler) mutable {
        auto work = asio::make_work_guard(asio::get_associated_executor(handler));
        const auto caller = std::make_shared<Caller<Handler>>(
            Caller<Handler>{.job = std::move(job), .work = std::move(work), .handler = std::move(handler)});
        const bool is_taken = take([caller] {
          caller->job();
          caller->Answer(true);
        });
        if (!is_taken) caller->Answer(false);
      },
      use_task);
}

WorkerPool::WorkerPool(Options options) : options_(std::move(options)) {
  for (std::size_t i = 0; i < options_.threads; ++i) {
    threads_.emplace_back([this] {
      pthread_setname_np(pthread_self(), options_.name.substr(0, 15).c_str());
      Work();
    });
  }
}

WorkerPool::~WorkerPool() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void WorkerPool::Post(Job job) {
  {
    const std::lock_guard lock(mutex_);
    jobs_.push_back(std::move(job));
  }
  wake_.notify_one();
}

bool WorkerPool::TryPost(Job job) {
  {
    const std::lock_guard lock(mutex_);
    if (jobs_.size() >= options_.jobs_max) return false;
    jobs_.push_back(std::move(job));
  }
  wake_.notify_one();
  return true;
}

std::size_t WorkerPool::waiting() const {
  const std::lock_guard lock(mutex_);
  return jobs_.size();
}

Task<bool> WorkerPool::TryRun(Job job) {
  return HandOver(std::move(job), [this](Job offered) { return TryPost(std::move(offered)); });
}

base::Error WorkerPool::Busy() const {
  return {base::Errc::kBusy, "the " + options_.name + " queue is full"};
}

void WorkerPool::Work() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
    if (jobs_.empty()) return;
    auto job = std::move(jobs_.front());
    jobs_.pop_front();
    lock.unlock();
    job();
    job = nullptr;
    lock.lock();
  }
}

}  // namespace async
