// Times as `posthorn trace`, `posthorn audit` and `posthorn undelete` take them.
#pragma once

#include <string>

#include "app/cli/subcommand.h"
#include "base/clock.h"
#include "base/result.h"

namespace app {

// "2h" (so long before `now`), "2026-11-20" or "2026-11-20T08:30" in local time. Errors: kInvalid.
base::Result<base::WallTime> ParseMoment(const std::string& text, base::WallTime now);

// Replaces the texts of the arguments "since" and "until" by Unix times. Errors: kInvalid.
base::Result<> ParseTimeArguments(CommandCall* call);

}  // namespace app
