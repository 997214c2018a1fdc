// posthorn search: shows and rebuilds the search index of a node.
#pragma once

#include <CLI/App.hpp>

#include "app/cli/invocation.h"

namespace app {

void AddSearchSubcommands(CLI::App* root, Invocation* invocation);

}  // namespace app
