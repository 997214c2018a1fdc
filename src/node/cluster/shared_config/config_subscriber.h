// ConfigSubscriber: puts the shared keys that the user map has in force on this node.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "async/asio.h"
#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "cluster/member/cluster.h"
#include "node/cluster/shared_config/shared_keys.h"
#include "node/config/config.h"
#include "node/config/reloader.h"

namespace node {

// The setting of the user map that holds them: docs/format/cluster-config.md.
inline constexpr const char* kSharedKeysSetting = "secret.config";

struct SharedConfigWorld {
  async::Executor executor;
  cluster::member::Cluster* cluster = nullptr;
  async::WorkerPool* worker = nullptr;
  // As Node::Reload() of a node alone, and the same without a change. One call at a time.
  std::function<async::Task<base::Result<ConfigChanges>>(NodeConfig)> put_in_force;
  std::function<async::Task<base::Result<>>(NodeConfig)> check;
};

// What the node's own files say.
struct OwnConfig {
  NodeConfig config;
  std::optional<SharedKeys> keys;  // Read when the node is in a cluster.
};

// Keeps a trouble, and logs it when it begins. Empty: there is none.
void NoteConfigTrouble(std::string* trouble, std::string now);

// Thread: the node's shard. Borrows world and `own`. Its calls wait for each other.
class ConfigSubscriber {
 public:
  ConfigSubscriber(const SharedConfigWorld* world, const OwnConfig* own);

  // If the map has other keys than it had. What cannot be put in force is told by trouble().
  async::Task<void> TakeNews();
  // With `own` in the place of the node's configuration. Errors: it is bad; nothing has changed then.
  async::Task<base::Result<ConfigChanges>> TakeWith(NodeConfig own);
  // Whether the two could be put in force together.
  async::Task<base::Result<>> Check(NodeConfig own, SharedKeys shared);

  // Empty: the map has none.
  std::string VersionInMap() const;
  base::Result<SharedKeys> ReadMap() const;
  bool HasTakenAll() const { return version_ == VersionInMap(); }

  // As the map had them when they were put in force.
  const SharedKeys& shared() const { return shared_; }
  // The one of them that this node cannot use.
  const std::string& left_out() const { return left_out_; }
  const std::string& trouble() const { return trouble_; }

 private:
  async::Task<base::Result<ConfigChanges>> PutInForce(NodeConfig own);
  async::Task<base::Result<NodeConfig>> Prepare(NodeConfig own, SharedKeys shared);

  const SharedConfigWorld* const world_;
  const OwnConfig* const own_;
  const std::string folder_;
  SharedKeys shared_;
  std::string version_;  // Of those, in the map.
  std::string left_out_;
  std::string trouble_;
  async::TaskLock lock_;
};

}  // namespace node
