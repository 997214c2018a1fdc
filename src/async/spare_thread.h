// SpareThread: computes ahead, on another core, what a shard will need in a moment.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

namespace async {

// A value that may have been computed by now. Thread: the shard that has offered its job.
template <class T>
class Ahead {
 public:
  // Null: it has not, and whoever needs it computes it now. A job that has not begun is left out from then on.
  T* Find() const {
    if (state_ == nullptr) return nullptr;
    state_->is_late.store(true, std::memory_order_relaxed);
    return state_->is_done.load(std::memory_order_acquire) ? &*state_->value : nullptr;
  }

 private:
  friend class SpareThread;
  struct State {
    std::optional<T> value;
    std::atomic<bool> is_done = false;
    std::atomic<bool> is_late = false;
  };
  std::shared_ptr<State> state_;
};

// Nobody waits for it, so a job owns all that it reads, and may never run. It takes the newest job first, since the
// shard begins with the oldest. docs/decisions/0094-computing-ahead.md
//
// Thread: Offer() on any. Memory: kJobsMax jobs.
class SpareThread {
 public:
  static constexpr std::size_t kJobsMax = 64;
  // Of jobs that are offered at about the same time.
  enum class Needed : bool { kSooner, kLater };
  // Hears, on that thread, how much processor time a job took.
  using Account = std::function<void(std::chrono::duration<double>)>;

  SpareThread(std::string name, Account account);
  // Jobs that have not begun are left out.
  ~SpareThread();
  SpareThread(const SpareThread&) = delete;
  SpareThread& operator=(const SpareThread&) = delete;

  template <class Job, class T = std::invoke_result_t<Job&>>
  Ahead<T> Offer(Needed needed, Job job) {
    Ahead<T> ahead;
    ahead.state_ = std::make_shared<typename Ahead<T>::State>();
    Add(needed, [job = std::move(job), state = ahead.state_]() mutable {
      if (state->is_late.load(std::memory_order_relaxed)) return false;
      state->value.emplace(job());
      state->is_done.store(true, std::memory_order_release);
      return true;
    });
    return ahead;
  }

 private:
  using Run = std::move_only_function<bool()>;  // False: it was too late.
  void Add(Needed needed, Run run);
  // Null: it stops.
  Run AwaitNext();

  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Run> sooner_;
  std::vector<Run> later_;
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace async
