// How nodes leave a cluster: drained, removed, or lost for good.
#include <algorithm>
#include <ranges>
#include <utility>

#include "base/log.h"
#include "cluster/member/member.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using raft::NodeId;
using State = map::Node::State;

namespace {

constexpr std::chrono::milliseconds kMapFollowsMax{5000};
// Nodes may have joined of which this one has not heard. Their certificates must name nobody who comes later.
constexpr std::uint32_t kNodeNumbersPassedOver = 100;

// As if all others had been removed, and their copies had come here.
Result<map::UserMap> WithOneNode(map::UserMap map, NodeId self) {
  RETURN_IF_ERROR(map::Apply(map::SetState{.node = self, .state = State::kActive}, &map));
  std::vector<NodeId> others;
  for (const auto& [id, node] : map.nodes) {
    if (id != self) others.push_back(id);
  }
  for (const NodeId node : others) {
    if (map.nodes.at(node).state == State::kRemoved) continue;
    RETURN_IF_ERROR(map::Apply(map::SetState{.node = node, .state = State::kRemoved}, &map));
  }
  for (auto& [id, partition] : map.partitions) partition.copies = {self};
  for (const NodeId node : others) RETURN_IF_ERROR(map::Apply(map::Forget{node}, &map));
  RETURN_IF_ERROR(map::Apply(map::Set{.name = kForcedSetting, .value = "yes"}, &map));
  map.tokens.clear();
  map.last_node = NodeId(map.last_node.value() + kNodeNumbersPassedOver);
  return map;
}

}  // namespace

Task<Result<>> Member::SetState(NodeId node, State state) {
  const auto& nodes = map_->map().nodes;
  const auto stays = [node](const auto& row) { return row.first != node && row.second.state == State::kActive; };
  if (state != State::kActive && nodes.contains(node) && std::ranges::none_of(nodes, stays)) {
    co_return Error(Errc::kDenied, "no other node would be left to serve; let one join, or undrain one");
  }
  const auto is_so = [this, node, state] {
    const auto found = map_->map().nodes.find(node);
    return found == map_->map().nodes.end() ? state == State::kRemoved : found->second.state == state;
  };
  // So a command that was stopped can be given again.
  if (nodes.contains(node) && state == State::kRemoved && is_so()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await Enter(map::SetState{.node = node, .state = state}));
  const base::SteadyTime end = world_.clock->SteadyNow() + kMapFollowsMax;
  while (!is_so() && world_.clock->SteadyNow() < end) co_await map_->WaitFor(kMapFollowsMax);
  co_return Result<>();
}

// On the node that serves, which knows the members of all groups. What fails is tried again.
Task<void> Member::ForgetRemoved() {
  const auto& nodes = map_->map().nodes;
  const std::vector<raft::MemberId> keep_map = map_->members().All();
  const auto removed = std::ranges::find_if(nodes, [&keep_map](const auto& row) {
    return row.second.state == State::kRemoved &&
           std::ranges::find(keep_map, row.first, &raft::MemberId::node) == keep_map.end();
  });
  if (removed == nodes.end()) co_return;
  const NodeId node = removed->first;
  const CopyCounts counts = copies_->Count();
  if (counts.led < counts.all || counts.nodes.contains(node)) co_return;
  // The map gives each node that joins queue partitions, which no log has.
  std::vector<map::Entry> entries;
  for (const auto& [id, partition] : map_->map().partitions) {
    const std::vector<replog::PartitionId>& real = world_.hosting.partitions;
    if (partition.is_closing && std::ranges::find(real, replog::PartitionId(id.value())) == real.end()) {
      entries.emplace_back(map::End{id});
    }
  }
  entries.emplace_back(map::Forget{node});
  for (map::Entry& entry : entries) {
    if (!co_await Enter(std::move(entry))) co_return;
  }
  base::LogInfo("cluster_node_removed", {{"node", node.value()}});
}

Task<Result<>> Member::Force() {
  if (copies_ == nullptr || map_->map().cluster == 0) {
    co_return Error(Errc::kInvalid, "this node has no copies of the cluster's mail; give the command at another one");
  }
  if (Home() != NodeId() || copies_->ReachesMajority()) {
    co_return Error(Errc::kDenied,
                    "enough nodes run for the cluster to go on by itself; `posthorn cluster remove` takes out one "
                    "that is lost");
  }
  if (const std::size_t lacking = copies_->CountLacking(); lacking > 0) {
    co_return Error(Errc::kInvalid, "this node has no copy of " + std::to_string(lacking) +
                                        " partitions; give the command at another one, or restore a backup");
  }
  ASSIGN_OR_CO_RETURN(map::UserMap alone, WithOneNode(map_->map(), self()));
  // Before the copies change: the others must not speak of them any more, whenever this node crashes.
  CO_RETURN_IF_ERROR(co_await map_->BeginAlone(std::move(alone)));
  FollowMap();
  base::LogWarning("cluster_forced", {{"note", "this node goes on alone; all others have to join anew, empty"}});
  co_return Result<>();
}

}  // namespace cluster::member
