// SenderCommands: senders.list, senders.put, senders.remove: whom the operator and the users call good or bad.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "accounts/listed_senders.h"
#include "admin/control/command_table.h"
#include "async/task_lock.h"
#include "base/result.h"
#include "gateway/client.h"

namespace admin {

// Thread: the node's shard.
class SenderCommands {
 public:
  // All borrowed.
  SenderCommands(accounts::ListedSenders* senders, gateway::Client* mail)
      : senders_(senders), mail_(mail), changing_(mail->home()) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer List(Arguments arguments);
  Answer Put(Arguments arguments);
  Answer Remove(Arguments arguments);
  // Every node takes part in a change, and any user can ask for one through the API. So those take turns.
  async::Task<void> AwaitTurn(const Arguments* arguments);
  // The account that the argument "address" or "user" names; empty: all. Errors: kInvalid, kNotFound.
  async::Task<base::Result<std::string>> UserOf(const Arguments* arguments);

  accounts::ListedSenders* senders_;
  gateway::Client* mail_;
  async::TaskLock changing_;
};

}  // namespace admin
