#include "mffs/write/disk_load.h"

#include <algorithm>
#include <limits>

#include "base/moving_average.h"
#include "base/slow_thresholds.h"

namespace mffs {

std::chrono::nanoseconds DiskLoad::Written(std::uint64_t bytes, base::SteadyTime begun) {
  const base::SteadyTime now = clock_->SteadyNow();
  const base::SteadyTime start = std::max(begun, last_write_end_);
  // An idle time ends the window, so that it cannot hide a slow write that follows it.
  if (start - last_write_end_ >= base::slow::kWindow) EndWindow(start);
  last_write_end_ = now;
  const std::chrono::nanoseconds took = now - start;
  total_.bytes += bytes;
  total_.writing_time += took;
  if (now - window_begin_ >= base::slow::kWindow) EndWindow(now);
  AddToRegression(static_cast<double>(bytes), took);
  return took;
}

bool DiskLoad::IsSaturated() const {
  // If no write has ended for a while, the disk is either idle or in the middle of a very long write.
  return was_saturated_ && (!has_spare_time() || clock_->SteadyNow() - last_write_end_ < base::slow::kWindow);
}

std::uint64_t DiskLoad::BytesUnnoticed() const {
  constexpr double kSecondsPerByteMin = 1e-12;  // No device is that fast, so a smaller slope means that size is free.
  if (covariance_ <= variance_ * kSecondsPerByteMin) return std::numeric_limits<std::uint64_t>::max();
  const Seconds per_byte(covariance_ / variance_);
  const Seconds flush = mean_time_ - mean_bytes_ * per_byte;
  return static_cast<std::uint64_t>(std::max<Seconds>(base::slow::kUnnoticedDelay, flush) / per_byte);
}

void DiskLoad::EndWindow(base::SteadyTime end) {
  const Seconds writing = total_.writing_time - before_window_.writing_time;
  const auto bytes = static_cast<double>(total_.bytes - before_window_.bytes);
  const std::uint64_t commits = total_.commits - before_window_.commits;
  was_saturated_ =
      writing >= base::slow::kBusyShare * (end - window_begin_) && writing >= base::slow::kCommit * commits;
  if (was_saturated_) behind_until_ = end + base::slow::kBehindFor;
  if (writing.count() > 0) bytes_per_second_ = static_cast<std::uint64_t>(bytes / writing.count());
  window_begin_ = end;
  before_window_ = total_;
}

void DiskLoad::AddToRegression(double bytes, Seconds took) {
  constexpr double kWeight = 1.0 / base::slow::kSamples;
  if (mean_bytes_ > 0) {
    const double more_bytes = bytes - mean_bytes_;
    variance_ = (1 - kWeight) * (variance_ + kWeight * more_bytes * more_bytes);
    covariance_ = (1 - kWeight) * (covariance_ + kWeight * more_bytes * (took - mean_time_).count());
  }
  mean_bytes_ = base::MovingAverage(mean_bytes_, bytes, base::slow::kSamples);
  mean_time_ = base::MovingAverage(mean_time_, took, base::slow::kSamples);
}

}  // namespace mffs
