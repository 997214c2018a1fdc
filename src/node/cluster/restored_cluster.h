// RestoredCluster: forms a quorum again once all nodes that `posthorn restore --cluster` has restored are running.
// docs/design/backup.md, "Restoring a cluster"
#pragma once

#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "cluster/member/cluster.h"
#include "node/config/config.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// For `posthorn restore`: whether the next start is to do so. `options`: those with which every machine must be
// restored, such as "--cluster --run NAME"; empty for a backup in the segment format. Blocks.
base::Result<> MarkRestoredWithCluster(const NodeConfig& config, bool is_marked, const std::string& options = {});
bool IsMarkedRestoredWithCluster(const NodeConfig& config);

// Does nothing on a node without that mark, and removes it when the cluster has a coordinator.
//
// Thread: the engine's. Borrows the cluster.
class RestoredCluster final : public service::Service {
 public:
  RestoredCluster(cluster::member::Cluster* cluster, const NodeConfig& config);

  void Start() override;
  std::vector<service::Job> Jobs() override;
  // Names each node that keeps the cluster from forming because it was not restored like this one.
  void AddFindings(service::Findings* findings) const override;

 private:
  async::Task<base::Result<service::NextRun>> FormQuorum();
  // False: the cluster has no coordinator yet. Errors: those of Member::Force().
  async::Task<base::Result<bool>> Look();
  void FindMismatches(const cluster::member::Member& member, bool is_about_to_force);

  cluster::member::Cluster* const cluster_;
  const std::string mark_path_;
  bool is_marked_ = false;
  std::string options_;
  std::vector<std::string> mismatches_;
};

}  // namespace node
