#include "node/cluster/restored_cluster.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

#include "async/deadline.h"
#include "base/log.h"
#include "base/replace_file.h"
#include "cluster/member/member.h"

namespace node {
namespace {

std::string RestoreMarkPath(const NodeConfig& config) {
  return config.data_folder + "/cluster-restored";
}

}  // namespace

base::Result<> MarkRestoredWithCluster(const NodeConfig& config, bool is_marked) {
  if (is_marked) return base::ReplaceFile(RestoreMarkPath(config), "");
  std::error_code failed;
  std::filesystem::remove(RestoreMarkPath(config), failed);
  if (failed) return base::ErrnoError("remove " + RestoreMarkPath(config), failed.value());
  return {};
}

RestoredCluster::RestoredCluster(const async::Executor& executor, cluster::member::Cluster* cluster,
                                 const NodeConfig& config)
    : cluster_(cluster), mark_path_(RestoreMarkPath(config)), tasks_(executor, "restored cluster") {}

void RestoredCluster::Start() {
  std::error_code failed;
  if (!std::filesystem::exists(mark_path_, failed)) return;
  base::LogInfo("cluster_restoring",
                {{"note", "the cluster begins to serve when all its nodes are restored and running"},
                 {"do", "if a node will not come back, run `posthorn cluster force`"}});
  tasks_.Spawn(Watch());
}

async::Task<void> RestoredCluster::Watch() {
  constexpr std::chrono::milliseconds kLookEvery{500};
  while (!co_await Look()) co_await async::Sleep(kLookEvery);
  std::error_code failed;
  std::filesystem::remove(mark_path_, failed);
}

async::Task<bool> RestoredCluster::Look() {
  cluster::member::Member* const member = cluster_->member();
  if (member == nullptr || member->copies() == nullptr) co_return false;
  if (member->Home() != raft::NodeId()) co_return true;
  // One node does it for all. NeedsForce() says yes only when it reaches all the others.
  const auto is_before = [member](const auto& row) {
    return row.first < member->self() && row.second.state != cluster::map::Node::State::kRemoved;
  };
  if (std::ranges::any_of(member->map().map().nodes, is_before) || !co_await member->NeedsForce()) co_return false;
  const base::Result<> forced = co_await member->Force(cluster::member::Member::ForceMode::kRestored);
  if (!forced && std::exchange(last_error_, forced.error().message()) != last_error_) {
    base::LogError("cluster_force_failed", {{"why", last_error_}, {"note", "it will be retried"}});
  }
  co_return false;
}

}  // namespace node
