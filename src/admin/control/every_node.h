// EveryNode: has all nodes of a cluster run a command that is about the node itself.
// docs/format/cluster-words.md, "Commands for one node"
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/json.hpp>

#include "admin/control/command_table.h"
#include "cluster/member/cluster.h"

namespace admin {

// Thread: the node's shard. Borrows both, and lets the other nodes run the table's commands "node.*" here.
class EveryNode {
 public:
  EveryNode(const CommandTable* table, cluster::member::Cluster* cluster);

  // The results of those where it has succeeded, this node among them. Each node is awaited for a few seconds.
  async::Task<std::vector<boost::json::object>> Run(std::string name, boost::json::object arguments) const;
  // The same, but returns the nodes where it has not succeeded.
  async::Task<std::vector<std::uint32_t>> RunAndListFailed(std::string name, boost::json::object arguments) const;

  // A node without a cluster is number 0.
  std::uint32_t self() const;
  // Without those that have been removed.
  std::vector<std::uint32_t> nodes() const;

 private:
  struct Outcomes {
    std::vector<boost::json::object> results;
    std::vector<std::uint32_t> failed;
  };

  async::Task<Outcomes> RunAtAll(std::string name, boost::json::object arguments) const;
  async::Task<void> RunAt(std::uint32_t node, std::string line, Outcomes* outcomes) const;
  async::Task<base::Result<std::string>> AnswerOtherNode(std::string line) const;

  const CommandTable* table_;
  cluster::member::Cluster* cluster_;
};

}  // namespace admin
