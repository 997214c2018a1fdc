#include "node/cluster/mail_router.h"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/map/user_map.h"
#include "gateway/router.h"
#include "node/cluster/cluster.h"
#include "node/cluster/fronts.h"
#include "node/node_parts.h"

namespace node {
namespace {

using replog::PartitionId;

static_assert(gateway::call::kVersionsOfCalls.back() <= cluster::map::kNewestVersion,
              "an RPC of a new version needs cluster::map::kNewestVersion raised");

async::Task<base::Result<std::string>> SendTo(Node::Parts* parts, gateway::NodeNumber node, std::string question) {
  cluster::member::Member* const member = parts->cluster->member();
  if (member == nullptr) co_return base::Error(base::Errc::kBusy, "this node is not taking part in its cluster yet");
  co_return co_await member->AskOfMailboxes(raft::NodeId(node.value()), std::move(question));
}

// Only a node with replicas has leaders elsewhere to tell it to.
gateway::NodeNumber OwnNodeNumber(const Node::Parts* parts) {
  return gateway::NodeNumber(parts->replicas->node().value());
}

async::Task<base::Result<>> ConfirmLead(Node::Parts* parts, PartitionId partition) {
  if (parts->cluster == nullptr || !parts->cluster->IsHosting()) co_return base::Result<>();
  co_return co_await parts->replicas->Confirm(partition);
}

std::optional<gateway::CommitPoint> CommitOf(const Node::Parts* parts, PartitionId partition) {
  const auto commit = parts->replicas == nullptr ? std::nullopt : parts->replicas->CommitOf(partition);
  if (!commit) return std::nullopt;
  return gateway::CommitPoint{.term = commit->term.value(), .index = commit->last.value()};
}

// Only a node with replicas has leaders elsewhere.
async::Task<bool> AwaitCommit(Node::Parts* parts, PartitionId partition, gateway::CommitPoint commit) {
  // Enough for a flush of the own disk. After that the leader is the quicker way.
  constexpr std::chrono::milliseconds kPatience{100};
  return parts->replicas->AwaitCommit(partition, {.term = raft::Term(commit.term), .last = raft::Index(commit.index)},
                                      kPatience);
}

bool DependsOnWitness(const Node::Parts* parts, PartitionId partition) {
  return parts->replicas != nullptr && parts->replicas->DependsOnWitness(partition);
}

async::Task<void> AwaitCalls(gateway::Router* router, PartitionId partition) {
  std::vector only{partition};
  co_await router->leaders().AwaitCalls(gateway::Leaders::Calls::kAll, std::move(only));
}

void NoteLeader(Node::Parts* parts, PartitionId partition, cluster::member::Mailboxes::Lead lead) {
  gateway::Leaders& leaders = parts->router->leaders();
  const bool is_here = lead.leader == parts->replicas->node();
  leaders.Set(partition, is_here ? gateway::kThisNode : gateway::NodeNumber(lead.leader.value()), lead.has_copy);
  leaders.SetIsInStep(partition, lead.is_in_step);
}

}  // namespace

void MakeRouter(Node::Parts* parts) {
  if (!MayHavePartInCluster(parts->config)) return;
  parts->router =
      std::make_unique<gateway::Router>(gateway::Router::World{.executor = parts->executor(),
                                                               .log = parts->log.get(),
                                                               .store = parts->store.get(),
                                                               .clock = parts->world.clock,
                                                               .send = std::bind_front(SendTo, parts),
                                                               .queue = parts->queue.get(),
                                                               .on_change = std::bind_front(TellFrontsOfChange, parts),
                                                               .recent = &parts->recent,
                                                               .own_number = std::bind_front(OwnNodeNumber, parts)});
  parts->router->leaders().SetConfirming({.ask = std::bind_front(ConfirmLead, parts),
                                          .commit_of = std::bind_front(CommitOf, parts),
                                          .await_commit = std::bind_front(AwaitCommit, parts),
                                          .depends_on_witness = std::bind_front(DependsOnWitness, parts)});
  if (parts->replicas != nullptr) AwaitLeaders(parts);
}

void AwaitLeaders(Node::Parts* parts) {
  gateway::Leaders& leaders = parts->router->leaders();
  parts->router->site_lease().Require();
  leaders.SetServes(false);
  leaders.SetRunsSiteQueue(false);
  for (const PartitionId partition : gateway::MailboxPartitions(*parts->log)) {
    leaders.Set(partition, gateway::kNobody, parts->replicas->EndOf(partition).has_value());
  }
}

cluster::member::Mailboxes MailboxesOf(Node::Parts* parts) {
  gateway::Router* const router = parts->router.get();
  store::MailStore* const store = parts->store.get();
  return {.led_by = std::bind_front(NoteLeader, parts),
          .await_calls = std::bind_front(AwaitCalls, router),
          .answer = [router](std::string question) { return router->server().Answer(std::move(question)); },
          .take_up_work = [store] { return store->TakeUpWork(); },
          .raise_ids = [store](PartitionId partition) { return store->RaiseIds(partition); },
          .lack_scram_keys = [store] { return store->AccountsWithoutScramKeys() > 0; },
          .others_lack_scram_keys = [router](bool lack) { router->SetOthersLackScramKeys(lack); }};
}

}  // namespace node
