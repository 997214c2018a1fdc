// Times as `posthorn trace` and `posthorn undelete` take them.
#pragma once

#include <string>

#include "base/clock.h"
#include "base/result.h"

namespace app {

// "2h" (so long before `now`), "2026-11-20" or "2026-11-20T08:30" in local time. Errors: kInvalid.
base::Result<base::WallTime> ParseMoment(const std::string& text, base::WallTime now);

}  // namespace app
