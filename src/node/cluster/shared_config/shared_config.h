// SharedConfig: keeps the configuration of a cluster's node the same as that of the others, where it must be.
// docs/design/cluster.md, "Shared configuration"
#pragma once

#include <string>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "async/task_lock.h"
#include "base/result.h"
#include "node/cluster/shared_config/config_publisher.h"
#include "node/cluster/shared_config/config_subscriber.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// In force is the node's own configuration with the shared keys that the user map has. What changes in the node's own
// files, by a reload or between two starts, goes into the map, and so to all nodes. What merely differs stays out.
//
// Thread: the node's shard. Borrows cluster and worker. It must stop before the cluster.
class SharedConfig final : public service::Service {
 public:
  // `own`: as its files have it, and in force so far.
  SharedConfig(SharedConfigWorld world, NodeConfig own);

  // From now on it follows the map, whenever the node is in a cluster. This is no job, because it must react to
  // a change of the map at once: a front takes no clients until it has.
  void Start() override { tasks_.Spawn(Follow()); }
  void AddFindings(service::Findings* findings) const override;
  async::Task<void> Stop() override { return tasks_.Stop(); }

  // The node's files say this now. Errors: one of them is bad or was out of date, or the map cannot be changed; nothing
  // has changed then.
  async::Task<base::Result<ConfigChanges>> Reload(NodeConfig own);
  // All of `own` goes into the map, also what is out of date. Returns the items that change. Reload() should follow.
  async::Task<base::Result<std::vector<std::string>>> ShareAll(NodeConfig own);
  // Before the node serves. What cannot be put in force becomes a finding: mail does not wait for it.
  async::Task<void> AwaitInForce();

  // As the map has them. Errors: kCorrupt, kUnsupported.
  base::Result<SharedKeys> ReadShared() const { return taker_.ReadMap(); }
  // The items of which that node's files say something else than the cluster goes by.
  std::vector<std::string> DifferencesOf(raft::NodeId node) const;
  // Whether this node goes by all that it has heard of.
  bool IsInForce() const { return CanUseAll() && taker_.HasTakenAll(); }
  bool CanUseAll() const { return taker_.trouble().empty(); }

 private:
  async::Task<void> Follow();
  async::Task<base::Result<>> ShareNews();
  async::Task<base::Result<SharedKeys>> ReadKeys(NodeConfig config);
  void TellDifferences();
  cluster::member::Member* member() const { return world_.cluster->member(); }

  const SharedConfigWorld world_;
  OwnConfig own_;
  ConfigSubscriber taker_;
  ConfigPublisher sharer_;
  async::TaskLock sharing_;      // From reading the node's files until `own_` says the same.
  bool has_shared_own_ = false;  // All news of them is in the map.
  std::string sharing_trouble_;
  std::vector<std::string> told_;  // Differences.
  async::TaskGroup tasks_;
};

}  // namespace node
