#include "cluster/member/map_members.h"

#include <algorithm>

namespace cluster::member {

using raft::MemberChange;
using raft::MemberId;
using raft::NodeId;
using Kind = raft::MemberChange::Kind;

namespace {

struct Council {
  const map::UserMap& map;
  const raft::Members& members;
  const MemberId leader;
  const std::map<NodeId, MapNode>& nodes;

  MapNode Of(NodeId node) const {
    const auto found = nodes.find(node);
    return found == nodes.end() ? MapNode{} : found->second;
  }
  bool BelongsHere(NodeId node) const {
    const auto found = map.nodes.find(node);
    return found != map.nodes.end() && found->second.state != map::Node::State::kRemoved;
  }
  // Its node has lost it, and has another one by now, or none: this one never comes back.
  bool IsLostForGood(MemberId member) const {
    const MapNode node = Of(member.node);
    return member != leader && node.is_linked && node.life != member.life;
  }
  bool Follows(NodeId node) const { return BelongsHere(node) || (Of(node).is_linked && Of(node).has_copies); }
  bool IsDead(MemberId member) const { return !Follows(member.node) || IsLostForGood(member); }
  bool CanVote(MemberId member) const {
    return BelongsHere(member.node) && !IsDead(member) &&
           (member == leader || (Of(member.node).is_linked && Of(member.node).is_in_step));
  }

  // As many as vote now and are well stay; the others' places go to those who are there.
  std::vector<MemberId> Voters() const {
    std::vector<MemberId> voters{leader};
    const auto add = [&](const std::vector<MemberId>& from, auto may) {
      for (const MemberId member : from) {
        if (member != leader && BelongsHere(member.node) && may(member)) voters.push_back(member);
      }
    };
    // One that is away keeps its vote until somebody else can take it: without it the others would be fewer.
    add(members.voters, [&](MemberId member) { return !IsDead(member) && !Of(member.node).is_lost; });
    add(members.learners, [&](MemberId member) { return CanVote(member); });
    add(members.voters, [&](MemberId member) { return !IsDead(member) && Of(member.node).is_lost; });
    add(members.voters, [&](MemberId member) { return IsDead(member); });
    const std::size_t most = std::min(voters.size(), kMapVotersMax);
    voters.resize(most - (most + 1) % 2);  // An odd number.
    return voters;
  }
};

std::optional<MapStep> InviteOne(const Council& council, std::uint32_t next_life) {
  const std::vector<MemberId> all = council.members.All();
  for (const auto& [id, node] : council.map.nodes) {
    const MapNode known = council.Of(id);
    const bool is_member =
        std::ranges::any_of(all, [&](MemberId member) { return member.node == id && !council.IsDead(member); });
    if (is_member || !council.Follows(id) || !known.is_linked) continue;
    return Invitation{.member = {id, next_life}, .life_now = known.life};
  }
  return std::nullopt;
}

}  // namespace

std::optional<MapStep> NextMapStep(const map::UserMap& map, const raft::Members& members, MemberId leader,
                                   const std::map<NodeId, MapNode>& nodes, std::uint32_t next_life) {
  if (members.IsJoint()) return std::nullopt;
  const Council council{map, members, leader, nodes};
  if (!council.BelongsHere(leader.node)) {
    const auto may_lead = [&](MemberId id) { return id != leader && council.CanVote(id); };
    const auto heir = std::ranges::find_if(members.voters, may_lead);
    if (heir != members.voters.end()) return HandOverMap{*heir};
    const auto learner = std::ranges::find_if(members.learners, may_lead);
    if (learner != members.learners.end()) return ChangeMap{{{Kind::kVoter, *learner}}};
    return InviteOne(council, next_life);
  }
  if (council.Of(leader.node).has_broken_link) {
    const auto reaches_all = [&](MemberId id) { return council.CanVote(id) && !council.Of(id.node).has_broken_link; };
    const auto heir = std::ranges::find_if(members.voters, reaches_all);
    if (heir != members.voters.end()) return HandOverMap{*heir};
  }
  const std::vector<MemberId> voters = council.Voters();
  std::vector<MemberChange> changes;
  for (const MemberId member : members.All()) {
    const bool votes = std::ranges::find(voters, member) != voters.end();
    if (!votes && council.IsDead(member)) {
      changes.push_back({Kind::kRemove, member});
    } else if (votes != members.IsVoter(member)) {
      changes.push_back({votes ? Kind::kVoter : Kind::kLearner, member});
    }
  }
  if (!changes.empty()) return ChangeMap{std::move(changes)};
  return InviteOne(council, next_life);
}

}  // namespace cluster::member
