#include "async/spare_thread.h"

#include <pthread.h>

#include "async/processor_time.h"

namespace async {

SpareThread::SpareThread(std::string name, Account account)
    : thread_([this, name = std::move(name), account = std::move(account)] {
        ::pthread_setname_np(::pthread_self(), name.substr(0, 15).c_str());
        std::chrono::nanoseconds told = ProcessorTime();
        while (Run run = AwaitNext()) {
          if (!run()) continue;
          const std::chrono::nanoseconds now = ProcessorTime();
          account(now - std::exchange(told, now));
        }
      }) {}

SpareThread::~SpareThread() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void SpareThread::Add(Needed needed, Run run) {
  {
    const std::lock_guard lock(mutex_);
    if (sooner_.size() + later_.size() == kJobsMax) return;
    (needed == Needed::kSooner ? sooner_ : later_).push_back(std::move(run));
  }
  changed_.notify_one();
}

SpareThread::Run SpareThread::AwaitNext() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return is_stopping_ || !sooner_.empty() || !later_.empty(); });
  if (is_stopping_) return nullptr;
  std::vector<Run>& jobs = sooner_.empty() ? later_ : sooner_;
  Run run = std::move(jobs.back());
  jobs.pop_back();
  return run;
}

}  // namespace async
