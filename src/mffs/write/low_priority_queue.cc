#include "mffs/write/low_priority_queue.h"

#include <cstdint>
#include <limits>
#include <utility>

#include "mffs/format/block_builder.h"

namespace mffs {

void LowPriorityQueue::Add(std::size_t lane, AppendRequest* request) {
  lanes_[lane].PushBack(request);
  waiting_ += 1;
}

void LowPriorityQueue::LetIn(const std::function<void(std::size_t lane, AppendRequest* request)>& enter) {
  const std::uint64_t bytes_max = IsNeeded() ? 2 * load_->BytesUnnoticed() : std::numeric_limits<std::uint64_t>::max();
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

RequestList LowPriorityQueue::TakeAll(std::size_t lane) {
  RequestList all = std::move(lanes_[lane]);
  for (const AppendRequest* request = all.front(); request != nullptr; request = request->next) waiting_ -= 1;
  return all;
}

}  // namespace mffs
