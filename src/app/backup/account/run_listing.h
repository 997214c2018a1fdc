// `posthorn restore --list`: the runs of a target. docs/reference/backup.md, "Browsing"
#pragma once

#include "app/cli/invocation.h"
#include "backup/run_list.h"
#include "base/result.h"

namespace app {

// Returns the exit code. Errors: kNotFound (there is no run).
base::Result<int> PrintRuns(const Invocation& invocation, const backup::RunList& list);

}  // namespace app
