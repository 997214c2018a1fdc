#include "admin/commands/health_summary.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"

namespace admin {

namespace json = boost::json;

namespace {

// What the sentence depends on.
struct ClusterFacts {
  std::size_t nodes = 0;
  std::vector<std::string> silent;        // Their names.
  std::string remedy;                     // For the silent nodes.
  std::vector<std::string> broken_links;  // "between node 1 and node 2"
  bool has_coordinator = false;
  std::uint64_t leaderless = 0;
  std::uint64_t replicas_min = 0;
  std::uint64_t incomplete = 0;  // Partitions that lack three voters in sync.

  std::string SilentNodes() const {
    return fmt::format("{} {} unreachable", fmt::join(silent, " and "), silent.size() == 1 ? "is" : "are");
  }
};

bool IsSet(const json::object& object, std::string_view name) {
  const json::value* const value = object.if_contains(name);
  return value != nullptr && value->as_bool();
}

ClusterFacts ReadClusterFacts(const json::object& status) {
  ClusterFacts facts;
  std::set<std::uint64_t> link_ends;  // They run, whether or not this node reaches them.
  for (const json::value& link : ListIn(status, "broken_links")) {
    const auto low = link.at(0).to_number<std::uint64_t>();
    const auto high = link.at(1).to_number<std::uint64_t>();
    facts.broken_links.push_back(fmt::format("between node {} and node {}", low, high));
    link_ends.insert({low, high});
  }
  for (const json::value& row : status.at("nodes").as_array()) {
    const json::object& node = row.as_object();
    const bool is_linked = IsSet(node, "is_linked");
    if (node.at("state") == "removed" && !is_linked) continue;
    facts.nodes += 1;
    const std::uint64_t number = CountIn(node, "node");
    if (is_linked || link_ends.contains(number)) continue;
    facts.silent.push_back(NodeName(number, node.at("hostname").as_string()));
    facts.remedy =
        node.contains("maintenance_until") ? "start it before its maintenance ends" : "bring it back, or replace it";
    if (const std::uint64_t successor = CountIn(node, "replaced_by"); successor != 0) {
      facts.remedy = fmt::format("node {} replaces it, so run `posthorn cluster remove {}`", successor, number);
    }
  }
  if (facts.silent.size() > 1) facts.remedy = "bring them back, or replace them";
  const json::object& partitions = status.at("partitions").as_object();
  facts.has_coordinator = CountIn(status, "serves_clients") != 0;
  facts.leaderless = CountIn(partitions, "leaderless");
  facts.replicas_min = IsSet(status, "has_one_copy") ? 1 : CountIn(partitions, "replicas_min");
  const std::uint64_t all = CountIn(partitions, "all");
  facts.incomplete = all - std::min(all, CountIn(partitions, "safe"));
  return facts;
}

HealthSummary SummarizeOutage(const ClusterFacts& facts) {
  const std::string what = facts.has_coordinator ? fmt::format("The mail of {} partitions", facts.leaderless) : "Mail";
  if (facts.silent.empty()) {
    return {
        Health::kCritical,
        what +
            " is safe but unavailable until the nodes have elected leaders: wait a few seconds, then see their logs."};
  }
  return {Health::kCritical,
          fmt::format("{} is unavailable here and new mail is deferred, because {}: restore the nodes or the network, "
                      "or see `posthorn cluster force` if their disks are lost.",
                      what, facts.SilentNodes())};
}

// All nodes run.
HealthSummary SummarizeBrokenLinks(const ClusterFacts& facts) {
  const std::string cause = fmt::format("there is no link {}: check firewalls and routes between those nodes.",
                                        fmt::join(facts.broken_links, ", nor "));
  if (!facts.has_coordinator || facts.leaderless > 0) {
    return {Health::kCritical, "Mail is safe, but this node cannot serve it, because " + cause};
  }
  if (facts.replicas_min < 2) return {Health::kCritical, "Some mail is on a single node, and " + cause};
  return {Health::kWarning, "Mail is safe, but " + cause};
}

HealthSummary SummarizeRedundancy(const ClusterFacts& facts, bool has_warnings) {
  const std::string_view where = facts.replicas_min >= 3 ? "three nodes" : "two nodes";
  if (!facts.silent.empty() && facts.replicas_min < 2) {
    return {Health::kCritical,
            fmt::format("Mail is at risk on a single node, because {}: {}.", facts.SilentNodes(), facts.remedy)};
  }
  if (!facts.silent.empty()) {
    // The leaders' counts of replicas arrive a moment after a link has closed.
    const bool lacks_third = facts.incomplete > 0 || facts.nodes - facts.silent.size() < 3;
    return {Health::kWarning, fmt::format("Mail is safe on {}, but {}: {}.", lacks_third ? "two nodes" : where,
                                          facts.SilentNodes(), facts.remedy)};
  }
  if (facts.nodes == 1) {
    return {Health::kWarning, "Mail is on this node only: add two nodes with `posthorn cluster token`."};
  }
  if (facts.replicas_min < 2) {
    return {Health::kCritical, "Some mail is on a single node until the others have caught up: stop no node."};
  }
  if (facts.nodes == 2) {
    return {Health::kWarning,
            "Mail is safe on two nodes, but failover needs a third: add it with `posthorn cluster token`."};
  }
  if (facts.incomplete > 0) {
    return {Health::kWarning, fmt::format("Mail is safe on two nodes, and {} partitions still wait for their third "
                                          "replica: stop no node until they have it.",
                                          facts.incomplete)};
  }
  if (has_warnings) return {Health::kWarning, "Mail is safe on three nodes, but see the warnings."};
  return {Health::kOk, "Mail is safe on three nodes, and there is nothing to do."};
}

std::string CallToAct(std::string_view critical_warning) {
  return fmt::format("Act now: {}.", critical_warning);
}

HealthSummary SummarizeMember(const json::object& status, bool has_other_warnings) {
  if (status.contains("excluded"))
    return {Health::kCritical, fmt::format("The cluster refuses this node, because {}.", StringIn(status, "excluded"))};
  if (status.contains("failure") || !status.contains("partitions") || status.at("nodes").as_array().empty()) {
    return {
        Health::kCritical,
        "This node takes no part in the cluster now and cannot tell whether mail is safe: see the warnings, and ask "
        "another node."};
  }
  if (IsSet(status, "needs_force")) {
    return {Health::kCritical,
            "Mail is unavailable, because most nodes were restored or rolled back: run `posthorn cluster force` on one "
            "of them."};
  }
  const ClusterFacts facts = ReadClusterFacts(status);
  const bool is_outage = !facts.has_coordinator || facts.leaderless > 0;
  if (is_outage && !facts.silent.empty()) return SummarizeOutage(facts);
  if (const json::value* const critical = status.if_contains("critical"); critical && !critical->as_array().empty()) {
    return {Health::kCritical, CallToAct(critical->at(0).as_string())};
  }
  if (!facts.broken_links.empty() && facts.silent.empty()) return SummarizeBrokenLinks(facts);
  if (is_outage) return SummarizeOutage(facts);
  return SummarizeRedundancy(facts, has_other_warnings || !status.at("warnings").as_array().empty());
}

// The node's own trouble, which comes before that of its cluster.
std::optional<std::string> LocalTrouble(const json::object& status) {
  const json::object& volume = status.at("volume").as_object();
  if (CountIn(status.at("recovery").as_object(), "corruption_count") > 0) {
    return "Some mail on this node's volume is damaged: stop the node, and run `posthorn mffs check`.";
  }
  if (IsSet(volume, "read_only")) {
    return "This node stores no new mail, because its volume is read-only: check the disk, then restart the node.";
  }
  const json::value* const serving = status.if_contains("serving");
  if (serving != nullptr && IsSet(serving->as_object(), "awaits_join")) {
    return "This node is empty and defers all mail until it is in a cluster: run `posthorn cluster join`.";
  }
  for (const json::value& row : status.at("warnings").as_array()) {
    const json::object& warning = row.as_object();
    if (IsSet(warning, "critical") && !IsSet(warning, "elsewhere")) return CallToAct(StringIn(warning, "warning"));
  }
  return std::nullopt;
}

}  // namespace

std::string_view ToString(Health health) {
  switch (health) {
    case Health::kOk:
      return "ok";
    case Health::kWarning:
      return "warning";
    case Health::kCritical:
      return "critical";
  }
  return "";
}

void HealthSummary::AddTo(json::object* answer) const {
  (*answer)["health"] = ToString(health);
  (*answer)["summary"] = JsonText(sentence);
}

HealthSummary SummarizeCluster(const json::object& status) {
  return SummarizeMember(status, false);
}

HealthSummary SummarizeNode(const json::object& status) {
  if (std::optional<std::string> trouble = LocalTrouble(status)) return {Health::kCritical, *std::move(trouble)};
  const bool has_warnings = !status.at("warnings").as_array().empty();
  if (status.contains("cluster")) return SummarizeMember(status.at("cluster").as_object(), has_warnings);
  if (has_warnings) return {Health::kWarning, "Mail is safe on this node's disk, but see the warnings."};
  return {Health::kOk, "Mail is safe on this node's disk, and there is nothing to do but keep backups."};
}

std::string NodeName(std::uint64_t node, std::string_view hostname) {
  return hostname.empty() ? fmt::format("node {}", node) : fmt::format("node {} ({})", node, hostname);
}

}  // namespace admin
