// DiskLoad: how busy and how fast the disk of a volume is. This is the only place where that is measured.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "base/clock.h"

namespace mffs {

// The writer reports each write. The answers are read by:
//   IsBehind()                        cleaning and ReadGate, which step back for writes
//   BytesUnnoticed()                  LowPriorityQueue, which lets only that much delay an urgent record
//   has_spare_time()                  smtp::Admission, which stores bulk and suspect mail only then
//   IsSaturated(), bytes_per_second() cluster::member::DiskJudge, which compares the disk with those of other nodes
// The thresholds are in base/slow_thresholds.h.
//
// Thread: one shard; has_spare_time() on any. Borrows the clock. If the clock stands still, the disk is infinitely
// fast.
class DiskLoad {
 public:
  explicit DiskLoad(const base::Clock* clock) : clock_(clock) {}

  // A write has just ended. Returns its service time, which leaves out the time that it waited behind another write.
  std::chrono::nanoseconds Written(std::uint64_t bytes, base::SteadyTime begun);
  // A commit is one or more writes that were submitted together.
  void CountCommit() { total_.commits += 1; }
  // The bytes that are queued or in flight.
  void SetBacklog(std::uint64_t bytes) { has_spare_time_.store(bytes <= BytesUnnoticed(), std::memory_order_relaxed); }

  // The disk is writing nearly all the time, and its commits are slow.
  bool IsSaturated() const;
  // It was saturated within the last slow::kBehindFor.
  bool IsBehind() const { return clock_->SteadyNow() < behind_until_; }
  // How much it writes within slow::kUnnoticedDelay, or within the time of a flush if that is longer.
  std::uint64_t BytesUnnoticed() const;
  // The backlog is no larger than that.
  bool has_spare_time() const { return has_spare_time_.load(std::memory_order_relaxed); }
  // The throughput while it writes, in the last window that had a write; 0 before that.
  std::uint64_t bytes_per_second() const { return bytes_per_second_; }

  std::uint64_t commits() const { return total_.commits; }
  std::uint64_t bytes_written() const { return total_.bytes; }
  std::chrono::nanoseconds writing_time() const { return total_.writing_time; }

 private:
  using Seconds = std::chrono::duration<double>;
  struct Totals {
    std::uint64_t commits = 0;
    std::uint64_t bytes = 0;
    std::chrono::nanoseconds writing_time{0};
  };

  void EndWindow(base::SteadyTime end);
  void AddToRegression(double bytes, Seconds took);

  const base::Clock* const clock_;
  Totals total_;
  base::SteadyTime last_write_end_ = clock_->SteadyNow();
  std::atomic<bool> has_spare_time_{true};

  // A window ends between two writes, so that it holds the whole time of each write that it counts.
  base::SteadyTime window_begin_ = last_write_end_;
  Totals before_window_;
  bool was_saturated_ = false;  // In the last window.
  std::uint64_t bytes_per_second_ = 0;
  base::SteadyTime behind_until_ = base::SteadyTime::min();

  // A moving linear regression of service time over bytes. Its slope is the time for a byte, and its intercept the time
  // for a flush, which every write takes however small it is.
  double mean_bytes_ = 0;
  Seconds mean_time_{0};
  double variance_ = 0;    // Of the bytes.
  double covariance_ = 0;  // Of bytes and seconds.
};

}  // namespace mffs
