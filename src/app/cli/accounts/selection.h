// The subcommands that work on a selection of accounts: `user list` with its criteria, and `user change-many`.
#pragma once

#include "app/cli/subcommand.h"

namespace app {

// Without an option that needs the names, `user list` runs `by_address`, whose output scripts rely on.
Subcommand UserListSubcommand(Subcommand::Run by_address);
Subcommand ChangeManySubcommand();

}  // namespace app
