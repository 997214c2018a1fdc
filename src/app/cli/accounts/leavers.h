// posthorn user handover and posthorn user erase, which take a while and show their progress.
#pragma once

#include "app/cli/accounts/node_command.h"

namespace app {

// Each is a NodeCommand::Run.
base::Result<> HandOverMail(const Invocation& invocation, admin::ControlClient* node, boost::json::object arguments);
base::Result<> EraseAccount(const Invocation& invocation, admin::ControlClient* node, boost::json::object arguments);

}  // namespace app
