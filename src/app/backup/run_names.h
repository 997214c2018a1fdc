// The names of a backup's runs. docs/format/backup.md
#pragma once

#include <string>
#include <vector>

#include "base/clock.h"

namespace app {

std::string NameOfRun(base::WallTime now);
// One that sorts after all of `runs`.
std::string NameOfNextRun(base::WallTime now, const std::vector<std::string>& runs);

}  // namespace app
