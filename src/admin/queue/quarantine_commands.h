// Quarantined mail as each of its recipients has it.
#pragma once

#include <boost/json.hpp>

#include "admin/control/command_table.h"
#include "deliver/quarantine/releases.h"
#include "gateway/queues.h"

namespace admin {

// Thread: the node's shard. Borrows the releases.
void AddQuarantineCommands(gateway::Queues queues, deliver::held::Releases* releases, CommandTable* table);

}  // namespace admin
