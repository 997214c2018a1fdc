// RestoredCluster: forms a quorum again once all nodes that `posthorn restore --cluster` has restored are running.
// docs/design/cluster.md, "Backups"
#pragma once

#include <string>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"
#include "cluster/member/cluster.h"
#include "node/config/config.h"

namespace node {

// For `posthorn restore`: whether the next start is to do so. Blocks.
base::Result<> MarkRestoredWithCluster(const NodeConfig& config, bool is_marked);

// Does nothing on a node without that mark, and removes it when the cluster has a coordinator.
//
// Thread: the engine's. Borrows the cluster. Stop() before destruction.
class RestoredCluster {
 public:
  RestoredCluster(const async::Executor& executor, cluster::member::Cluster* cluster, const NodeConfig& config);

  void Start();
  async::Task<void> Stop() { return tasks_.Stop(); }

 private:
  async::Task<void> Watch();
  // False: the cluster has no coordinator yet.
  async::Task<bool> Look();

  cluster::member::Cluster* const cluster_;
  const std::string mark_path_;
  std::string last_error_;
  async::TaskGroup tasks_;
};

}  // namespace node
