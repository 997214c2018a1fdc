// SharedConfig: keeps the configuration of a cluster's node the same as that of the others, where it must be.
// docs/decisions/0076-shared-configuration.md
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "cluster/member/cluster.h"
#include "node/config.h"
#include "node/reloader.h"
#include "node/shared_keys.h"

namespace node {

// In force is the node's own configuration with the shared keys that the user map has. What changes in the node's own
// files, by a reload or between two starts, goes into the map, and so to all nodes. What merely differs stays out.
//
// Thread: the node's shard. Borrows cluster and worker. Stop() before destruction, and before that of the cluster.
class SharedConfig {
 public:
  struct World {
    async::Executor executor;
    cluster::member::Cluster* cluster = nullptr;
    async::WorkerPool* worker = nullptr;
    // As Node::Reload() of a node alone, and the same without a change. One call at a time.
    std::function<async::Task<base::Result<ConfigChanges>>(NodeConfig)> put_in_force;
    std::function<async::Task<base::Result<>>(NodeConfig)> check;
  };
  // `own`: as its files have it, and in force so far.
  SharedConfig(World world, NodeConfig own);

  // From now on it follows the map, whenever the node is in a cluster.
  void Start() { tasks_.Spawn(Follow()); }
  async::Task<void> Stop() { return tasks_.Stop(); }

  // The node's files say this now. Errors: one of them is bad, or the map cannot be changed; nothing has changed then.
  async::Task<base::Result<ConfigChanges>> Reload(NodeConfig own);
  // All that the node's files said at the last reload goes into the map. Returns the items that change by that.
  async::Task<base::Result<std::vector<std::string>>> ShareAll();
  // Before the node serves. What cannot be put in force is told by Troubles(): mail does not wait for it.
  async::Task<void> AwaitInForce();

  // The items of which that node's files say something else than the cluster goes by.
  std::vector<std::string> DifferencesOf(raft::NodeId node) const;
  // A sentence each.
  std::vector<std::string> Troubles() const;

 private:
  class Turn;
  // Of items, by their names.
  using Digests = std::map<std::string, std::string>;
  struct Own {
    NodeConfig config;
    SharedKeys keys;
  };

  async::Task<void> Follow();
  void TellDifferences();

  // --- From the map ---
  async::Task<void> TakeNews();
  async::Task<base::Result<ConfigChanges>> PutInForce(NodeConfig own);
  async::Task<base::Result<NodeConfig>> Prepare(NodeConfig own, SharedKeys shared);
  async::Task<base::Result<>> Check(NodeConfig own, SharedKeys shared);
  // Empty: the map has none.
  base::Result<SharedKeys> ReadShared() const;

  // --- Into the map ---
  async::Task<base::Result<Own>> ReadOwn(NodeConfig config);
  async::Task<base::Result<>> ShareNews();
  // Returns the items that it has changed.
  async::Task<base::Result<std::vector<std::string>>> Share(Own own, bool is_all);
  std::vector<std::string> NewsIn(const SharedKeys& own, const SharedKeys& shared, bool is_all) const;
  async::Task<base::Result<>> Write(SharedKeys shared);
  Digests SeenBy(raft::NodeId node) const;

  cluster::member::Member* member() const { return world_.cluster->member(); }
  std::string VersionInMap() const;

  const World world_;
  const std::string folder_;
  NodeConfig own_;
  std::optional<SharedKeys> own_keys_;  // Read when the node is in a cluster.
  bool has_shared_own_ = false;         // All news of them is in the map.
  SharedKeys shared_;                   // As the map had them when they were put in force.
  std::string version_;                 // Of those, in the map.
  std::string left_out_;                // The one of them that this node cannot use.
  std::string taking_trouble_;
  std::string sharing_trouble_;
  std::vector<std::string> told_;  // Differences.
  bool is_taking_ = false;
  bool is_sharing_ = false;
  async::Notifier turn_ended_;
  async::TaskGroup tasks_;
};

}  // namespace node
