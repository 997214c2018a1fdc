// BacklogPace: how many entries a member that is behind gets at a time. docs/design/cluster.md, "Slow disks"
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "raft/types.h"

namespace cluster::replica {

// It begins with few, and doubles with each acknowledgement that comes soon: a quick member must get more than its
// partition takes in meanwhile, or it would never catch up. After a late one it begins anew.
//
// A value; pure. Of one member of one group.
class BacklogPace {
 public:
  static constexpr std::size_t kLeast = 32;
  static constexpr std::uint32_t kSoonTicks = 5;

  // Of `count` entries behind `after`, for a member that has acknowledged all up to `have`.
  std::size_t Allow(raft::Index after, std::size_t count, raft::Index have, std::uint32_t tick) {
    if (after > have) return 0;
    const bool is_soon = tick - sent_tick_ <= kSoonTicks;
    if (entries_ == 0 || have > had_) {
      entries_ = is_soon ? std::clamp(2 * entries_, kLeast, kMost) : kLeast;
      had_ = have;
      sent_tick_ = tick;
    }
    return std::min(count, entries_);
  }

 private:
  static constexpr std::size_t kMost = 8192;

  std::size_t entries_ = 0;
  raft::Index had_;
  std::uint32_t sent_tick_ = 0;
};

}  // namespace cluster::replica
