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

// By text, and by whether it is critical.
using NodesByWarning = std::map<std::pair<std::string, bool>, std::set<std::uint32_t>>;

async::Task<base::Result<json::object>> HealthAnswer(const ClusterHealth* health) {
  json::array rows;
  for (const StatusWarning& warning : health->of_node()) {
    rows.push_back(json::object{{"warning", JsonText(warning.text)}, {"critical", warning.is_critical}});
  }
  co_return json::object{{"warnings", std::move(rows)}};
}

async::Task<void> AskForHealth(cluster::member::Member* member, raft::NodeId node, NodesByWarning* found) {
  const auto line =
      co_await async::WithDeadline(member->AskToRun(node, R"({"command":"node.health"})"), kHealthAnswerWaitMax);
  if (!line)
    (*found)[{"the health check did not answer in time; run `posthorn status` there", false}].insert(node.value());
  // A lost link has a warning of its own, and an older version lacks the command.
  if (!line || !*line) co_return;
  const base::Result<json::object> answer = ParseAnswer(**line);
  if (!answer) co_return;
  for (const json::value& row : answer->at("warnings").as_array()) {
    (*found)[{StringIn(row.as_object(), "warning"), row.at("critical").as_bool()}].insert(node.value());
  }
}

}  // namespace

void ClusterHealth::AddTo(CommandTable* table) const {
  table->Add<op::NodeHealth>(HealthAnswer, this);
}

async::Task<std::vector<StatusWarning>> ClusterHealth::Collect(cluster::member::Member* member) const {
  NodesByWarning found;
  for (const StatusWarning& own : of_node()) found[{own.text, own.is_critical}].insert(member->self().value());
  std::vector<async::Task<void>> questions;
  for (const auto& [node, row] : member->map().map().nodes) {
    if (node != member->self() && member->FactsOf(node).is_linked)
      questions.push_back(AskForHealth(member, node, &found));
  }
  co_await async::SideBySide(std::move(questions));
  std::vector<StatusWarning> warnings = co_await of_site();
  for (const auto& [warning, nodes] : found) {
    warnings.push_back({.key = "cluster",
                        .text = fmt::format("on {} {}, {}", nodes.size() == 1 ? "node" : "nodes",
                                            fmt::join(nodes, ", "), warning.first),
                        .is_critical = warning.second});
  }
  co_return warnings;
}

}  // namespace admin
