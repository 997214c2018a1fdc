#include "cluster/member/disk_judge.h"

#include <algorithm>
#include <utility>

#include "base/slow_thresholds.h"

namespace cluster::member {

namespace {

// Of two nodes nobody can tell which is the odd one.
bool IsFarBehind(const Load& own, std::vector<std::uint64_t> others) {
  std::erase(others, 0);
  const auto is_much_quicker = [&own](std::uint64_t other) {
    return other / base::slow::kSlowerThanPeersBy > own.disk_bytes_per_second;
  };
  return own.disk_holds_up && others.size() >= 2 &&
         2 * static_cast<std::size_t>(std::ranges::count_if(others, is_much_quicker)) > others.size();
}

}  // namespace

DiskPace DiskJudge::Look(base::SteadyTime now, const Load& own, std::vector<std::uint64_t> others) {
  if (!IsFarBehind(own, std::move(others))) {
    behind_since_.reset();
    const auto held = pace_ == DiskPace::kTooSlow ? base::slow::kNodeTooSlowFor : base::slow::kNodeSlowFor;
    if (now - slow_last_ >= held) pace_ = DiskPace::kWell;
    return pace_;
  }
  if (!behind_since_) behind_since_ = now;
  if (pace_ == DiskPace::kWell) {
    if (now - *behind_since_ < base::slow::kNodeSlowAfter) return pace_;
    pace_ = DiskPace::kSlow;
    slow_since_ = now;
  }
  slow_last_ = now;
  if (now - slow_since_ >= too_slow_after_) pace_ = DiskPace::kTooSlow;
  return pace_;
}

}  // namespace cluster::member
