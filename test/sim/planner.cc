#include "sim/planner.h"

#include <algorithm>
#include <ranges>

#include "cluster/map/membership_testing.h"

namespace sim {

using raft::GroupId;
using raft::MemberChange;
using raft::MemberId;
using raft::Members;
using raft::NodeId;

Replica FirstReplica() {
  Replica replica;
  replica.state = {raft::Term(1), {}, raft::Index(1)};
  replica.snapshot = {raft::Index(1), raft::Term(1), {}};
  replica.snapshot_state.applied = raft::Index(1);
  replica.log = Log(raft::Index(1));
  replica.records.Install(raft::Term(1), raft::Index(1));
  return replica;
}

void Planner::Found(std::uint32_t voters) {
  ++last_life_;
  for (std::uint32_t i = 1; i <= groups_count_; ++i) {
    Replica replica = FirstReplica();
    auto place = nodes_.begin();
    std::advance(place, i % nodes_.size());
    for (std::uint32_t k = 0; k < voters; ++k) {
      replica.snapshot.members.voters.push_back({place->first, last_life_});
      if (++place == nodes_.end()) place = nodes_.begin();
    }
    for (const MemberId member : replica.snapshot.members.voters) {
      replica.member = member;
      nodes_.at(member.node)->disk().image().replicas.emplace(GroupId(i), replica);
    }
  }
}

Node* Planner::Leader(GroupId group) const {
  Node* leader = nullptr;
  raft::Term term;
  for (const auto& [id, node] : nodes_) {
    if (!node->is_up()) continue;
    const auto member = node->members().find(group);
    if (member == node->members().end() || !member->second.serves || member->second.term < term) continue;
    leader = node.get();
    term = member->second.term;
  }
  return leader;
}

bool Planner::Lives(GroupId group, MemberId id) const {
  const auto& replicas = nodes_.at(id.node)->disk().image().replicas;
  const auto replica = replicas.find(group);
  return replica != replicas.end() && replica->second.member == id;
}

bool Planner::HasCaughtUp(GroupId group, MemberId id) const {
  return Lives(group, id) && nodes_.at(id.node)->disk().image().replicas.at(group).snapshot.index > raft::Index() &&
         nodes_.at(id.node)->disk().image().replicas.at(group).log.last() >= world_.oracle.Floor(group);
}

bool Planner::IsWhole(GroupId group) const {
  const Node* const leader = Leader(group);
  if (leader == nullptr) return false;
  const Members& members = leader->members().at(group).members.back();
  return !members.IsJoint() && members.voters.size() == 3 && std::ranges::all_of(members.voters, [&](MemberId id) {
    if (!HasCaughtUp(group, id)) return false;
    const auto& of_node = nodes_.at(id.node)->members();
    const auto member = of_node.find(group);
    return member != of_node.end() && member->second.members.back() == members;
  });
}

void Planner::Tick() {
  for (std::uint32_t i = 1; i <= groups_count_; ++i) {
    Node* const leader = Leader(GroupId(i));
    if (leader != nullptr && !leader->IsPaused()) Guide(GroupId(i), *leader);
  }
}

void Planner::Guide(GroupId group, Node& leader) {
  const Members members = leader.members().at(group).members.back();
  for (const MemberId id : members.All()) seen_.emplace(group, id);
  if (members.IsJoint()) return;
  CollectRemoved(group, members);
  // Who was elected during the change that removes it leads for a moment.
  if (!leader.members().contains(group)) return;
  if (wanted_) return DoWhatIsWanted(group, leader, members);
  if (members.learners.empty() || (members.voters.size() == 1 && members.learners.size() == 1)) {
    AddLearner(group, leader, members);
  } else {
    Promote(group, leader, members);
  }
}

// On a node that has no member, or one that was given up.
void Planner::AddLearner(GroupId group, Node& leader, const Members& members) {
  const bool is_short =
      members.voters.size() < 3 || std::ranges::any_of(members.voters, [&](MemberId id) { return !Lives(group, id); });
  if (!is_short && (!moves_ || !world_.random.OneIn(20))) return;
  std::vector<NodeId> free;
  for (const auto& [id, node] : nodes_) {
    if (node->is_up() && !node->IsPaused() && !node->disk().image().replicas.contains(group)) free.push_back(id);
  }
  if (free.empty()) return;
  const MemberId learner{free[world_.random.Below(free.size())], ++last_life_};
  Replica replica;
  replica.member = learner;
  nodes_.at(learner.node)->AddReplica(group, replica);
  leader.Change(group, {{MemberChange::Kind::kLearner, learner}});
}

bool Planner::AddReplica(GroupId group, MemberId id) {
  Node& node = *nodes_.at(id.node);
  if (!node.is_up() || node.IsPaused() || node.disk().image().replicas.contains(group)) return false;
  Replica replica;
  replica.member = id;
  node.AddReplica(group, replica);
  return true;
}

void Planner::DoWhatIsWanted(GroupId group, Node& leader, const Members& members) {
  const MemberId self = leader.members().at(group).id;
  const std::vector<NodeId> wanted = wanted_(group, self.node);
  if (wanted.empty()) return;
  const std::uint32_t next_life = last_life_ + 1;
  const auto step = cluster::map::NextStep(wanted, {.members = members,
                                                    .leader = self,
                                                    .is_in_step = [&](MemberId id) { return HasCaughtUp(group, id); },
                                                    .is_lost = [&](MemberId id) { return !Lives(group, id); },
                                                    .next_life = next_life});
  if (!step) return;
  if (const auto* const hand_over = std::get_if<cluster::map::HandOverTo>(&*step)) {
    return leader.Transfer(group, hand_over->heir);
  }
  const std::vector<MemberChange>& changes = std::get<cluster::map::ChangeMembers>(*step).changes;
  // A new member must be there before it is told of.
  if (changes[0].member.life == next_life && !AddReplica(group, {changes[0].member.node, NextLife()})) return;
  leader.Change(group, changes);
}

void Planner::Promote(GroupId group, Node& leader, const Members& members) {
  const MemberId self = leader.members().at(group).id;
  std::vector<MemberChange> changes;
  for (const MemberId learner : members.learners) {
    if (!Lives(group, learner)) return leader.Change(group, {{MemberChange::Kind::kRemove, learner}});
    if (!HasCaughtUp(group, learner)) return;
    changes.push_back({MemberChange::Kind::kVoter, learner});
  }
  std::vector<MemberId> others = members.voters;
  std::erase(others, self);
  // One goes for each that comes, and there may be two learners.
  for (std::size_t voters = members.voters.size() + members.learners.size(); voters > 3 && !others.empty(); --voters) {
    const auto dead = std::ranges::find_if(others, [&](MemberId id) { return !Lives(group, id); });
    const MemberId leaves = dead != others.end() ? *dead : others[world_.random.Below(others.size())];
    changes.push_back({MemberChange::Kind::kRemove, leaves});
    std::erase(others, leaves);
  }
  leader.Change(group, std::move(changes));
}

// Some are left standing for a while: a member that nobody told that it was removed must harm nobody.
void Planner::CollectRemoved(GroupId group, const Members& members) {
  const std::vector<MemberId> all = members.All();
  for (const auto& [id, node] : nodes_) {
    if (!node->is_up() || node->IsPaused()) continue;
    const auto member = node->members().find(group);
    if (member == node->members().end() || std::ranges::find(all, member->second.id) != all.end()) continue;
    // A learner whose change was refused goes too.
    const bool was_member = seen_.contains({group, member->second.id});
    if (world_.random.OneIn(was_member ? 5 : 10)) node->RemoveReplica(group);
  }
}

}  // namespace sim
