// ClusterCommands: the commands cluster.*, with which nodes come into a cluster and leave it.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/cluster/cluster_health.h"
#include "admin/control/command_table.h"
#include "admin/findings/finding_list.h"
#include "admin/operations/cluster.h"
#include "base/clock.h"
#include "base/result.h"
#include "cluster/map/planner.h"
#include "cluster/member/cluster.h"

namespace admin {

// The keys of the configuration that the nodes share.
struct ClusterConfig {
  // Those of which a node's files say something else.
  std::function<std::vector<std::string>(raft::NodeId)> differences_of;
  // All nodes go by this one's files. Gives the keys that change.
  std::function<async::Task<base::Result<std::vector<std::string>>>()> share;
};

// Thread: the node's shard.
class ClusterCommands {
 public:
  // Borrowed.
  ClusterCommands(cluster::member::Cluster* cluster, const base::Clock* clock, ClusterConfig config,
                  ClusterHealth health)
      : cluster_(cluster), clock_(clock), config_(std::move(config)), health_(std::move(health)) {}

  void AddTo(CommandTable* table);

  // Returns the one list of findings, also on a node that is in no cluster.
  async::Task<Assessment> Assess(ClusterHealth::Question question);
  // Errors: kNotFound, with what to do.
  Answer Status();
  // Errors: the same.
  base::Result<cluster::member::Member*> Member() const;

 private:
  Answer Init(op::ClusterInit request);
  Answer Token();
  Answer Join(op::ClusterJoin request);
  Answer Share();
  Answer SetState(cluster::map::Node::State state, op::CheckedChange request);
  Answer Undrain(op::OfNode request);
  Answer SetWeight(op::ClusterWeight request);
  Answer Force(op::ClusterForce request);
  Answer Map();
  Answer Plan();
  Answer Check();
  Answer Prefer(op::ClusterPrefer request);
  Answer BeginMaintenance(op::ClusterMaintenance request);
  Answer EndMaintenance(op::OfNode request);
  async::Task<Assessment> AssessCluster(cluster::member::Member* member, ClusterHealth::Question question);
  // Errors: as Member(), and kBusy while this node does not know the placement.
  base::Result<cluster::member::Member*> InformedMember() const;

  cluster::member::Cluster* cluster_;
  const base::Clock* clock_;
  ClusterConfig config_;
  ClusterHealth health_;
  FindingDates dates_;  // Of the findings that no OwnFindings has dated.
};

}  // namespace admin
