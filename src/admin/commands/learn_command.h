// LearnCommand: filter.learn: an operator says of mails what they are. filter.learn_imported: an import says so
// of mails that it has stored.
#pragma once

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "base/result.h"
#include "filter/training/learn_trainer.h"
#include "gateway/client.h"

namespace admin {

// Thread: the node's shard. Both are borrowed.
class LearnCommand {
 public:
  LearnCommand(filter::Trainer* teacher, gateway::Client* mail) : teacher_(teacher), mail_(mail) {}

  void AddTo(CommandTable* table);

 private:
  async::Task<base::Result<boost::json::object>> Learn(Arguments arguments, RequestBody* body);
  async::Task<base::Result<boost::json::object>> LearnImported(Arguments arguments);

  filter::Trainer* teacher_;
  gateway::Client* mail_;
};

}  // namespace admin
