// DiskJudge: whether this node's disk holds the cluster up. docs/design/cluster.md, "Slow disks"
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.h"
#include "cluster/member/words.h"

namespace cluster::member {

// A disk is slow when writes wait for it although it does a small part of what most others do. That all are at their
// limits says nothing against one. What was found holds for a while: a disk that has been relieved looks well.
//
// A value: no I/O, no clock.
class DiskJudge {
 public:
  // `too_slow_after`: of being slow.
  explicit DiskJudge(std::chrono::seconds too_slow_after) : too_slow_after_(too_slow_after) {}

  // About once a second. `others`: Load::disk_bytes_per_second of the other nodes.
  DiskPace Look(base::SteadyTime now, const Load& own, std::vector<std::uint64_t> others);
  DiskPace pace() const { return pace_; }

 private:
  const std::chrono::seconds too_slow_after_;
  DiskPace pace_ = DiskPace::kWell;
  std::optional<base::SteadyTime> behind_since_;  // Without a break.
  base::SteadyTime slow_since_;
  base::SteadyTime slow_last_;
};

}  // namespace cluster::member
