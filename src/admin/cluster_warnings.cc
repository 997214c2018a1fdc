#include "admin/cluster_warnings.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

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
  const auto& nodes = member.map().map().nodes;
  const auto has_its_place = [&](const auto& row) {
    return row.first > node && row.second.addresses == nodes.at(node).addresses;
  };
  const auto newer = std::ranges::find_if(nodes, has_its_place);
  if (newer != nodes.end() && !facts.is_linked && nodes.at(node).state != cluster::map::Node::State::kRemoved) {
    warnings->push_back(fmt::format("node {} has the address of node {}, which is silent: `posthorn cluster remove {}`",
                                    newer->first.value(), node.value(), node.value()));
  }
  const std::vector<std::string> keys = config.differences_of(node);
  if (keys.empty()) return;
  warnings->push_back(fmt::format("the files of node {} differ from the cluster's configuration in {}", node.value(),
                                  fmt::join(keys, ", ")));
}

}  // namespace

std::vector<std::string> WarningsOf(const cluster::member::Member& member, const cluster::member::CopyCounts& counts,
                                    const ClusterConfig& config) {
  std::vector<std::string> warnings;
  if (!member.failure().empty()) warnings.push_back("this node is silent in the cluster: " + member.failure());
  if (counts.lacks_second) {
    warnings.emplace_back(
        "only the node that serves has all mail: no other one is in step. With cluster.copies_min = 2 "
        "new mail is refused meanwhile");
  }
  if (member.Home() != raft::NodeId() && counts.led < counts.all) {
    warnings.push_back(fmt::format(
        "nobody leads {} partitions: their users cannot log in, and mail for them is put off. If that lasts, two of the "
        "three nodes that have them are missing: start one, or see `posthorn cluster force`",
        counts.all - counts.led));
  }
  if (member.copies() == nullptr) {
    warnings.emplace_back(
        "this node keeps no copies of the others' mail, and they none of its own, until it is restarted");
  }
  if (member.map().map().cluster == 0) {
    warnings.emplace_back(
        "no other node has reached this one yet. If that lasts, see whether cluster.addresses is right, and whether "
        "`posthorn cluster status` at another node names this one; if not, join anew with an empty data_folder");
  } else if (member.map().leader() == raft::MemberId()) {
    warnings.emplace_back(
        "nobody leads the user map: a majority of the nodes that vote must run and reach each other. "
        "Until then it cannot change");
  }
  for (const auto& [node, ignored] : member.map().map().nodes) AddWarningsOfNode(member, node, config, &warnings);
  for (std::string& trouble : config.troubles()) warnings.push_back(std::move(trouble));
  return warnings;
}

}  // namespace admin
