// posthorn user handover and posthorn user erase, which take a while and show their progress.
#pragma once

#include "app/cli/subcommand.h"

namespace app {

// Each is a Subcommand::Run.
base::Result<> HandOverMail(CommandCall* call);
base::Result<> EraseAccount(CommandCall* call);

}  // namespace app
