// ValueCommands: user.values, user.values.get, user.values.set, user.values.remove: the values of an account
// (store/account_value.h), for operators and for the restore of an account.
#pragma once

#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "admin/commands/user_commands.h"
#include "admin/control/command_table.h"
#include "base/result.h"
#include "gateway/client.h"

namespace admin {

// No answer and no log line has the bytes of a secret value.
//
// Thread: the node's shard. Borrows both parts, which outlive it.
class ValueCommands {
 public:
  ValueCommands(gateway::Client* mail, const UserCommands* users) : mail_(mail), users_(users) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer List(Arguments arguments);
  Answer Get(Arguments arguments);
  Answer Set(Arguments arguments, RequestBody* body);
  Answer Remove(Arguments arguments);
  // Without bytes it removes the value.
  Answer Change(Arguments arguments, std::optional<std::string> bytes);

  gateway::Client* mail_;
  const UserCommands* users_;
};

}  // namespace admin
