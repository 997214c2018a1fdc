#include "admin/cluster/cluster_commands.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <boost/json/array.hpp>

#include "admin/cluster/cluster_addresses.h"
#include "admin/cluster/cluster_json.h"
#include "admin/cluster/cluster_warnings.h"
#include "admin/commands/health_summary.h"
#include "admin/control/forwarded_commands.h"
#include "admin/control/json_values.h"
#include "admin/findings/finding_json.h"
#include "async/deadline.h"
#include "cluster/map/change_checks.h"
#include "cluster/map/zones.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using State = cluster::map::Node::State;

namespace {

// Under load some replica is often behind for a moment.
async::Task<Result<>> AwaitReadyForMaintenance(const cluster::member::Member* member, raft::NodeId node) {
  for (int tries_left = 100;; --tries_left) {
    Result<> checked = cluster::map::CheckMaintenance(member->map().map(), member->Report(), node);
    if (checked || checked.error().code() != Errc::kBusy || tries_left == 0) co_return checked;
    co_await async::Sleep(std::chrono::milliseconds(100));
  }
}

}  // namespace

void ClusterCommands::AddTo(CommandTable* table) {
  table->Add<op::ClusterInit>(&ClusterCommands::Init, this);
  table->Add<op::ClusterToken>(&ClusterCommands::Token, this);
  table->Add<op::ClusterJoin>(&ClusterCommands::Join, this);
  table->Add<op::ClusterStatus>(&ClusterCommands::Status, this);
  table->Add<op::ClusterDrain>(&ClusterCommands::SetState, this, State::kDraining);
  table->Add<op::ClusterUndrain>(&ClusterCommands::Undrain, this);
  table->Add<op::ClusterRemove>(&ClusterCommands::SetState, this, State::kRemoved);
  table->Add<op::ClusterWeight>(&ClusterCommands::SetWeight, this);
  table->Add<op::ClusterForce>(&ClusterCommands::Force, this);
  table->Add<op::ClusterShare>(&ClusterCommands::Share, this);
  table->Add<op::ClusterMap>(&ClusterCommands::Map, this);
  table->Add<op::ClusterPlan>(&ClusterCommands::Plan, this);
  table->Add<op::ClusterCheck>(&ClusterCommands::Check, this);
  table->Add<op::ClusterPrefer>(&ClusterCommands::Prefer, this);
  table->Add<op::ClusterMaintenance>(&ClusterCommands::BeginMaintenance, this);
  table->Add<op::ClusterResume>(&ClusterCommands::EndMaintenance, this);
  table->Add<op::NodeAccounts>(ListAccountCounts, &health_.accounts);
  AddClusterAddresses(table, this);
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

Result<cluster::member::Member*> ClusterCommands::InformedMember() const {
  ASSIGN_OR_RETURN(cluster::member::Member* const member, Member());
  if (member->copies() != nullptr && member->map().map().cluster != 0 && member->WhyExcluded().empty()) return member;
  return Error(Errc::kBusy, "this node does not know where the replicas are; run the command on another node");
}

Answer ClusterCommands::Init(op::ClusterInit request) {
  using cluster::map::Limits;
  if (request.partitions && *request.partitions < Limits::kMailboxPartitionsMin) {
    co_return base::Error(base::Errc::kInvalid,
                          "a cluster needs at least " + std::to_string(Limits::kMailboxPartitionsMin) + " partitions");
  }
  CO_RETURN_IF_ERROR(co_await cluster_->Found(request.partitions.value_or(0)));
  co_return co_await Status();
}

Answer ClusterCommands::Token() {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  ASSIGN_OR_CO_RETURN(const cluster::peer::JoinToken token, co_await member->MakeToken());
  json::array addresses;
  const auto& nodes = member->map().map().nodes;
  if (const auto self = nodes.find(member->self()); self != nodes.end()) {
    for (const std::string& address : self->second.addresses) addresses.push_back(JsonText(address));
  }
  co_return json::object{{"token", JsonText(token.Text())}, {"addresses", std::move(addresses)}};
}

Answer ClusterCommands::Join(op::ClusterJoin request) {
  ASSIGN_OR_CO_RETURN(cluster::peer::JoinToken token, cluster::peer::JoinToken::Parse(request.token));
  CO_RETURN_IF_ERROR(
      co_await cluster_->Join(request.address, std::move(token), request.force ? 0 : health_.volume_bytes()));
  co_return co_await Status();
}

async::Task<Assessment> ClusterCommands::Assess(ClusterHealth::Question question) {
  if (cluster_->member() != nullptr) co_return co_await AssessCluster(cluster_->member(), question);
  service::Findings own = co_await health_.own->Find(question.patience);
  co_return Assessment{.findings = FindingList(std::move(own))};
}

Answer ClusterCommands::Status() {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  Assessment assessment = co_await AssessCluster(member, {.patience = OwnFindings::kBrief});
  co_return std::move(assessment.cluster);
}

async::Task<Assessment> ClusterCommands::AssessCluster(cluster::member::Member* member,
                                                       ClusterHealth::Question question) {
  ClusterHealth::Collected health = co_await health_.Collect(member, question);
  const raft::Index known = member->map().applied();
  cluster::member::CopyCounts counts;
  if (member->copies() != nullptr) counts = co_await member->CountCopies();
  // That node may not have heard yet what is to be done.
  if (counts.map_applied < known) counts.settled = 0;
  const bool needs_force = co_await member->NeedsForce();
  json::object status = StatusJson(*member, counts);
  status["backups"] = health_.backups();
  status["needs_force"] = needs_force;
  for (json::value& row : status.at("nodes").as_array()) {
    const raft::NodeId node(row.at("node").to_number<std::uint32_t>());
    row.as_object()["config_differs"] = JsonTexts(config_.differences_of(node));
    if (const auto space = health.spaces.find(node.value()); space != health.spaces.end())
      row.as_object()["space"] = space->second;
  }
  service::Findings findings = FindingsOfCluster(*member, counts, config_, needs_force, health);
  std::ranges::move(health.findings, std::back_inserter(findings));
  dates_.Stamp(&findings, clock_->WallNow());
  FindingList list(std::move(findings));
  AddFindingsToClusterStatus(list, &status);
  SummarizeCluster(status).AddTo(&status);
  co_return Assessment{.findings = std::move(list),
                       .self = member->self().value(),
                       .has_all_nodes = health.has_all_nodes,
                       .cluster = std::move(status)};
}

Answer ClusterCommands::Share() {
  CO_RETURN_IF_ERROR(Member());
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> changed, co_await config_.share());
  co_return json::object{{"changed", JsonTexts(changed)}};
}

Answer ClusterCommands::SetState(State state, op::CheckedChange request) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, InformedMember());
  const raft::NodeId node(request.node);
  if (state == State::kRemoved && node == member->self()) {
    co_return Error(
        Errc::kInvalid,
        "you are connected to that node, and it could not report the result; run the command on another node");
  }
  const cluster::map::SetState change{.node = node, .state = state};
  if (!request.force) CO_RETURN_IF_ERROR(cluster::map::CheckChange(member->map().map(), member->Report(), change));
  CO_RETURN_IF_ERROR(co_await member->SetState(node, state));
  co_return co_await Status();
}

Answer ClusterCommands::Undrain(op::OfNode request) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  CO_RETURN_IF_ERROR(co_await member->SetState(raft::NodeId(request.node), State::kActive));
  co_return co_await Status();
}

Answer ClusterCommands::SetWeight(op::ClusterWeight request) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, InformedMember());
  const raft::NodeId node(request.node);
  const cluster::map::SetWeight change{.node = node, .weight = request.weight};
  if (!request.force) CO_RETURN_IF_ERROR(cluster::map::CheckChange(member->map().map(), member->Report(), change));
  CO_RETURN_IF_ERROR(co_await member->SetWeight(node, request.weight));
  co_return co_await Status();
}

Answer ClusterCommands::Force(op::ClusterForce request) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  using enum cluster::member::Member::ForceMode;
  CO_RETURN_IF_ERROR(co_await member->Force(request.begin_empty ? kBeginsEmpty : kKeepsAll));
  co_return co_await Status();
}

Answer ClusterCommands::Map() {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  json::object out = MapJson(member->map().map());
  out["index"] = member->map().applied().value();
  co_return out;
}

Answer ClusterCommands::Plan() {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  const cluster::member::Member::MovePlan plan = member->ExplainMoves();
  json::array moves;
  for (const cluster::map::Move& move : plan.moves) moves.push_back(MoveJson(move));
  json::array blocked;
  for (const cluster::map::BlockedMove& move : plan.blocked) {
    blocked.push_back(
        json::object{{"partition", move.partition.value()}, {"why", move.why}, {"obstacle", move.obstacle}});
  }
  co_return json::object{{"moves", std::move(moves)}, {"blocked", std::move(blocked)}};
}

Answer ClusterCommands::Check() {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, InformedMember());
  co_return co_await CheckCluster(member, &health_.accounts);
}

Answer ClusterCommands::Prefer(op::ClusterPrefer request) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, InformedMember());
  if (request.zone.empty() != request.none) co_return Error(Errc::kInvalid, "give either a zone or --none");
  ASSIGN_OR_CO_RETURN(cluster::map::Set setting, cluster::map::PreferZone(member->map().map(), request.zone));
  CO_RETURN_IF_ERROR(co_await member->Set(std::move(setting)));
  ASSIGN_OR_CO_RETURN(json::object status, co_await Status());
  if (request.none) co_return status;
  status["risk"] =
      "mail is acknowledged before the other zone has it. If the preferred zone is lost for good, `posthorn cluster "
      "force` in the other one can lose the last acknowledged mail";
  co_return status;
}

Answer ClusterCommands::BeginMaintenance(op::ClusterMaintenance request) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, InformedMember());
  const raft::NodeId node(request.node);
  if (!request.force) CO_RETURN_IF_ERROR(co_await AwaitReadyForMaintenance(member, node));
  CO_RETURN_IF_ERROR(co_await member->SetMaintenance(node, std::chrono::seconds(request.seconds)));
  co_return co_await Status();
}

Answer ClusterCommands::EndMaintenance(op::OfNode request) {
  ASSIGN_OR_CO_RETURN(cluster::member::Member* const member, Member());
  CO_RETURN_IF_ERROR(co_await member->SetMaintenance(raft::NodeId(request.node), std::nullopt));
  co_return co_await Status();
}

}  // namespace admin
