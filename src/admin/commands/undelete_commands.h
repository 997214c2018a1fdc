// UndeleteCommands: undelete.list, undelete.mail, undelete.folder, undelete.account. docs/guide/undelete.md
#pragma once

#include <boost/json/object.hpp>

#include "admin/commands/user_commands.h"
#include "admin/control/command_table.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "gateway/client.h"

namespace admin {

// One call brings back a limited number of messages and says how many are "left". The caller repeats it until none is.
//
// Thread: the node's shard. Borrows its arguments, which outlive it.
class UndeleteCommands {
 public:
  UndeleteCommands(gateway::Client* mail, const UserCommands* users, async::WorkerPool* worker,
                   const std::uint64_t* keep_days)
      : mail_(mail), users_(users), worker_(worker), keep_days_(keep_days) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer List(Arguments arguments);
  Answer RestoreMail(Arguments arguments);
  Answer RestoreFolder(Arguments arguments);
  Answer RestoreAccount(Arguments arguments);

  gateway::Client* mail_;
  const UserCommands* users_;
  async::WorkerPool* worker_;  // Plans: that takes 0.1 s and more for a million messages.
  const std::uint64_t* keep_days_;
};

}  // namespace admin
