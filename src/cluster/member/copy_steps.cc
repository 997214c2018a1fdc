#include "cluster/member/copy_steps.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "cluster/map/leader_plan.h"
#include "cluster/map/zones.h"

namespace cluster::member {

using raft::MemberChange;
using raft::MemberId;
using raft::NodeId;
using replica::Health;

namespace {

constexpr std::uint32_t kArrivalsMax = 64;  // A node fetches some of them at a time, while the others change members.

std::span<const NodeId> PlacedIn(const map::UserMap& map, map::PartitionId partition) {
  const auto row = map.partitions.find(partition);
  return row == map.partitions.end() ? std::span<const NodeId>() : std::span(row->second.copies);
}

// One that this node's map does not have yet is active, and not there.
Host HostOf(std::span<const Host> hosts, NodeId node) {
  const auto found = std::ranges::find(hosts, node, &Host::id);
  return found == hosts.end() ? Host{.id = node, .is_there = false} : *found;
}

bool CanKeep(const Host& host) {
  return host.is_there && !host.IsRemoved();
}

bool NeedsCopy(const CopyView& view, const Host& host) {
  return CanKeep(host) && (!view.is_spread || Contains(view.placed, host.id));
}

// Zero: none. A node whose volume was lost has two for a while: then the one that speaks.
MemberId MemberOn(const CopyView& view, NodeId node) {
  MemberId best;
  for (const auto& [member, health] : view.health) {
    if (member.node != node) continue;
    const bool is_as_good = best != MemberId() && health == view.health.at(best);
    if (best == MemberId() || health > view.health.at(best) || (is_as_good && view.members.IsVoter(member))) {
      best = member;
    }
  }
  return best;
}

Health HealthOn(const CopyView& view, NodeId node) {
  const MemberId member = MemberOn(view, node);
  return member == MemberId() ? Health::kSilent : view.health.at(member);
}

bool IsGone(const CopyView& view, MemberId member) {
  const bool is_forgotten =
      member.node <= view.last_node && std::ranges::find(view.hosts, member.node, &Host::id) == view.hosts.end();
  if (is_forgotten || HostOf(view.hosts, member.node).IsRemoved()) return true;
  if (view.is_spread && !Contains(view.placed, member.node)) return true;
  return member != MemberOn(view, member.node) && HealthOn(view, member.node) != Health::kSilent;
}

// Who is to lead comes first.
std::vector<NodeId> WhoShouldVote(const CopyView& view) {
  std::vector<NodeId> nodes = view.placed;
  const NodeId first = view.to_lead == NodeId() ? view.self : view.to_lead;
  std::ranges::sort(nodes, {}, [first](NodeId node) { return std::pair(node != first, node); });
  if (nodes.size() >= kVotersMax) return nodes;
  for (const NodeId node : nodes) {
    if (const Host host = HostOf(view.hosts, node); host.IsInService() && host.is_there) return {node};
  }
  return {view.self};
}

bool ChangesHands(const CopyView& view) {
  return view.to_lead != view.self && view.members.IsVoter(MemberOn(view, view.to_lead));
}

std::vector<MemberChange> ChangesOf(const CopyView& view) {
  std::vector<NodeId> nodes = WhoShouldVote(view);
  if (!Contains(nodes, view.self)) {
    if (nodes.size() >= kVotersMax) nodes.pop_back();
    nodes.push_back(view.self);
  }
  std::vector<MemberId> voters;
  for (const NodeId node : nodes) voters.push_back(MemberOn(view, node));
  // Who votes already is counted as it is: with one of three away the other two must still be able to change.
  const auto is_ready = [&view](NodeId node) {
    return view.members.IsVoter(MemberOn(view, node)) || HealthOn(view, node) == Health::kInStep;
  };
  const auto is_silent = [&view](NodeId node) { return HealthOn(view, node) == Health::kSilent; };
  const bool keeps_quorum = 2 * std::ranges::count_if(nodes, is_silent) < std::ssize(nodes);
  if (!keeps_quorum || !std::ranges::all_of(nodes, is_ready)) voters = view.members.voters;
  std::vector<MemberChange> changes;
  for (const auto& [member, health] : view.health) {
    const bool votes = std::ranges::find(voters, member) != voters.end();
    if (!votes && IsGone(view, member)) {
      changes.push_back({MemberChange::Kind::kRemove, member});
    } else if (votes != view.members.IsVoter(member)) {
      changes.push_back({votes ? MemberChange::Kind::kVoter : MemberChange::Kind::kLearner, member});
    }
  }
  return changes;
}

std::uint8_t DrawbackOf(const Host& host, bool is_placed) {
  if ((is_placed ? host.IsActive() : host.IsInService()) && !host.is_lost) return 0;
  if (is_placed && !host.is_lost) return 1;
  return host.is_there ? 2 : 3;
}

// Mailbox partitions get their first three replicas by following partition 0, so that has to wait for them.
bool AllowsFiveKeepers(const map::UserMap& map) {
  const auto has_three = [](const auto& row) {
    return map::IsOfNodeQueue(row.first) || row.second.copies.size() >= kVotersMax;
  };
  return map.Version() >= map::kVersionWithFiveVoters && std::ranges::all_of(map.partitions, has_three);
}

bool IsAboutToHandOver(const std::vector<NodeId>& placed, std::span<const Host> hosts, NodeId self) {
  const auto can_succeed = [hosts](NodeId node) {
    const Host host = HostOf(hosts, node);
    return host.is_there && !host.shuns_leads && IsFitToServe(host, hosts);
  };
  return Contains(placed, self) && DrawbackOf(HostOf(hosts, self), true) > 0 &&
         std::ranges::any_of(placed, can_succeed);
}

}  // namespace

bool HasWrongClock(const Host& host, std::span<const Host> hosts) {
  std::size_t others = 0;
  std::size_t off = 0;
  for (const Host& other : hosts) {
    if (other.id == host.id || !other.is_there) continue;
    others += 1;
    if (std::chrono::abs(other.clock_ahead - host.clock_ahead) >= kClockOff) off += 1;
  }
  return others >= 2 && 2 * off > others;
}

bool IsFitToServe(const Host& host, std::span<const Host> hosts) {
  return host.IsInService() && !host.is_lost && !HasWrongClock(host, hosts);
}

std::vector<NodeId> ChooseKeepers(const std::vector<NodeId>& placed, std::span<const Host> hosts, NodeId self,
                                  const map::UserMap& map) {
  // A leader that is about to hand over must not take the vote from the successor that it has chosen.
  if (placed.size() > kVotersMax && IsAboutToHandOver(placed, hosts, self)) return placed;
  std::vector<NodeId> nodes;
  std::vector<map::Candidate> candidates;
  for (const Host& host : hosts) {
    const bool is_placed = Contains(placed, host.id);
    if (host.IsRemoved() || !(is_placed || host.is_there)) continue;
    nodes.push_back(host.id);
    candidates.push_back({.zone = host.zone,
                          .drawback = DrawbackOf(host, is_placed),
                          .votes = is_placed,
                          .leads = host.id == self,
                          .is_reachable = host.is_there});
  }
  std::vector<NodeId> keepers;
  for (const std::size_t position :
       map::ChooseVoters(std::move(candidates), AllowsFiveKeepers(map), map::PreferredZoneOf(map))) {
    keepers.push_back(nodes[position]);
  }
  // A node that is named alone and has no copy would begin an empty one.
  const bool is_known = std::ranges::find(hosts, self, &Host::id) != hosts.end();
  if (keepers.size() < 2 && is_known && !Contains(keepers, self)) keepers.push_back(self);
  std::ranges::sort(keepers);
  return keepers;
}

bool IsSpread(const map::UserMap& map, map::PartitionId partition) {
  if (map::IsOnEveryNode(partition) || !map.Spreads()) return false;
  if (map::IsOfNodeQueue(partition)) return true;
  // Up to three it grows with the first, which is quicker than the planner.
  const std::span<const NodeId> placed = PlacedIn(map, partition);
  return placed.size() == kVotersMax || !std::ranges::includes(PlacedIn(map, map::PartitionId(0)), placed);
}

std::vector<NodeId> KeepersToFollow(const map::UserMap& map, map::PartitionId partition) {
  const std::span<const NodeId> of_first = PlacedIn(map, map::PartitionId(0));
  // In a cluster that shrinks, the mailboxes wait until the first partition is back to three voters.
  if (of_first.size() > map.CopiesMaxOf(partition)) return {};
  return {of_first.begin(), of_first.end()};
}

std::chrono::seconds SilenceOf(const Host& host) {
  if (host.is_lost) return map::PlannerOptions().lost_after;
  const bool is_well = host.is_there && !host.shuns_leads && !host.is_in_maintenance;
  return is_well ? std::chrono::seconds(0) : map::PlannerOptions().doubted_after;
}

std::vector<map::Move> PlanPlacements(const map::UserMap& map, const map::Reports& reports) {
  std::vector<map::Move> moves = map::Plan(map, reports, {.arrivals_max = kArrivalsMax, .hand_overs_max = 0});
  std::erase_if(moves, [](const map::Move& move) { return !std::holds_alternative<map::Place>(move.what); });
  return moves;
}

NodeId WhoShouldLead(const LeadChoice& choice, std::span<const Host> hosts) {
  if (!choice.has_own_leader && Contains(choice.able, choice.home)) return choice.home;
  const auto best = std::ranges::min_element(choice.able, {}, [&](NodeId node) {
    const Host host = HostOf(hosts, node);
    return std::tuple(host.shuns_leads, host.is_slow, !Contains(choice.placed, node), !IsFitToServe(host, hosts),
                      node != choice.home, map::RankOf(map::PartitionId(choice.partition.value()), node));
  });
  return best == choice.able.end() ? NodeId() : *best;
}

std::optional<CopyStep> NextCopyStep(const CopyView& view) {
  const std::vector alone{view.self};
  // From the first copy on the map names others, and a node that lost its volume must not begin a second, empty group.
  if (view.copy == MemberId()) {
    return view.placed == alone && view.keepers == alone ? std::optional<CopyStep>(FoundGroup{}) : std::nullopt;
  }
  if (!view.leads || view.members.IsJoint() || view.placed.empty() || view.keepers.empty()) return std::nullopt;
  if (ChangesHands(view)) return std::nullopt;
  if (view.placed != view.keepers && (view.keepers.size() > 1 || view.keepers == alone)) {
    return PlaceCopies{view.keepers};
  }
  for (const Host& host : view.hosts) {
    if (NeedsCopy(view, host) && MemberOn(view, host.id) == MemberId()) return InviteCopy{host.id};
  }
  if (std::vector<MemberChange> changes = ChangesOf(view); !changes.empty()) return ChangeCopies{std::move(changes)};
  for (const Host& host : view.hosts) {
    if (view.asks_silent && NeedsCopy(view, host) && HealthOn(view, host.id) == Health::kSilent)
      return InviteCopy{host.id};
  }
  return std::nullopt;
}

bool IsSettled(const CopyView& view) {
  if (!view.leads || view.members.IsJoint() || view.placed != view.keepers || ChangesHands(view)) return false;
  const std::vector<NodeId> voters = WhoShouldVote(view);
  const auto votes = [&view](NodeId node) { return view.members.IsVoter(MemberOn(view, node)); };
  const auto lacks = [&view](const Host& host) {
    return NeedsCopy(view, host) && HealthOn(view, host.id) != Health::kInStep;
  };
  return voters.size() == view.members.voters.size() && std::ranges::all_of(voters, votes) &&
         std::ranges::none_of(view.hosts, lacks) &&
         std::ranges::none_of(view.health, [&view](const auto& row) { return IsGone(view, row.first); });
}

std::optional<replog::PartitionId> NextToErase(const Trash& trash) {
  constexpr std::chrono::days kKept{7};
  const auto oldest = std::ranges::min_element(trash.copies, {}, [](const auto& row) { return row.second; });
  if (oldest == trash.copies.end()) return std::nullopt;
  const bool is_due = trash.is_clock_trusted && trash.now - oldest->second >= kKept;
  return is_due || trash.is_room_needed ? std::optional(oldest->first) : std::nullopt;
}

}  // namespace cluster::member
