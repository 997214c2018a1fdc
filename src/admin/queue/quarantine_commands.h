// QuarantineCommands: quarantine.list, .show and .release: quarantined mail as each of its recipients has it.
#pragma once

#include <boost/json.hpp>

#include "admin/control/command_table.h"
#include "deliver/quarantine/releases.h"
#include "gateway/queues.h"

namespace admin {

// Thread: the node's shard. Borrows the releases.
class QuarantineCommands {
 public:
  QuarantineCommands(gateway::Queues queues, deliver::held::Releases* releases)
      : queues_(queues), releases_(releases) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;

  Answer List(Arguments arguments);
  Answer Show(Arguments arguments);
  Answer Release(Arguments arguments);

  gateway::Queues queues_;
  deliver::held::Releases* releases_;
};

}  // namespace admin
