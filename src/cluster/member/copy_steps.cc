#include "cluster/member/copy_steps.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include "cluster/map/leader_plan.h"

namespace cluster::member {

using raft::MemberChange;
using raft::MemberId;
using raft::NodeId;
using replica::Health;

namespace {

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
  if (nodes.size() == kVotersMax) return nodes;
  for (const NodeId node : nodes) {
    if (const Host host = HostOf(view.hosts, node); host.IsActive() && host.is_there) return {node};
  }
  return {view.self};
}

bool ChangesHands(const CopyView& view) {
  return view.to_lead != view.self && view.members.IsVoter(MemberOn(view, view.to_lead));
}

std::vector<MemberChange> ChangesOf(const CopyView& view) {
  std::vector<NodeId> nodes = WhoShouldVote(view);
  if (!Contains(nodes, view.self)) {
    nodes.resize(std::min(nodes.size(), kVotersMax - 1));
    nodes.push_back(view.self);
  }
  std::vector<MemberId> voters;
  for (const NodeId node : nodes) voters.push_back(MemberOn(view, node));
  // Who votes already is counted as it is: with one of three away the other two must still be able to change.
  const auto is_ready = [&view](NodeId node) {
    return view.members.IsVoter(MemberOn(view, node)) || HealthOn(view, node) == Health::kInStep;
  };
  if (!std::ranges::all_of(nodes, is_ready)) voters = view.members.voters;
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
  return host.IsActive() && !host.is_lost && !HasWrongClock(host, hosts);
}

std::vector<NodeId> ChooseKeepers(const std::vector<NodeId>& placed, std::span<const Host> hosts, NodeId self) {
  std::vector<NodeId> keepers;
  const auto add = [&](const std::function<bool(const Host&)>& may) {
    for (const Host& host : hosts) {
      if (keepers.size() < kVotersMax && !Contains(keepers, host.id) && may(host)) keepers.push_back(host.id);
    }
  };
  const auto has_new_zone = [&](const Host& host) {
    return std::ranges::none_of(keepers, [&](NodeId node) { return HostOf(hosts, node).zone == host.zone; });
  };
  add([&](const Host& host) { return Contains(placed, host.id) && host.IsActive() && !host.is_lost; });
  add([&](const Host& host) { return host.IsActive() && host.is_there && !host.is_lost && has_new_zone(host); });
  add([&](const Host& host) { return host.IsActive() && host.is_there && !host.is_lost; });
  add([&](const Host& host) { return Contains(placed, host.id) && !host.IsRemoved() && !host.is_lost; });
  add(CanKeep);
  add([&](const Host& host) { return Contains(placed, host.id) && !host.IsRemoved(); });
  // A node that is named alone and has no copy would begin an empty one.
  if (keepers.size() < 2) add([self](const Host& host) { return host.id == self; });
  std::ranges::sort(keepers);
  return keepers;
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
