#include "admin/cluster/cluster_commands.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <utility>

#include <boost/json/array.hpp>

#include "admin/cluster/cluster_json.h"
#include "admin/cluster/cluster_warnings.h"
#include "admin/commands/health_summary.h"
#include "admin/control/forwarded_commands.h"
#include "admin/control/json_values.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using State = cluster::map::Node::State;

namespace {

constexpr std::size_t kAddressBytesMax = 255;
constexpr std::size_t kTokenBytesMax = 200;

Result<raft::NodeId> NodeOf(const Arguments& arguments) {
  ASSIGN_OR_RETURN(const std::uint32_t node, arguments.Count("node", 0, std::numeric_limits<std::int32_t>::max()));
  if (node == 0) return Error(Errc::kInvalid, "name a node by its number, as `posthorn cluster status` shows it");
  return raft::NodeId(node);
}

std::string NumberOfNode(const Arguments& arguments) {
  return std::to_string(NodeOf(arguments).value_or(raft::NodeId()).value());
}

}  // namespace

void ClusterCommands::AddTo(CommandTable* table) {
  const auto add = [&](std::string_view name, Effect effect, auto method,
                       std::vector<std::string_view> arguments = {}) {
    table->Add(name, {.effect = effect, .arguments = std::move(arguments), .handler = std::bind_front(method, this)});
  };
  add("cluster.init", Effect::kChanges, &ClusterCommands::Init, {"partitions"});
  add("cluster.token", Effect::kChanges, &ClusterCommands::Token);
  add("cluster.join", Effect::kChanges, &ClusterCommands::Join, {"address", "token"});
  add("cluster.status", Effect::kReads, &ClusterCommands::Status);
  const auto add_state = [&](std::string_view name, State state) {
    table->Add(name, {.effect = Effect::kChanges,
                      .arguments = {"node"},
                      .handler = std::bind_front(&ClusterCommands::SetState, this, state),
                      .target = NumberOfNode});
  };
  add_state("cluster.drain", State::kDraining);
  add_state("cluster.undrain", State::kActive);
  add_state("cluster.remove", State::kRemoved);
  table->Add("cluster.weight", {.effect = Effect::kChanges,
                                .arguments = {"node", "weight"},
                                .handler = std::bind_front(&ClusterCommands::SetWeight, this),
                                .target = NumberOfNode});
  add("cluster.force", Effect::kChanges, &ClusterCommands::Force, {"begin_empty"});
  add("cluster.share", Effect::kChanges, &ClusterCommands::Share);
  add("cluster.map", Effect::kReads, &ClusterCommands::Map);
  add("cluster.plan", Effect::kReads, &ClusterCommands::Plan);
  health_.AddTo(table);
  PassCommandsOn(table, cluster_);
}

Result<cluster::member::Member*> ClusterCommands::Member() const {
  if (cluster_->member() != nullptr) return cluster_->member();
  if (!cluster_->trouble().empty()) {
    return Error(Errc::kNotFound, "this node is not taking part in its cluster: " + cluster_->trouble());
  }
  return Error(Errc::kNotFound,
               "this node is not in a cluster; `posthorn cluster init` creates one, `posthorn cluster join` joins one");
}

ClusterCommands::Answer ClusterCommands::Init(Arguments arguments) {
  using cluster::map::Limits;
  ASSIGN_OR_CO_RETURN(const std::uint32_t partitions, arguments.Count("partitions", 0, Limits::kMailboxPartitionsMax));
  if (arguments.Has("partitions") && partitions < Limits::kMailboxPartitionsMin) {
    co_return base::Error(base::Errc::kInvalid,
                          "a cluster needs at least " + std::to_string(Limits::kMailboxPartitionsMin) + " partitions");
  }
  CO_RETURN_IF_ERROR(co_await cluster_->Found(partitions));
  co_return co_await Status(Arguments({}));
}

ClusterCommands::Answer ClusterCommands::Token(Arguments) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  ASSIGN_OR_CO_RETURN(const cluster::peer::JoinToken token, co_await member->MakeToken());
  json::array addresses;
  const auto& nodes = member->map().map().nodes;
  if (const auto self = nodes.find(member->self()); self != nodes.end()) {
    for (const std::string& address : self->second.addresses) addresses.push_back(JsonText(address));
  }
  co_return json::object{{"token", JsonText(token.Text())}, {"addresses", std::move(addresses)}};
}

ClusterCommands::Answer ClusterCommands::Join(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string address, arguments.Text("address", kAddressBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("token", kTokenBytesMax));
  ASSIGN_OR_CO_RETURN(cluster::peer::JoinToken token, cluster::peer::JoinToken::Parse(text));
  CO_RETURN_IF_ERROR(co_await cluster_->Join(std::move(address), std::move(token)));
  co_return co_await Status(Arguments({}));
}

ClusterCommands::Answer ClusterCommands::Status(Arguments) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  const std::vector<StatusWarning> health = co_await health_.Collect(member);
  const raft::Index known = member->map().applied();
  cluster::member::CopyCounts counts;
  if (member->copies() != nullptr) counts = co_await member->CountCopies();
  // That node may not have heard yet what is to be done.
  if (counts.map_applied < known) counts.settled = 0;
  const bool needs_force = co_await member->NeedsForce();
  json::object status = StatusJson(*member, counts);
  json::array& notes = status["notes"].emplace_array();
  if (const auto note = backup_note_()) notes.push_back(JsonText(*note));
  status["needs_force"] = needs_force;
  for (json::value& row : status.at("nodes").as_array()) {
    const raft::NodeId node(row.at("node").to_number<std::uint32_t>());
    row.as_object()["config_differs"] = JsonTexts(config_.differences_of(node));
  }
  status["warnings"] = JsonTexts(WarningsOf(*member, counts, config_, needs_force));
  status["critical"] = json::array();
  for (const StatusWarning& warning : health) {
    status.at("warnings").as_array().push_back(JsonText(warning.text));
    if (warning.is_critical) status.at("critical").as_array().push_back(JsonText(warning.text));
  }
  SummarizeCluster(status).AddTo(&status);
  co_return status;
}

ClusterCommands::Answer ClusterCommands::Share(Arguments) {
  CO_RETURN_IF_ERROR(Member());
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> changed, co_await config_.share());
  co_return json::object{{"changed", JsonTexts(changed)}};
}

ClusterCommands::Answer ClusterCommands::SetState(State state, Arguments arguments) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  ASSIGN_OR_CO_RETURN(const raft::NodeId node, NodeOf(arguments));
  if (state == State::kRemoved && node == member->self()) {
    co_return Error(
        Errc::kInvalid,
        "you are connected to that node, and it could not report the result; run the command on another node");
  }
  CO_RETURN_IF_ERROR(co_await member->SetState(node, state));
  co_return co_await Status(Arguments({}));
}

ClusterCommands::Answer ClusterCommands::SetWeight(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  ASSIGN_OR_CO_RETURN(const raft::NodeId node, NodeOf(arguments));
  ASSIGN_OR_CO_RETURN(const std::uint32_t weight, arguments.Count("weight", 0, cluster::map::Limits::kWeightMax));
  CO_RETURN_IF_ERROR(co_await member->SetWeight(node, weight));
  co_return co_await Status(Arguments({}));
}

ClusterCommands::Answer ClusterCommands::Force(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  ASSIGN_OR_CO_RETURN(const bool may_begin_empty, arguments.Flag("begin_empty"));
  using enum cluster::member::Member::ForceMode;
  CO_RETURN_IF_ERROR(co_await member->Force(may_begin_empty ? kBeginsEmpty : kKeepsAll));
  co_return co_await Status(Arguments({}));
}

ClusterCommands::Answer ClusterCommands::Map(Arguments) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  json::object out = MapJson(member->map().map());
  out["index"] = member->map().applied().value();
  co_return out;
}

ClusterCommands::Answer ClusterCommands::Plan(Arguments) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  json::array moves;
  for (const cluster::map::Move& move : member->PlanMoves()) moves.push_back(MoveJson(move));
  co_return json::object{{"moves", std::move(moves)}};
}

}  // namespace admin
