// The subcommands about people, and about what they may do: more of `posthorn user`, and role, token, audit, migrate
// and quarantine.
#pragma once

#include <CLI/CLI.hpp>

#include "app/cli/invocation.h"

namespace app {

// After `posthorn user` has been added. Borrows the invocation.
void AddPeopleSubcommands(CLI::App* root, Invocation* invocation);

}  // namespace app
