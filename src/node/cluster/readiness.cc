#include "node/cluster/readiness.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "admin/cluster/cluster_warnings.h"
#include "gateway/router.h"
#include "node/cluster/fronts.h"
#include "node/cluster/join_gate.h"
#include "node/node_parts.h"

namespace node {
namespace {

using cluster::member::Member;

// Part of the pulse's format: of the coordinator's reasons, only one that begins like this concerns readers.
constexpr std::string_view kMailboxesUnavailable = "mailboxes cannot be served: ";

bool StandsInTheWay(std::string_view storage_trouble, admin::ReadyFor what) {
  return what == admin::ReadyFor::kAll ? !storage_trouble.empty() : storage_trouble.starts_with(kMailboxesUnavailable);
}

std::optional<std::string> WhyOwnStorageIsNotReady(const Node::Parts& parts, admin::ReadyFor what) {
  const std::optional<std::string> why = WhyStorageIsNotReady(parts);
  return why && StandsInTheWay(*why, what) ? why : std::nullopt;
}

// Empty if this node is an end of none.
std::string OwnBrokenLinks(const Member& member) {
  std::string text;
  for (const cluster::member::BrokenLink link : member.broken_links()) {
    if (link.EndsAt(member.self())) text += "; " + admin::DescribeBrokenLink(link);
  }
  return text;
}

std::optional<std::string> WhyCoordinatorIsNotReady(const cluster::member::Cluster& cluster, admin::ReadyFor what) {
  const Member* const member = cluster.member();
  if (member == nullptr) {
    return cluster.trouble().empty() ? "this node is joining its cluster"
                                     : "this node cannot take part in its cluster: " + cluster.trouble();
  }
  if (const std::string why = member->WhyExcluded(); !why.empty())
    return "the cluster refuses this node, because " + why;
  const raft::NodeId home = member->Home().value_or(raft::NodeId());
  const cluster::member::NodeFacts facts = member->FactsOf(home);
  if (!facts.is_linked) {
    const std::string links = OwnBrokenLinks(*member);
    return "this node reaches no coordinator" +
           (links.empty() ? ": it is cut off, or none is elected now; see `posthorn cluster status`" : links);
  }
  if (!facts.pulse || !StandsInTheWay(facts.pulse->why_not_ready, what)) return std::nullopt;
  return fmt::format("the coordinator, node {}, is not ready: {}", home.value(), facts.pulse->why_not_ready);
}

// Partitions that have no leader at all are no reason: every node would fail its health check, and the load balancer
// would shut out the users of all the other partitions too.
std::optional<std::string> WhyLeadersAreOutOfReach(const Node::Parts& parts) {
  const Member* const member = parts.cluster->member();
  if (member == nullptr || parts.router == nullptr || !member->HasBrokenLink(member->self())) return std::nullopt;
  const auto unled = std::ranges::count_if(gateway::MailboxPartitions(*parts.log), [&](replog::PartitionId partition) {
    return parts.router->leaders().Of(partition) == gateway::kNobody;
  });
  if (unled == 0) return std::nullopt;
  return fmt::format("this node reaches no leader of {} partitions{}", unled, OwnBrokenLinks(*member));
}

}  // namespace

std::optional<std::string> WhyNotReady(const Node::Parts& parts, admin::ReadyFor what) {
  // A gateway relays without accounts.
  const JoinGate& gate = *parts.join_gate;
  const bool relays = gate.reason() == JoinGate::Reason::kNoAccount && !parts.config.relay_domains.empty();
  if (gate.WasClosed() && !relays && gate.reason() != JoinGate::Reason::kUnconfirmedSite) return gate.why();
  const bool has_other_coordinator = parts.cluster->PassesOn();
  std::optional<std::string> why =
      has_other_coordinator ? WhyCoordinatorIsNotReady(*parts.cluster, what) : WhyOwnStorageIsNotReady(parts, what);
  // A node that only proxies connections makes no calls to leaders.
  const bool runs_sessions = !has_other_coordinator || TakesAsFront(parts);
  return why || !runs_sessions ? why : WhyLeadersAreOutOfReach(parts);
}

std::optional<std::string> WhyStorageIsNotReady(const Node::Parts& parts) {
  if (const auto failure = parts.store->index_failure(); failure.has_value()) {
    return std::string(kMailboxesUnavailable) + failure->message();
  }
  const mffs::VolumeStatus status = parts.volume->Status();
  if (status.read_only) return "the volume is read-only: " + status.read_only_reason;
  const auto admitted = parts.log->Admit(mffs::Stream::kTransit, 0);
  if (!admitted) return admitted.error().message();
  if (status.space_level == mffs::SpaceLevel::kNewRefused) {
    return fmt::format("the volume is full: {} of {} bytes are in use, and new mail is refused; purge mail",
                       status.space.live_bytes, status.space.capacity_bytes);
  }
  return std::nullopt;
}

}  // namespace node
