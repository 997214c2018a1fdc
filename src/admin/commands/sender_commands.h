// SenderCommands: senders.list, senders.put, senders.remove: whom the operator and the users call good or bad.
#pragma once

#include <string>

#include "accounts/listed_senders.h"
#include "admin/control/command_table.h"
#include "admin/operations/queue.h"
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
  Answer List(op::SendersList request);
  Answer Put(op::SendersPut request);
  Answer Remove(op::SendersRemove request);
  // Every node takes part in a change, and any user can ask for one through the API. So those take turns.
  async::Task<void> AwaitTurn(const op::OfSenders* request);
  // The account that the argument "address" or "user" names; empty: all. Errors: kInvalid, kNotFound.
  async::Task<base::Result<std::string>> UserOf(const op::OfSenders* request);

  accounts::ListedSenders* senders_;
  gateway::Client* mail_;
  async::TaskLock changing_;
};

}  // namespace admin
