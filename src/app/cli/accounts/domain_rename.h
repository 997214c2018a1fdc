// `posthorn domain rename`.
#pragma once

#include "app/cli/subcommand.h"

namespace app {

// Shows the preview, asks, and follows the rename until it is done.
base::Result<> RenameDomain(CommandCall* call);

}  // namespace app
