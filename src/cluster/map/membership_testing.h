// For simulations: what a partition's leader changes next, so that its group comes to lie where the user map says.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <variant>
#include <vector>

#include "cluster/map/user_map.h"
#include "raft/types.h"

namespace cluster::map {

struct ChangeMembers {
  std::vector<raft::MemberChange> changes;
  friend bool operator==(const ChangeMembers&, const ChangeMembers&) = default;
};
// The leader itself is to go, or is to vote no more.
struct HandOverTo {
  raft::MemberId heir;
  friend bool operator==(const HandOverTo&, const HandOverTo&) = default;
};
using MemberStep = std::variant<ChangeMembers, HandOverTo>;

struct Group {
  raft::Members members;
  raft::MemberId leader;                           // Who asks.
  std::function<bool(raft::MemberId)> is_in_step;  // Has all, but for what is on its way.
  std::function<bool(raft::MemberId)> is_lost;     // With its disk: its node needs a new member.
  std::uint32_t next_life = 1;                     // Greater than any that the group has given.
};

// New members learn first. When all of them are in step, one joint change makes them voters and lets the others go: so
// there are never fewer copies than before. A group has three voters or one, never two, which would stop when either
// dies. Nothing: all is as it should be, or somebody has to catch up first.
std::optional<MemberStep> NextStep(const std::vector<NodeId>& wanted, const Group& group);

}  // namespace cluster::map
