// Notices that an archive will not get its next copy, which no bounce would tell.
#pragma once

#include "accounts/site.h"
#include "service/finding.h"

namespace node {

// Warns of the local archives that cannot take the next copy. One whose partition is unavailable is left out.
// Thread: the engine's.
async::Task<service::Findings> FindUnusableArchives(const accounts::Site* site);

}  // namespace node
