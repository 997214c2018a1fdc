// ClusterCommands: the commands cluster.*, with which nodes come into a cluster and leave it.
#pragma once

#include <boost/json/object.hpp>

#include "admin/command_table.h"
#include "base/result.h"
#include "cluster/map/planner.h"
#include "cluster/member/cluster.h"

namespace admin {

// Thread: the node's shard.
class ClusterCommands {
 public:
  // Borrowed.
  explicit ClusterCommands(cluster::member::Cluster* cluster) : cluster_(cluster) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer Init(Arguments arguments);
  Answer Token(Arguments arguments);
  Answer Join(Arguments arguments);
  Answer Status(Arguments arguments);
  Answer SetState(cluster::map::Node::State state, Arguments arguments);
  Answer Force(Arguments arguments);
  Answer Map(Arguments arguments);
  Answer Plan(Arguments arguments);

  // Errors: kNotFound, with what to do.
  base::Result<cluster::member::Member*> Member() const;

  cluster::member::Cluster* cluster_;
};

}  // namespace admin
