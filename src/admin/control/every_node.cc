#include "admin/control/every_node.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/control/control_client.h"
#include "admin/control/json_values.h"
#include "async/side_by_side.h"
#include "cluster/member/member.h"

namespace admin {

namespace json = boost::json;

EveryNode::EveryNode(const CommandTable* table, cluster::member::Cluster* cluster) : table_(table), cluster_(cluster) {
  cluster_->SetCommandHost(std::bind_front(&EveryNode::AnswerOtherNode, this));
}

async::Task<std::vector<json::object>> EveryNode::Run(std::string name, json::object arguments) const {
  co_return (co_await RunAtAll(std::move(name), std::move(arguments))).results;
}

async::Task<std::vector<std::uint32_t>> EveryNode::RunAndListFailed(std::string name, json::object arguments) const {
  co_return (co_await RunAtAll(std::move(name), std::move(arguments))).failed;
}

async::Task<EveryNode::Outcomes> EveryNode::RunAtAll(std::string name, json::object arguments) const {
  arguments["command"] = name;
  Outcomes outcomes;
  std::vector<async::Task<void>> calls;
  for (const std::uint32_t node : nodes()) calls.push_back(RunAt(node, json::serialize(arguments), &outcomes));
  co_await async::SideBySide(std::move(calls));
  co_return outcomes;
}

std::uint32_t EveryNode::self() const {
  return cluster_->member() == nullptr ? 0 : cluster_->member()->self().value();
}

std::vector<std::uint32_t> EveryNode::nodes() const {
  std::vector<std::uint32_t> all{self()};
  if (cluster_->member() == nullptr) return all;
  for (const auto& [id, row] : cluster_->member()->map().map().nodes) {
    if (id.value() != self() && row.state != cluster::map::Node::State::kRemoved) all.push_back(id.value());
  }
  return all;
}

async::Task<void> EveryNode::RunAt(std::uint32_t node, std::string line, Outcomes* outcomes) const {
  const base::Result<std::string> answer =
      co_await (node == self() ? AnswerOtherNode(std::move(line))
                               : cluster_->member()->AskToRun(raft::NodeId(node), std::move(line)));
  base::Result<json::object> result =
      answer ? ParseAnswer(*answer) : base::Result<json::object>(base::Error(answer.error()));
  if (result) {
    outcomes->results.push_back(*std::move(result));
  } else {
    outcomes->failed.push_back(node);
  }
}

async::Task<base::Result<std::string>> EveryNode::AnswerOtherNode(std::string line) const {
  json::error_code failed;
  const json::value request = json::parse(line, failed);
  if (!request.is_object() || !StringIn(request.get_object(), "command").starts_with("node.")) {
    co_return base::Error(base::Errc::kInvalid, "this is no command for one node");
  }
  co_return co_await table_->AnswerHere(std::move(line), {}, nullptr);
}

}  // namespace admin
