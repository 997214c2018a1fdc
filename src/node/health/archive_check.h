// Notices that an archive will not get its next copy, which no bounce would tell.
#pragma once

#include "accounts/site.h"
#include "admin/findings/finding.h"

namespace node {

// Warns of the local archives that cannot take the next copy. One whose partition is unavailable is left out.
// Thread: the engine's.
async::Task<admin::Findings> FindUnusableArchives(const accounts::Site* site);

}  // namespace node
