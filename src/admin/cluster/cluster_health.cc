#include "admin/cluster/cluster_health.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "admin/control/control_client.h"
#include "admin/findings/finding_json.h"
#include "admin/operations/node.h"
#include "async/deadline.h"
#include "async/side_by_side.h"

namespace admin {

namespace json = boost::json;

namespace {

constexpr std::chrono::seconds kHealthAnswerWaitMax{2};

async::Task<base::Result<json::object>> HealthAnswer(const ClusterHealth* health, op::NodeHealth request) {
  const OwnFindings::Patience patience = request.without_space ? OwnFindings::kOfLastRound : OwnFindings::kRecent;
  const service::Findings findings = co_await health->own->Find(patience);
  json::object answer = NodeFindingsJson(findings);
  if (request.without_space) co_return answer;
  json::object space = co_await health->space();
  answer["space"] = std::move(space);
  co_return answer;
}

async::Task<void> AddOwnHealth(const ClusterHealth* health, raft::NodeId self, ClusterHealth::Question question,
                               ClusterHealth::Collected* found) {
  service::Findings findings = co_await health->own->Find(question.patience);
  for (service::Finding& finding : findings) finding.node = self.value();
  std::ranges::move(findings, std::back_inserter(found->findings));
  if (!question.wants_space) co_return;
  json::object space = co_await health->space();
  found->spaces[self.value()] = std::move(space);
}

async::Task<void> AskForHealth(cluster::member::Member* member, raft::NodeId node, bool wants_space,
                               ClusterHealth::Collected* found) {
  // An older node refuses the argument, and is then left out.
  std::string command =
      wants_space ? R"({"command":"node.health"})" : R"({"command":"node.health","without_space":true})";
  const auto line = co_await async::WithDeadline(member->AskToRun(node, std::move(command)), kHealthAnswerWaitMax);
  if (!line) {
    found->findings.push_back({.code = service::FindingCode::kChecksLate,
                               .detail = "the health check did not answer in time; run `posthorn status` there",
                               .node = node.value()});
  }
  // A lost link has a finding of its own.
  if (!line || !*line) {
    found->has_all_nodes = false;
    co_return;
  }
  const base::Result<json::object> answer = ParseAnswer(**line);
  if (!answer) {
    found->has_all_nodes = false;
    co_return;
  }
  std::ranges::move(ReadNodeFindings(*answer, node.value()), std::back_inserter(found->findings));
  if (const json::value* const space = answer->if_contains("space")) found->spaces[node.value()] = space->as_object();
}

}  // namespace

void ClusterHealth::AddTo(CommandTable* table) const {
  table->Add<op::NodeHealth>(HealthAnswer, this);
}

async::Task<ClusterHealth::Collected> ClusterHealth::Collect(cluster::member::Member* member, Question question) const {
  Collected found;
  std::vector<async::Task<void>> questions;
  questions.push_back(AddOwnHealth(this, member->self(), question, &found));
  for (const auto& [node, row] : member->map().map().nodes) {
    if (node == member->self()) continue;
    if (member->FactsOf(node).is_linked) {
      questions.push_back(AskForHealth(member, node, question.wants_space, &found));
    } else if (row.state != cluster::map::Node::State::kRemoved) {
      found.has_all_nodes = false;
    }
  }
  co_await async::SideBySide(std::move(questions));
  co_return found;
}

}  // namespace admin
