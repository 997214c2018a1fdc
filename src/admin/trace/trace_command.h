// TraceCommand: trace.find: what became of a mail, from the history and the queue.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "base/clock.h"
#include "base/result.h"
#include "cluster/member/cluster.h"
#include "gateway/queues.h"
#include "history/history.h"

namespace admin {

// In a cluster each node keeps the history of the partitions that it has: all are asked.
//
// Thread: the node's shard. All borrowed. Without a history every question is refused. `cluster` may be null.
class TraceCommand {
 public:
  TraceCommand(history::History* history, gateway::Queues queues, const base::Clock* clock,
               cluster::member::Cluster* cluster)
      : history_(history), queues_(queues), clock_(clock), cluster_(cluster) {}

  void AddTo(CommandTable* table);

 private:
  async::Task<base::Result<boost::json::object>> Find(Arguments arguments);
  async::Task<base::Result<boost::json::object>> FindMails(Arguments arguments);
  async::Task<base::Result<boost::json::object>> FindHere(Arguments arguments);
  async::Task<base::Result<std::string>> AnswerNode(std::string question);

  history::History* history_;
  gateway::Queues queues_;
  const base::Clock* clock_;
  cluster::member::Cluster* cluster_;
};

}  // namespace admin
