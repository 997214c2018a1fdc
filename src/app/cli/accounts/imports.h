// posthorn user import, posthorn alias import and posthorn migrate add: files that are sent to the node in batches.
#pragma once

#include "app/cli/accounts/node_command.h"

namespace app {

// Each is a NodeCommand::Run. The first two check the whole file before they change anything.
base::Result<> ImportAccounts(const Invocation& invocation, admin::ControlClient* node,
                              const boost::json::object& arguments);
base::Result<> ImportAliases(const Invocation& invocation, admin::ControlClient* node,
                             const boost::json::object& arguments);
base::Result<> AddMigrations(const Invocation& invocation, admin::ControlClient* node,
                             const boost::json::object& arguments);
// Lists the accounts whose password is "****", or the placeholder or hash that a file has for them. Fails if there are
// any.
base::Result<> CheckPasswords(const Invocation& invocation, admin::ControlClient* node,
                              const boost::json::object& arguments);

}  // namespace app
