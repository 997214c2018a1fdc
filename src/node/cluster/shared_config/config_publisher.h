// ConfigPublisher: writes what has changed in this node's files into the user map.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "node/cluster/shared_config/config_subscriber.h"

namespace node {

// Thread: the node's shard, while the node is in a cluster. One call of Share() at a time. Borrows all that it is
// given.
class ConfigPublisher {
 public:
  // Of items, by their names.
  using Digests = std::map<std::string, std::string>;

  // `before`: what the files said when they were put in force.
  ConfigPublisher(cluster::member::Cluster* cluster, const OwnConfig* before, ConfigSubscriber* taker)
      : cluster_(cluster), before_(before), taker_(taker) {}

  // `keys`: those of `config`. `is_all`: also those that merely differ. Returns the items that it has changed. Errors:
  // they do not fit to the others, they would undo what another node has shared, or the map cannot be changed.
  async::Task<base::Result<std::vector<std::string>>> Share(NodeConfig config, SharedKeys keys, bool is_all);
  // What that node's files said when it shared last.
  Digests SeenBy(raft::NodeId node) const;

 private:
  // What this node's files said before they changed.
  Digests DigestsBefore() const;
  std::vector<std::string> NewsIn(const SharedKeys& own, const SharedKeys& shared, bool is_all) const;
  base::Result<> CheckNotStale(const SharedKeys& own, const SharedKeys& shared,
                               const std::vector<std::string>& news) const;
  async::Task<base::Result<>> Write(SharedKeys shared);
  cluster::member::Member* member() const { return cluster_->member(); }

  cluster::member::Cluster* const cluster_;
  const OwnConfig* const before_;
  ConfigSubscriber* const taker_;
};

}  // namespace node
