#include "admin/cluster/cluster_warnings.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/commands/health_summary.h"
#include "admin/control/json_values.h"
#include "admin/readable.h"
#include "cluster/map/node_settings.h"
#include "cluster/member/copy_steps.h"

namespace admin {

namespace {

void AddWarningsOfNode(const cluster::member::Member& member, raft::NodeId node, const ClusterConfig& config,
                       std::vector<std::string>* warnings) {
  const cluster::member::NodeFacts facts = member.FactsOf(node);
  const std::chrono::milliseconds off = std::chrono::abs(facts.clock_ahead);
  if (node != member.self() && facts.pulse && off >= cluster::member::kClockOff) {
    warnings->push_back(fmt::format("the clocks of node {} and this one differ by {} s; run an NTP client",
                                    node.value(), off.count() / 1000));
  }
  if (facts.is_linked && facts.pulse && facts.pulse->disk != cluster::member::DiskPace::kWell) {
    warnings->push_back(fmt::format("the disk of node {} is much slower than the others; see its log", node.value()));
  }
  if (facts.is_linked && facts.pulse && !facts.pulse->load.overload.empty()) {
    warnings->push_back(fmt::format("node {}: {}", node.value(), facts.pulse->load.overload));
  }
  const std::vector<std::string> keys = config.differences_of(node);
  if (keys.empty()) return;
  warnings->push_back(fmt::format("the files of node {} differ from the cluster's configuration in {}", node.value(),
                                  fmt::join(keys, ", ")));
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

std::vector<std::string> WarningsOfSilentNodes(const cluster::member::Member& member) {
  if (const std::string why = member.WhyExcluded(); !why.empty())
    return {"the cluster refuses this node, because " + why};
  const cluster::map::UserMap& map = member.map().map();
  std::vector<std::string> warnings;
  for (const cluster::member::BrokenLink link : member.broken_links()) warnings.push_back(DescribeBrokenLink(link));
  for (const auto& [id, node] : map.nodes) {
    const cluster::member::NodeFacts facts = member.FactsOf(id);
    if (facts.is_too_old) {
      warnings.push_back(fmt::format("{} runs a release that is too old for this node; {}",
                                     NodeName(id.value(), cluster::map::HostNameOf(map, id)),
                                     cluster::member::kRemedyForOldNode));
      continue;
    }
    if (const auto until = cluster::map::MaintenanceEndOf(map, id)) {
      warnings.push_back(fmt::format("{} is in maintenance until {}; `posthorn cluster resume {}` ends that",
                                     NodeName(id.value(), cluster::map::HostNameOf(map, id)),
                                     std::string_view(JsonTime(base::WallTime(std::chrono::seconds(*until)))),
                                     id.value()));
      continue;
    }
    if (facts.is_linked || member.HasBrokenLink(id) || node.state == cluster::map::Node::State::kRemoved) continue;
    const raft::NodeId replacement = cluster::map::ReplacementOf(map, id);
    const std::string remedy =
        replacement == raft::NodeId()
            ? "check its process and the network; if its disk is lost, let an empty node join"
            : fmt::format("node {} replaces it: run `posthorn cluster remove {}`", replacement.value(), id.value());
    warnings.push_back(fmt::format("{} has been unreachable for {}; {}",
                                   NodeName(id.value(), cluster::map::HostNameOf(map, id)),
                                   ReadableDuration(facts.silent_for), remedy));
  }
  return warnings;
}

std::vector<std::string> WarningsOf(const cluster::member::Member& member, const cluster::member::CopyCounts& counts,
                                    const ClusterConfig& config, bool needs_force,
                                    const ClusterHealth::Collected& health) {
  std::vector<std::string> warnings = WarningsOfSilentNodes(member);
  if (!member.WhyExcluded().empty()) return warnings;
  if (!member.failure().empty()) warnings.push_back("this node is not taking part in the cluster: " + member.failure());
  if (counts.lacks_second) {
    warnings.emplace_back(
        "only the coordinator has all mail: no other replica is in sync. With cluster.copies_min = 2, new mail is "
        "deferred until one is");
  }
  const std::vector<std::uint32_t> full = FullNodes(health);
  if ((member.Home() != raft::NodeId() || !full.empty()) && counts.led < counts.all) {
    warnings.push_back(fmt::format(
        "{} partitions have no leader: their users cannot log in, and mail for them is deferred. If that lasts, {}",
        counts.all - counts.led, RemedyForNoLeader(member, full)));
  }
  if (member.copies() == nullptr) {
    warnings.emplace_back("this node does not replicate mail to or from the other nodes until it is restarted");
  }
  if (member.map().map().cluster == 0) {
    warnings.emplace_back(
        "no other node has reached this one yet. If that lasts, check cluster.addresses, and check that `posthorn "
        "cluster status` on another node lists this one; if it does not, join again with an empty data_folder");
  } else if (needs_force) {
    warnings.emplace_back(
        "all nodes run and are linked, but too many were restored from backups or rolled back to form a quorum. "
        "`posthorn cluster force` continues with the newest replica of each partition");
  } else if (member.map().leader() == raft::MemberId()) {
    warnings.emplace_back(
        "the cluster map has no leader and cannot change: a quorum of the voting nodes must be running and able to "
        "reach each other. If their addresses have changed, see `posthorn cluster addresses`");
  }
  for (const auto& [node, ignored] : member.map().map().nodes) AddWarningsOfNode(member, node, config, &warnings);
  for (std::string& text : WarningsOfLosses(member)) warnings.push_back(std::move(text));
  for (std::string& trouble : config.troubles()) warnings.push_back(std::move(trouble));
  return warnings;
}

}  // namespace admin
