#include "node/cluster/restored_cluster.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "base/replace_file.h"
#include "cluster/member/member.h"

namespace node {
namespace {

constexpr std::chrono::milliseconds kRestoredLookEvery{500};

std::string RestoreMarkPath(const NodeConfig& config) {
  return config.data_folder + "/cluster-restored";
}

}  // namespace

base::Result<> MarkRestoredWithCluster(const NodeConfig& config, bool is_marked, const std::string& options) {
  if (is_marked) return base::ReplaceFile(RestoreMarkPath(config), options);
  std::error_code failed;
  std::filesystem::remove(RestoreMarkPath(config), failed);
  if (failed) return base::ErrnoError("remove " + RestoreMarkPath(config), failed.value());
  return {};
}

bool IsMarkedRestoredWithCluster(const NodeConfig& config) {
  std::error_code failed;
  return std::filesystem::exists(RestoreMarkPath(config), failed);
}

RestoredCluster::RestoredCluster(cluster::member::Cluster* cluster, const NodeConfig& config)
    : cluster_(cluster), mark_path_(RestoreMarkPath(config)) {}

void RestoredCluster::Start() {
  std::error_code failed;
  is_marked_ = std::filesystem::exists(mark_path_, failed);
  if (!is_marked_) return;
  std::ifstream mark(mark_path_);
  std::getline(mark, options_);
  base::LogInfo("cluster_restoring",
                {{"note", "the cluster begins to serve when all its nodes are restored and running"},
                 {"do", "if a node will not come back, run `posthorn cluster force`"}});
}

std::vector<service::Job> RestoredCluster::Jobs() {
  if (!is_marked_) return {};
  const auto log_failure = [](const base::Error& error) {
    base::LogError("cluster_force_failed", {{"why", error.message()}, {"note", "it will be retried"}});
  };
  return {{.name = "restored cluster",
           .retry_min = kRestoredLookEvery,
           .retry_max = kRestoredLookEvery,
           .log_failure = log_failure,
           .run = [this] { return FormQuorum(); }}};
}

void RestoredCluster::AddFindings(service::Findings* findings) const {
  service::AddFindings(service::FindingCode::kClusterStateDiffers, mismatches_, findings);
}

async::Task<base::Result<service::NextRun>> RestoredCluster::FormQuorum() {
  ASSIGN_OR_CO_RETURN(const bool has_coordinator, co_await Look());
  if (!has_coordinator) co_return service::NextRun::After(kRestoredLookEvery);
  mismatches_.clear();
  std::error_code failed;
  std::filesystem::remove(mark_path_, failed);
  co_return service::NextRun::WhenWoken();
}

async::Task<base::Result<bool>> RestoredCluster::Look() {
  cluster::member::Member* const member = cluster_->member();
  if (member == nullptr || member->copies() == nullptr) co_return false;
  if (member->Home() != raft::NodeId()) co_return true;
  // One node does it for all. NeedsForce() says yes only when it reaches all the others.
  const auto is_before = [member](const auto& row) {
    return row.first < member->self() && row.second.state != cluster::map::Node::State::kRemoved;
  };
  const bool is_first = std::ranges::none_of(member->map().map().nodes, is_before);
  const bool is_to_force = is_first && co_await member->NeedsForce();
  FindMismatches(*member, is_to_force);
  if (!is_to_force || !mismatches_.empty()) co_return false;
  CO_RETURN_IF_ERROR(co_await member->Force(cluster::member::Member::ForceMode::kRestored));
  co_return false;
}

// Another run or another list of nodes makes another cluster, whose nodes refuse each other. The same restore at an
// earlier time makes the same cluster, and a force would mix its newer replicas with the restored ones.
void RestoredCluster::FindMismatches(const cluster::member::Member& member, bool is_about_to_force) {
  if (options_.empty()) return;
  std::vector<std::string> found;
  for (const auto& [id, node] : member.map().map().nodes) {
    const cluster::member::NodeFacts facts = member.FactsOf(id);
    const bool is_newer = is_about_to_force && facts.pulse && facts.pulse->map_applied > member.map().applied();
    if (!facts.is_refused && !is_newer) continue;
    found.push_back(fmt::format(
        "the node at {} {}, so the cluster cannot form; this node was restored with `{}`, and all must be restored alike",
        node.addresses.front(),
        is_newer ? "has newer data than the backup"
                 : "was not restored from the same backup with the same list of nodes",
        options_));
    if (std::ranges::count(mismatches_, found.back()) == 0)
      base::LogError("cluster_restore_mismatch", {{"node", id.value()}, {"why", found.back()}});
  }
  mismatches_ = std::move(found);
}

}  // namespace node
