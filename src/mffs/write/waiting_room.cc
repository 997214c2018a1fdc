#include "mffs/write/waiting_room.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "mffs/format/block_builder.h"

namespace mffs {

void WaitingRoom::Written(std::size_t bytes, base::SteadyTime begun, base::SteadyTime now) {
  const Seconds took = now - std::max(begun, written_);
  written_ = now;
  if (!std::exchange(has_writes_, true)) {
    bytes_ = static_cast<double>(bytes);
    took_ = took;
    return;
  }
  const double more_bytes = static_cast<double>(bytes) - bytes_;
  const Seconds longer = took - took_;
  bytes_ += kWeight * more_bytes;
  took_ += kWeight * longer;
  variance_ = (1 - kWeight) * (variance_ + kWeight * more_bytes * more_bytes);
  covariance_ = (1 - kWeight) * (covariance_ + kWeight * more_bytes * longer.count());
}

WaitingRoom::Seconds WaitingRoom::TimeUnnoticed() const {
  constexpr Seconds kLeast{0.001};
  // Where the regression line meets a write without bytes.
  const Seconds flush = covariance_ > 0 ? took_ - Seconds(bytes_ * covariance_ / variance_) : took_;
  return std::max(kLeast, flush);
}

std::uint64_t WaitingRoom::BytesIn(Seconds time) const {
  // A nanosecond for a kilobyte: no device is that fast.
  constexpr double kSecondsPerByteLeast = 1e-12;
  if (covariance_ <= variance_ * kSecondsPerByteLeast) return std::numeric_limits<std::uint64_t>::max();
  return static_cast<std::uint64_t>(time.count() * variance_ / covariance_);
}

void WaitingRoom::Add(std::size_t lane, AppendRequest* request) {
  lanes_[lane].PushBack(request);
  waiting_ += 1;
}

void WaitingRoom::LetIn(const std::function<void(std::size_t lane, AppendRequest* request)>& enter) {
  const std::uint64_t bytes_max = IsNeeded() ? BytesAtOnce() : std::numeric_limits<std::uint64_t>::max();
  std::uint64_t bytes = 0;
  const auto fits = [&](const RequestList& lane) {
    return !lane.empty() && (bytes == 0 || bytes + RecordBytes(*lane.front()) <= bytes_max);
  };
  for (std::size_t passed_over = 0; waiting_ > 0 && passed_over < lanes_.size();) {
    last_lane_ = (last_lane_ + 1) % lanes_.size();
    RequestList& lane = lanes_[last_lane_];
    if (fits(lane)) {
      passed_over = 0;
      waiting_ -= 1;
      bytes += RecordBytes(*lane.front());
      enter(last_lane_, lane.PopFront());
    } else {
      passed_over += 1;
    }
  }
}

RequestList WaitingRoom::TakeAll(std::size_t lane) {
  RequestList all = std::move(lanes_[lane]);
  for (const AppendRequest* request = all.front(); request != nullptr; request = request->next) waiting_ -= 1;
  return all;
}

}  // namespace mffs
