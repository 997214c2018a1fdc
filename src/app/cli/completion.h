// Shell completion. The scripts hold no list of commands: they ask the program, so they never become outdated.
#pragma once

#include <CLI/App.hpp>

#include "app/cli/invocation.h"

namespace app {

// Adds `completion SHELL`, which prints a script, and the hidden `complete`, which that script calls.
void AddCompletion(CLI::App* root, Invocation* invocation);

}  // namespace app
