// Notices that an archive will not get its next copy, which no bounce would tell.
#pragma once

#include <vector>

#include "accounts/site.h"
#include "admin/commands/status_command.h"

namespace node {

// Warns of the local archives that cannot take the next copy. One whose partition is unavailable is left out.
// Thread: the engine's.
async::Task<std::vector<admin::StatusWarning>> FindUnusableArchives(const accounts::Site* site);

}  // namespace node
