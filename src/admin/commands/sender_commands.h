// SenderCommands: senders.list, senders.put, senders.remove: whom the operator and the users call good or bad.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "async/task_lock.h"
#include "base/result.h"
#include "filter/reputation/known_keeper.h"
#include "filter/reputation/known_senders.h"
#include "gateway/client.h"

namespace admin {

// Thread: the node's shard.
class SenderCommands {
 public:
  // All borrowed.
  SenderCommands(const filter::KnownSenders* senders, filter::KnownKeeper* keeper, gateway::Client* mail)
      : senders_(senders), keeper_(keeper), mail_(mail), changing_(mail->home()) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer List(Arguments arguments);
  Answer Put(Arguments arguments);
  Answer Remove(Arguments arguments);
  // A change rewrites the lists of the whole site, and any user can ask for one through the API. So those take turns.
  async::Task<void> AwaitTurn(const Arguments* arguments);
  // The account that the argument "address" or "user" names; empty: all. Errors: kInvalid, kNotFound.
  async::Task<base::Result<std::string>> UserOf(const Arguments* arguments);

  const filter::KnownSenders* senders_;
  filter::KnownKeeper* keeper_;
  gateway::Client* mail_;
  async::TaskLock changing_;
};

}  // namespace admin
