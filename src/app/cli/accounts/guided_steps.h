// `posthorn user overview`, and the guided steps `user offboard` and `user secure`.
#pragma once

#include <vector>

#include "app/cli/subcommand.h"

namespace app {

void AppendGuidedStepSubcommands(std::vector<Subcommand>* commands);

}  // namespace app
