#include "sim/map_keeper.h"

#include <algorithm>
#include <string>
#include <variant>

#include "cluster/map/map_testing.h"

namespace sim {

using cluster::map::UserMap;
using raft::GroupId;
using raft::MemberChange;
using raft::MemberId;
using raft::Members;
using raft::NodeId;

namespace {

constexpr std::size_t kVoters = 3;

}  // namespace

void MapKeeper::Found() {
  std::vector<std::string> zones(nodes_.size());
  for (std::string& zone : zones) zone.assign(1, static_cast<char>('a' + world_.random.Below(3)));
  UserMap map = cluster::map::ClusterIn(zones, planner_.groups_count() + 1);
  for (auto& [partition, wanted] : map.partitions) {
    std::vector<NodeId> copies;
    for (const auto& [id, node] : nodes_) {
      if (node->disk().image().replicas.contains(partition)) copies.push_back(id);
    }
    if (copies.empty()) continue;
    wanted.copies = copies;
    first_[partition] = copies;
  }
  Replica replica = FirstReplica();
  replica.snapshot_state.map = std::make_shared<const UserMap>(std::move(map));
  Members& members = replica.snapshot.members;
  for (const auto& [id, node] : nodes_) {
    (members.voters.size() < kVoters ? members.voters : members.learners).push_back({id, planner_.NextLife()});
  }
  for (const MemberId member : members.All()) {
    replica.member = member;
    nodes_.at(member.node)->disk().image().replicas.emplace(kMapGroup, replica);
  }
}

const UserMap* MapKeeper::MapOf(NodeId node) const {
  const auto& members = nodes_.at(node)->members();
  const auto member = members.find(kMapGroup);
  return member == members.end() ? nullptr : member->second.state.map.get();
}

std::vector<NodeId> MapKeeper::CopiesOf(GroupId group, NodeId node) const {
  const UserMap* const map = MapOf(node);
  return map == nullptr ? std::vector<NodeId>() : map->partitions.at(group).copies;
}

void MapKeeper::Tick() {
  Node* const leader = planner_.Leader(kMapGroup);
  if (leader == nullptr || leader->IsPaused()) return;
  Guide(*leader);
  const UserMap& map = *leader->members().at(kMapGroup).state.map;
  Operate(*leader, map);
  for (const cluster::map::Move& move : cluster::map::Plan(map, Report())) Do(*leader, move);
}

// --- Its own group ---

void MapKeeper::Guide(Node& leader) {
  const Members members = leader.members().at(kMapGroup).members.back();
  if (members.IsJoint()) return;
  planner_.CollectRemoved(kMapGroup, members);
  if (!AddFollower(leader, members)) ReplaceDead(leader, members);
}

bool MapKeeper::AddFollower(Node& leader, const Members& members) {
  const std::vector<MemberId> all = members.All();
  for (const auto& [id, node] : nodes_) {
    const auto is_there = [&](MemberId member) { return member.node == id && planner_.Lives(kMapGroup, member); };
    if (std::ranges::any_of(all, is_there)) continue;
    if (!planner_.AddReplica(kMapGroup, {id, planner_.NextLife()})) continue;
    const MemberId follower = nodes_.at(id)->members().at(kMapGroup).id;
    leader.Change(kMapGroup, {{MemberChange::Kind::kLearner, follower}});
    return true;
  }
  return false;
}

void MapKeeper::ReplaceDead(Node& leader, const Members& members) {
  const auto is_dead = [&](MemberId member) { return !planner_.Lives(kMapGroup, member); };
  const auto learner = std::ranges::find_if(members.learners, is_dead);
  if (learner != members.learners.end()) {
    return leader.Change(kMapGroup, {{MemberChange::Kind::kRemove, *learner}});
  }
  const auto voter = std::ranges::find_if(members.voters, is_dead);
  const auto heir =
      std::ranges::find_if(members.learners, [&](MemberId member) { return planner_.HasCaughtUp(kMapGroup, member); });
  if (voter == members.voters.end() || heir == members.learners.end()) return;
  leader.Change(kMapGroup, {{MemberChange::Kind::kVoter, *heir}, {MemberChange::Kind::kRemove, *voter}});
}

// --- Plans ---

cluster::map::Reports MapKeeper::Report() const {
  cluster::map::Reports reports;
  for (const auto& [id, node] : nodes_) {
    reports.nodes[id].silent_for = std::chrono::seconds(node->is_up() && !node->IsPaused() ? 0 : 60);
  }
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    const GroupId group(i);
    const Node* const leader = planner_.Leader(group);
    if (leader == nullptr) continue;
    const Member& member = leader->members().at(group);
    cluster::map::PartitionReport& report = reports.partitions[group];
    report.leader = member.id.node;
    for (const MemberId id : member.members.back().All()) {
      if (planner_.HasCaughtUp(group, id)) report.copies.push_back(id.node);
    }
  }
  return reports;
}

void MapKeeper::Do(Node& leader, const cluster::map::Move& move) {
  if (const auto* const place = std::get_if<cluster::map::Place>(&move.what)) return Propose(leader, *place);
  const auto* const hand_over = std::get_if<cluster::map::HandOver>(&move.what);
  if (hand_over == nullptr) return;
  Node* const of_group = planner_.Leader(hand_over->partition);
  if (of_group == nullptr || of_group->IsPaused()) return;
  for (const MemberId id : of_group->members().at(hand_over->partition).members.back().voters) {
    if (id.node == hand_over->to) return of_group->Transfer(hand_over->partition, id);
  }
}

void MapKeeper::Operate(Node& leader, const UserMap& map) {
  using State = cluster::map::Node::State;
  for (const auto& [id, node] : map.nodes) {
    if (is_peace_ && node.state == State::kDraining) Propose(leader, cluster::map::SetState{id, State::kActive});
  }
  if (is_peace_ || !world_.random.OneIn(10)) return;
  const NodeId any(static_cast<std::uint32_t>(1 + world_.random.Below(nodes_.size())));
  switch (world_.random.Below(4)) {
    case 0:
      return Propose(leader, cluster::map::SetState{any, State::kDraining});
    case 1:
      return Propose(leader, cluster::map::SetState{any, State::kActive});
    case 2:
      return Propose(leader, cluster::map::SetWeight{any, static_cast<std::uint32_t>(50 + world_.random.Below(200))});
    default:
      return Propose(leader, cluster::map::Set{"motd", std::to_string(world_.random.Next())});
  }
}

void MapKeeper::Propose(Node& leader, const cluster::map::Entry& entry) {
  const std::uint64_t payload = world_.random.Next();
  world_.texts[payload] = cluster::map::Encode(entry);
  leader.Propose(kMapGroup, std::vector{payload});
}

// --- Peace ---

bool MapKeeper::IsInStep() const {
  if (!IsWhole()) return false;
  for (const auto& [id, node] : nodes_) {
    const auto member = node->members().find(kMapGroup);
    if (member == node->members().end() || member->second.state.applied < world_.oracle.Floor(kMapGroup)) return false;
  }
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    const Node* const leader = planner_.Leader(GroupId(i));
    if (leader == nullptr) return false;
    std::vector<NodeId> copies;
    for (const MemberId id : leader->members().at(GroupId(i)).members.back().voters) copies.push_back(id.node);
    std::ranges::sort(copies);
    if (copies != CopiesOf(GroupId(i), nodes_.begin()->first)) return false;
  }
  return true;
}

std::uint64_t MapKeeper::MovedCount() const {
  std::uint64_t count = 0;
  for (const auto& [group, copies] : first_) count += CopiesOf(group, nodes_.begin()->first) != copies ? 1 : 0;
  return count;
}

}  // namespace sim
