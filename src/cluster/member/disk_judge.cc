#include "cluster/member/disk_judge.h"

#include <algorithm>
#include <utility>

namespace cluster::member {

namespace {

// Of two nodes nobody can tell which is the odd one.
bool IsFarBehind(const Load& own, std::vector<std::uint64_t> others) {
  std::erase(others, 0);
  const auto is_much_quicker = [&own](std::uint64_t other) {
    return other / DiskJudge::kSlowerBy > own.disk_bytes_per_second;
  };
  return own.disk_holds_up && others.size() >= 2 &&
         2 * static_cast<std::size_t>(std::ranges::count_if(others, is_much_quicker)) > others.size();
}

}  // namespace

DiskPace DiskJudge::Look(base::SteadyTime now, const Load& own, std::vector<std::uint64_t> others) {
  if (!IsFarBehind(own, std::move(others))) {
    behind_since_.reset();
    if (now - slow_last_ >= (pace_ == DiskPace::kTooSlow ? kTooSlowHeld : kSlowHeld)) pace_ = DiskPace::kWell;
    return pace_;
  }
  if (!behind_since_) behind_since_ = now;
  if (pace_ == DiskPace::kWell) {
    if (now - *behind_since_ < kSlowAfter) return pace_;
    pace_ = DiskPace::kSlow;
    slow_since_ = now;
  }
  slow_last_ = now;
  if (now - slow_since_ >= too_slow_after_) pace_ = DiskPace::kTooSlow;
  return pace_;
}

}  // namespace cluster::member
