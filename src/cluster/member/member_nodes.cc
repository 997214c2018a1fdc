// What the operator says of nodes: their weight, and that they are drained, removed, replaced or lost for good.
#include <algorithm>
#include <optional>
#include <ranges>
#include <set>
#include <utility>

#include "async/deadline.h"
#include "base/log.h"
#include "cluster/map/node_settings.h"
#include "cluster/member/founding.h"
#include "cluster/member/member.h"
#include "cluster/replica/restored_replica.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using raft::NodeId;
using State = map::Node::State;

namespace {

constexpr std::chrono::milliseconds kMapFollowsMax{5000};
constexpr std::chrono::seconds kSurveyWaitMax{2};

// A force keeps the map of its own node. One from a backup lacks the queues that were opened since, and so their mail.
Result<> CheckThatNoSurvivorHasNewerMap(const Member& member, const std::vector<NodeId>& nodes) {
  for (const NodeId node : nodes) {
    const std::optional<Pulse> pulse = member.FactsOf(node).pulse;
    if (!pulse || pulse->map_life >= kFirstLifeOfRestored || pulse->map_applied <= member.map().applied()) continue;
    return Error(Errc::kInvalid, "this node has the cluster map of a backup, and node " + std::to_string(node.value()) +
                                     " has a newer one; run the command there");
  }
  return {};
}

Result<> CheckThatAnotherServes(const map::UserMap& map, NodeId node) {
  const auto stays = [&](const auto& row) { return row.first != node && map::IsInService(map, row.first); };
  if (std::ranges::any_of(map.nodes, stays)) return {};
  return Error(Errc::kDenied, "no other node would be left to serve clients; add a node, or return one to service");
}

}  // namespace

Task<Result<>> Member::SetState(NodeId node, State state) {
  const auto& nodes = map_->map().nodes;
  if (state != State::kActive && nodes.contains(node)) CO_RETURN_IF_ERROR(CheckThatAnotherServes(map_->map(), node));
  const auto is_so = [this, node, state] {
    const auto found = map_->map().nodes.find(node);
    return found == map_->map().nodes.end() ? state == State::kRemoved : found->second.state == state;
  };
  // So a command that was stopped can be given again.
  if (node != NodeId() && node <= map_->map().last_node && state == State::kRemoved && is_so()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await Enter(map::SetState{.node = node, .state = state}));
  const base::SteadyTime end = world_.clock->SteadyNow() + kMapFollowsMax;
  while (!is_so() && world_.clock->SteadyNow() < end) co_await map_->WaitFor(kMapFollowsMax);
  co_return Result<>();
}

Task<Result<>> Member::SetWeight(NodeId node, std::uint32_t weight) {
  CO_RETURN_IF_ERROR(co_await Enter(map::SetWeight{.node = node, .weight = weight}));
  co_await AwaitNewestMap();
  co_return Result<>();
}

Task<Result<>> Member::SetMaintenance(NodeId node, std::optional<std::chrono::seconds> duration) {
  const std::string name = "node " + std::to_string(node.value());
  const auto found = map_->map().nodes.find(node);
  if (found == map_->map().nodes.end()) co_return Error(Errc::kNotFound, "there is no " + name);
  if (!duration) co_return co_await Set(map::SetMaintenance(node, std::nullopt));
  if (found->second.state != State::kActive) {
    co_return Error(Errc::kDenied, name + " is drained or removed, so its replicas do not stay there");
  }
  CO_RETURN_IF_ERROR(CheckThatAnotherServes(map_->map(), node));
  const auto until = static_cast<map::UnixSeconds>(base::SecondsOf(world_.clock->WallNow() + *duration));
  co_return co_await Set(map::SetMaintenance(node, until));
}

// On the node that serves. What fails is tried again. Queues that may have mail are ended by their leaders.
Task<void> Member::GiveAndEndQueues() {
  const map::UserMap& map = map_->map();
  const auto is_removed = [](const auto& row) { return row.second.state == State::kRemoved; };
  if (!map.Spreads() && std::ranges::none_of(map.nodes, is_removed)) co_return;
  std::vector<map::Entry> entries;
  for (const auto& [id, partition] : map.partitions) {
    if (!map::IsOfNodeQueue(id) || map.IsOpen(id)) continue;
    // Its only voter has died, or has lost its volume, while it began.
    const bool is_unled =
        partition.copies.size() > 1 && copies_->reports().Of(replog::PartitionId(id.value())).led == nullptr;
    if (partition.is_closing || is_unled) entries.emplace_back(map::End{id});
  }
  for (const auto& [id, node] : map.nodes) {
    if (map.LacksQueue(id)) entries.emplace_back(map::GiveQueue{id});
  }
  for (map::Entry& entry : entries) {
    if (!co_await Enter(std::move(entry))) co_return;
  }
}

// Likewise.
Task<void> Member::ForgetRemoved() {
  const auto& nodes = map_->map().nodes;
  const std::vector<raft::MemberId> keep_map = map_->members().All();
  const auto removed = std::ranges::find_if(nodes, [&keep_map](const auto& row) {
    return row.second.state == State::kRemoved &&
           std::ranges::find(keep_map, row.first, &raft::MemberId::node) == keep_map.end();
  });
  if (removed == nodes.end()) co_return;
  const NodeId node = removed->first;
  if (copies_->Count().MayHaveCopies(node)) co_return;
  // It could tell nobody what has become of that mail.
  if (const NodeFacts facts = FactsOf(node); facts.is_linked && facts.pulse && facts.pulse->attempts > 0) co_return;
  if (!co_await Enter(map::Forget{node})) co_return;
  base::LogInfo("cluster_node_removed", {{"node", node.value()}});
}

// Into the map, so that it is known also while the node is down. What fails is tried again.
Task<void> Member::PublishHostName() {
  const map::UserMap& map = map_->map();
  const bool is_known = !map.nodes.contains(self()) || map::HostNameOf(map, self()) == world_.hostname;
  if (is_known || map_->leader() == raft::MemberId()) co_return;
  base::Ignore(co_await Enter(map::SetHostName(self(), world_.hostname)));
}

Task<bool> Member::TendNodeSettings() {
  std::set<NodeId> linked;
  for (const member::Host& host : Hosts()) {
    // One that others still reach needs no successor.
    if (host.is_there || HasBrokenLink(host.id)) linked.insert(host.id);
  }
  const auto now = static_cast<map::UnixSeconds>(base::SecondsOf(world_.clock->WallNow()));
  std::vector<map::Set> settings = map::NextNodeSettings(map_->map(), linked, now);
  for (const map::Set& setting : settings) {
    if (!co_await Set(setting)) break;
  }
  co_return settings.empty();
}

// An operator resumes a node right after starting it, when the others may not have heard it yet.
void Member::NoteEndsOfMaintenance() {
  for (auto& [node, end] : maintenance_ends_) end = std::min(end, world_.clock->SteadyNow());
  for (const auto& [id, node] : map_->map().nodes) {
    if (map::IsInMaintenance(map_->map(), id)) maintenance_ends_[id] = base::SteadyTime::max();
  }
}

bool Member::IsSilentForGood(NodeId node) const {
  if (node == self() || map::IsInMaintenance(map_->map(), node)) return false;
  const auto heard = heard_.find(node);
  base::SteadyTime last = heard == heard_.end() ? started_at_ : heard->second.at;
  if (const auto end = maintenance_ends_.find(node); end != maintenance_ends_.end()) last = std::max(last, end->second);
  if (world_.clock->SteadyNow() - last >= world_.lost_after) return true;
  if (links_->IsOpen(node)) return false;
  const NodeId successor = map::SuccessorOf(map_->map(), node);
  if (successor == self()) return copies_ != nullptr && !copies_->shuns_leads();
  const auto of_successor = heard_.find(successor);
  return of_successor != heard_.end() && links_->IsOpen(successor) && !of_successor->second.pulse.shuns_leads;
}

Task<bool> Member::NeedsForce() {
  if (copies_ == nullptr || Home() != NodeId() || map_->map().settings.contains(map::kForcedSetting)) co_return false;
  std::vector<NodeId> nodes;
  for (const member::Host& host : Hosts()) {
    if (!host.is_there) co_return false;
    nodes.push_back(host.id);
  }
  const auto survivors = co_await async::WithDeadline(copies_->FindSurvivors(std::move(nodes)), kSurveyWaitMax);
  // A partition without any copy is being founded.
  const auto is_stuck = [](const Survivors& left) { return left.lacks_majority && left.best != NodeId(); };
  co_return survivors && *survivors&& std::ranges::any_of(**survivors, is_stuck);
}

bool Member::ReachesMajorityOfMap() const {
  const std::vector<raft::MemberId>& voters = map_->members().voters;
  const auto is_there = [this](raft::MemberId voter) {
    const NodeFacts facts = FactsOf(voter.node);
    return facts.is_linked && facts.pulse && facts.pulse->map_life == voter.life;
  };
  return 2 * static_cast<std::size_t>(std::ranges::count_if(voters, is_there)) > voters.size();
}

Task<Result<>> Member::Force(ForceMode mode) {
  if (const std::string why = WhyExcluded(); !why.empty())
    co_return Error(Errc::kDenied, "this node would become a second cluster, because " + why);
  if (copies_ == nullptr || map_->map().cluster == 0) {
    co_return Error(Errc::kInvalid, "this node has no replicas of the cluster's mail; run the command on another node");
  }
  map::Force force{.by = self(), .lost = {}};
  std::vector<NodeId> left;
  for (const member::Host& host : Hosts()) {
    (host.id == self() || host.is_there ? left : force.lost).push_back(host.id);
  }
  if (mode == ForceMode::kRestored && !force.lost.empty()) co_return Error(Errc::kBusy, "a node cannot be reached");
  ASSIGN_OR_CO_RETURN(const std::vector<Survivors> survivors, co_await copies_->FindSurvivors(left));
  const bool is_stuck =
      std::ranges::any_of(survivors, &Survivors::lacks_majority) || map_->map().settings.contains(map::kForcedSetting);
  if (!is_stuck) {
    co_return Error(Errc::kDenied,
                    "the cluster still has a quorum; `posthorn cluster remove` removes a node that is lost");
  }
  if (replica::RestoredStateOf(map_->members().voters)) CO_RETURN_IF_ERROR(CheckThatNoSurvivorHasNewerMap(*this, left));
  const auto is_gone = [mode](const Survivors& one) {
    return one.best == NodeId() && !(mode == ForceMode::kRestored && replog::IsOfNodeQueue(one.partition));
  };
  if (const auto gone = std::ranges::count_if(survivors, is_gone); gone > 0 && mode != ForceMode::kBeginsEmpty) {
    co_return Error(Errc::kInvalid,
                    "the surviving nodes have no replica of " + std::to_string(gone) +
                        " partitions; start another node, or give --begin-empty to give up their accounts and mail");
  }
  // Before the copies change: the lost nodes must not speak of them any more, whenever this one crashes.
  if (ReachesMajorityOfMap()) {
    CO_RETURN_IF_ERROR(co_await Enter(force));
    co_await AwaitNewestMap();
  } else {
    map::UserMap next = map_->map();
    CO_RETURN_IF_ERROR(map::Apply(force, &next));
    CO_RETURN_IF_ERROR(co_await map_->BeginAlone(std::move(next)));
  }
  FollowMap();
  // A restored cluster has lost no node, so its operator has nothing to do.
  if (mode == ForceMode::kRestored) co_return Result<>();
  base::LogWarning("cluster_forced",
                   {{"lost_nodes", force.lost.size()},
                    {"note", "the surviving nodes form a new quorum; the others must join again, empty"}});
  co_return Result<>();
}

}  // namespace cluster::member
