#include "base/line_writer.h"

#include <chrono>
#include <utility>

#include <pthread.h>

namespace base {
namespace {

constexpr std::chrono::milliseconds kBetweenCalmLines{20};

}  // namespace

LineWriter::LineWriter(std::function<void(std::string_view)> write, std::size_t waiting_bytes_max,
                       std::chrono::milliseconds gathering_max)
    : write_(std::move(write)),
      waiting_bytes_max_(waiting_bytes_max),
      gathering_max_(gathering_max),
      rush_(kBetweenCalmLines, kCalmLinesAtOnce),
      thread_([this] { Work(); }) {}

LineWriter::~LineWriter() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

bool LineWriter::Add(std::string_view lines) {
  std::unique_lock lock(mutex_);
  if (waiting_.size() + lines.size() > waiting_bytes_max_) return false;
  waiting_.append(lines);
  gathers_ = rush_.Comes(std::chrono::steady_clock::now(), gathering_max_);
  const bool must_wake = std::exchange(is_asleep_, false) || IsDue();
  lock.unlock();
  if (must_wake) wake_.notify_one();
  return true;
}

void LineWriter::Work() {
  pthread_setname_np(pthread_self(), "log");
  std::string lines;
  std::unique_lock lock(mutex_);
  for (;;) {
    if (gathers_) wake_.wait_for(lock, gathering_max_, [this] { return IsDue(); });
    is_asleep_ = waiting_.empty();
    wake_.wait(lock, [this] { return is_ending_ || !waiting_.empty(); });
    if (waiting_.empty()) return;
    lines.swap(waiting_);
    lock.unlock();
    write_(lines);
    lines.clear();
    lock.lock();
  }
}

}  // namespace base
