// posthorn reload
#pragma once

#include <CLI/App.hpp>

#include "app/cli/invocation.h"

namespace app {

void AddReloadSubcommand(CLI::App* root, Invocation* invocation);

}  // namespace app
