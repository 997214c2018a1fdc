#include "admin/cluster/cluster_warnings.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/commands/health_summary.h"
#include "admin/control/json_values.h"
#include "admin/readable.h"
#include "cluster/map/node_settings.h"
#include "cluster/member/copy_steps.h"

namespace admin {

namespace {

service::Finding FindingAboutNode(service::FindingCode code, raft::NodeId node, std::string detail) {
  return {.code = code, .subject = NodeName(node.value(), ""), .detail = std::move(detail)};
}

void AddFindingsOfNode(const cluster::member::Member& member, raft::NodeId node, const ClusterConfig& config,
                       service::Findings* findings) {
  const cluster::member::NodeFacts facts = member.FactsOf(node);
  const std::chrono::milliseconds off = std::chrono::abs(facts.clock_ahead);
  if (node != member.self() && facts.pulse && off >= cluster::member::kClockOff) {
    findings->push_back(
        FindingAboutNode(service::FindingCode::kClocksDiffer, node,
                         fmt::format("the clocks of node {} and this one differ by {} s; run an NTP client",
                                     node.value(), off.count() / 1000)));
  }
  if (facts.is_linked && facts.pulse && facts.pulse->disk != cluster::member::DiskPace::kWell) {
    findings->push_back(
        FindingAboutNode(service::FindingCode::kDiskSlow, node,
                         fmt::format("the disk of node {} is much slower than the others; see its log", node.value())));
  }
  // The pulse still arrives from a node that is too busy to answer `node.health`.
  if (facts.is_linked && facts.pulse && !facts.pulse->load.overload.empty()) {
    findings->push_back(
        {.code = service::FindingCode::kOverload, .detail = facts.pulse->load.overload, .node = node.value()});
  }
  const std::vector<std::string> keys = config.differences_of(node);
  if (keys.empty()) return;
  findings->push_back(FindingAboutNode(
      service::FindingCode::kConfigDiffers, node,
      fmt::format("the files of node {} differ from the cluster's configuration in {}; copy the values that `posthorn "
                  "cluster config` shows and reload, or run `posthorn cluster share` there if the files are right",
                  node.value(), fmt::join(keys, ", "))));
}

void AddFindingOfMap(const cluster::member::Member& member, bool needs_force, service::Findings* findings) {
  if (member.map().map().cluster == 0) {
    service::AddFinding(
        service::FindingCode::kNodeNotReached,
        "no other node has reached this one yet. If that lasts, check cluster.addresses, and check that `posthorn "
        "cluster status` on another node lists this one; if it does not, join again with an empty data_folder",
        findings);
  } else if (needs_force) {
    service::AddFinding(
        service::FindingCode::kQuorumLost,
        "all nodes run and are linked, but too many were restored from backups or rolled back to form a quorum. "
        "`posthorn cluster force` continues with the newest replica of each partition",
        findings);
  } else if (member.map().leader() == raft::MemberId()) {
    service::AddFinding(
        service::FindingCode::kMapLeaderless,
        "the cluster map has no leader and cannot change: a quorum of the voting nodes must be running and able to "
        "reach each other. If their addresses have changed, see `posthorn cluster addresses`",
        findings);
  }
}

std::vector<std::uint32_t> FullNodes(const ClusterHealth::Collected& health) {
  std::vector<std::uint32_t> full;
  for (const auto& [node, space] : health.spaces) {
    if (space.contains("forecast") && space.at("forecast") == "full") full.push_back(node);
  }
  return full;
}

std::string RemedyForNoLeader(const cluster::member::Member& member, const std::vector<std::uint32_t>& full) {
  if (!member.broken_links().empty()) return "repair the broken links, and start any node that is down";
  if (full.empty()) return "most of their voters are down: start those nodes, or see `posthorn cluster force`";
  return fmt::format(
      "too few of their voters run and have free space: start any node that is down, or run `posthorn mffs grow` "
      "where the volume is full (node {}). Only if most voters are lost for good, see `posthorn cluster force`",
      fmt::join(full, ", node "));
}

}  // namespace

std::string DescribeBrokenLink(cluster::member::BrokenLink link) {
  return fmt::format(
      "the link between node {} and node {} is broken, though both run: check firewalls and routes between them, in "
      "both directions",
      link.low.value(), link.high.value());
}

service::Findings FindingsOfSilentNodes(const cluster::member::Member& member) {
  service::Findings findings;
  if (const std::string why = member.WhyExcluded(); !why.empty()) {
    service::AddFinding(service::FindingCode::kNodeExcluded, "the cluster refuses this node, because " + why,
                        &findings);
    return findings;
  }
  const cluster::map::UserMap& map = member.map().map();
  for (const cluster::member::BrokenLink link : member.broken_links()) {
    findings.push_back({.code = service::FindingCode::kLinkBroken,
                        .subject = fmt::format("nodes {} and {}", link.low.value(), link.high.value()),
                        .detail = DescribeBrokenLink(link)});
  }
  for (const auto& [id, node] : map.nodes) {
    const cluster::member::NodeFacts facts = member.FactsOf(id);
    const std::string name = NodeName(id.value(), cluster::map::HostNameOf(map, id));
    if (facts.is_too_old) {
      findings.push_back(FindingAboutNode(service::FindingCode::kNodeTooOld, id,
                                          fmt::format("{} runs a release that is too old for this node; {}", name,
                                                      cluster::member::kRemedyForOldNode)));
      continue;
    }
    if (const auto until = cluster::map::MaintenanceEndOf(map, id)) {
      findings.push_back(FindingAboutNode(
          service::FindingCode::kNodeInMaintenance, id,
          fmt::format("{} is in maintenance until {}; `posthorn cluster resume {}` ends that", name,
                      std::string_view(JsonTime(base::WallTime(std::chrono::seconds(*until)))), id.value())));
      continue;
    }
    if (facts.is_linked || member.HasBrokenLink(id) || node.state == cluster::map::Node::State::kRemoved) continue;
    const raft::NodeId replacement = cluster::map::ReplacementOf(map, id);
    const std::string remedy =
        replacement == raft::NodeId()
            ? "check its process and the network; if its disk is lost, let an empty node join"
            : fmt::format("node {} replaces it: run `posthorn cluster remove {}`", replacement.value(), id.value());
    findings.push_back(FindingAboutNode(
        service::FindingCode::kNodeUnreachable, id,
        fmt::format("{} has been unreachable for {}; {}", name, ReadableDuration(facts.silent_for), remedy)));
  }
  return findings;
}

service::Findings FindingsOfCluster(const cluster::member::Member& member, const cluster::member::CopyCounts& counts,
                                    const ClusterConfig& config, bool needs_force,
                                    const ClusterHealth::Collected& health) {
  service::Findings findings = FindingsOfSilentNodes(member);
  if (!member.WhyExcluded().empty()) return findings;
  if (!member.failure().empty())
    service::AddFinding(service::FindingCode::kNodeFailed,
                        "this node is not taking part in the cluster: " + member.failure(), &findings);
  if (counts.lacks_second) {
    service::AddFinding(
        service::FindingCode::kSingleReplica,
        "only the coordinator has all mail: no other replica is in sync. With cluster.copies_min = 2, new mail is "
        "deferred until one is",
        &findings);
  }
  const std::vector<std::uint32_t> full = FullNodes(health);
  if ((member.Home() != raft::NodeId() || !full.empty()) && counts.led < counts.all) {
    service::AddFinding(
        service::FindingCode::kPartitionsLeaderless,
        fmt::format(
            "{} partitions have no leader: their users cannot log in, and mail for them is deferred. If that lasts, {}",
            counts.all - counts.led, RemedyForNoLeader(member, full)),
        &findings);
  }
  if (member.copies() == nullptr) {
    service::AddFinding(service::FindingCode::kNodeNeedsRestart,
                        "this node does not replicate mail to or from the other nodes until it is restarted",
                        &findings);
  }
  AddFindingOfMap(member, needs_force, &findings);
  for (const auto& [node, ignored] : member.map().map().nodes) AddFindingsOfNode(member, node, config, &findings);
  std::ranges::move(FindingsOfLosses(member), std::back_inserter(findings));
  service::AddFindings(service::FindingCode::kMovesBlocked, WarningsOfBlockedMoves(member), &findings);
  return findings;
}

}  // namespace admin
