#include "admin/cluster/cluster_health.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/control_client.h"
#include "admin/control/json_values.h"
#include "admin/operations/node.h"
#include "async/deadline.h"
#include "async/side_by_side.h"

namespace admin {

namespace json = boost::json;

namespace {

constexpr std::chrono::seconds kHealthAnswerWaitMax{2};

struct HealthAnswers {
  // By text, and by whether it is critical.
  std::map<std::pair<std::string, bool>, std::set<std::uint32_t>> nodes_by_warning;
  std::map<std::uint32_t, json::object> spaces;

  void Add(raft::NodeId node, const json::object& answer) {
    for (const json::value& row : answer.at("warnings").as_array()) {
      nodes_by_warning[{StringIn(row.as_object(), "warning"), row.at("critical").as_bool()}].insert(node.value());
    }
    if (const json::value* const space = answer.if_contains("space")) spaces[node.value()] = space->as_object();
  }
};

async::Task<base::Result<json::object>> HealthAnswer(const ClusterHealth* health) {
  json::object space = co_await health->space();
  json::array rows;
  for (const StatusWarning& warning : health->of_node()) {
    rows.push_back(json::object{{"warning", JsonText(warning.text)}, {"critical", warning.is_critical}});
  }
  co_return json::object{{"warnings", std::move(rows)}, {"space", std::move(space)}};
}

async::Task<void> AddOwnHealth(const ClusterHealth* health, raft::NodeId self, HealthAnswers* found) {
  if (const base::Result<json::object> answer = co_await HealthAnswer(health)) found->Add(self, *answer);
}

async::Task<void> AskForHealth(cluster::member::Member* member, raft::NodeId node, HealthAnswers* found) {
  const auto line =
      co_await async::WithDeadline(member->AskToRun(node, R"({"command":"node.health"})"), kHealthAnswerWaitMax);
  if (!line)
    found->nodes_by_warning[{"the health check did not answer in time; run `posthorn status` there", false}].insert(
        node.value());
  // A lost link has a warning of its own.
  if (!line || !*line) co_return;
  if (const base::Result<json::object> answer = ParseAnswer(**line)) found->Add(node, *answer);
}

}  // namespace

void ClusterHealth::AddTo(CommandTable* table) const {
  table->Add<op::NodeHealth>(HealthAnswer, this);
}

async::Task<ClusterHealth::Collected> ClusterHealth::Collect(cluster::member::Member* member) const {
  HealthAnswers found;
  std::vector<async::Task<void>> questions;
  questions.push_back(AddOwnHealth(this, member->self(), &found));
  for (const auto& [node, row] : member->map().map().nodes) {
    if (node != member->self() && member->FactsOf(node).is_linked)
      questions.push_back(AskForHealth(member, node, &found));
  }
  co_await async::SideBySide(std::move(questions));
  std::vector<StatusWarning> warnings = co_await of_site();
  for (const auto& [warning, nodes] : found.nodes_by_warning) {
    warnings.push_back({.key = "cluster",
                        .text = fmt::format("on {} {}, {}", nodes.size() == 1 ? "node" : "nodes",
                                            fmt::join(nodes, ", "), warning.first),
                        .is_critical = warning.second});
  }
  co_return Collected{.warnings = std::move(warnings), .spaces = std::move(found.spaces)};
}

}  // namespace admin
