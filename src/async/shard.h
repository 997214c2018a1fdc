// Shard: one thread and one io_context. A connection, a mailbox, a queue partition belongs to one shard for life.
#pragma once

#include <chrono>
#include <string>
#include <thread>

#include "async/asio.h"
#include "async/hop.h"

namespace async {

// Thread: construct and Start() on the owner's thread; executor(), IsCurrent(), Run() from any.
// Whoever is spawned on a shard is ended (TaskGroup::Stop) before Join().
class Shard {
 public:
  explicit Shard(std::string name);
  ~Shard();
  Shard(const Shard&) = delete;
  Shard& operator=(const Shard&) = delete;

  // Before it runs: steps that take more of the processor's time are logged, with where they were (async/step_watch.h).
  // 0: nobody looks.
  void WatchSteps(std::chrono::milliseconds longest) { longest_step_ = longest; }

  // Starts the thread. Alternatively the owner calls RunHere() on its own thread (the main thread, a test).
  void Start();
  void RunHere();
  // The same until `task` has ended. Its exception comes out here.
  void RunHereUntil(Task<void> task);
  // Ends the loop when its work is done (Release) and joins the thread.
  void Join();
  // Ends the loop now, whatever is pending: for tests that cut the power.
  void Abort() { context_.stop(); }

  Executor executor() { return context_.get_executor(); }
  asio::io_context& context() { return context_; }
  bool IsCurrent() const;
  const std::string& name() const { return name_; }

  // Runs `task` on this shard, to its end, and resumes the caller on its own. Costs nothing when the caller is already
  // here.
  template <class T>
  Task<T> Run(Task<T> task) {
    if (IsCurrent()) return task;
    return hop::Cross<T>(executor(), [task = std::move(task)]() mutable { return std::move(task); }, false);
  }

 private:
  std::string name_;
  asio::io_context context_{1};
  asio::executor_work_guard<Executor> work_;
  std::chrono::milliseconds longest_step_{0};
  std::thread thread_;
};

}  // namespace async
