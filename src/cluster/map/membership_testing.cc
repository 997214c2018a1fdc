#include "cluster/map/membership_testing.h"

#include <algorithm>

namespace cluster::map {

using raft::MemberChange;
using raft::MemberId;
using Kind = raft::MemberChange::Kind;

namespace {

std::optional<MemberId> MemberOn(NodeId node, const std::vector<MemberId>& members, const Group& group) {
  const auto found =
      std::ranges::find_if(members, [&](MemberId member) { return member.node == node && !group.is_lost(member); });
  return found == members.end() ? std::nullopt : std::optional(*found);
}

bool Contains(const std::vector<MemberId>& members, MemberId member) {
  return std::ranges::find(members, member) != members.end();
}

// One joint change: `voters` vote, the others of `stay` learn, and who is in neither goes.
std::optional<MemberStep> ChangeTo(const std::vector<MemberId>& voters, const std::vector<MemberId>& stay,
                                   const raft::Members& members) {
  std::vector<MemberChange> changes;
  for (const MemberId member : stay) {
    const bool votes = Contains(voters, member);
    if (votes != members.IsVoter(member)) changes.push_back({votes ? Kind::kVoter : Kind::kLearner, member});
  }
  for (const MemberId member : members.All()) {
    if (!Contains(stay, member) && !Contains(voters, member)) changes.push_back({Kind::kRemove, member});
  }
  if (changes.empty()) return std::nullopt;
  return ChangeMembers{std::move(changes)};
}

}  // namespace

std::optional<MemberStep> NextStep(const std::vector<NodeId>& wanted, const Group& group) {
  const raft::Members& members = group.members;
  const std::vector<MemberId> all = members.All();
  if (members.IsJoint()) return std::nullopt;
  std::vector<MemberId> stay;
  for (const NodeId node : wanted) {
    const auto member = MemberOn(node, all, group);
    if (!member) return ChangeMembers{{{Kind::kLearner, {node, group.next_life}}}};
    stay.push_back(*member);
  }
  // Who votes already is counted as it is: with one of three away the other two must still be able to change.
  const auto must_wait = [&](MemberId member) { return !members.IsVoter(member) && !group.is_in_step(member); };
  if (std::ranges::any_of(stay, must_wait)) return std::nullopt;
  const bool has_three = stay.size() == Limits::kCopiesMax;
  if (Contains(stay, group.leader)) return ChangeTo(has_three ? stay : std::vector{group.leader}, stay, members);
  for (const MemberId heir : stay) {
    if (members.IsVoter(heir) && group.is_in_step(heir)) return HandOverTo{heir};
  }
  if (!has_three) return std::nullopt;  // It votes alone, and nobody could take that over.
  // None of them votes yet: the leader stays in one's place until it has an heir.
  return ChangeTo({stay[0], stay[1], group.leader}, stay, members);
}

}  // namespace cluster::map
