// Times of day, as clocks on the wall show them at the site. `time_zone` is as in vobject/time/site_zone.h.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "base/clock.h"

namespace deliver::held {

// "07:30": since midnight. Nothing: it is no time of day.
std::optional<std::chrono::minutes> ParseTimeOfDay(std::string_view text);

// When it was last this time of day, in local time; `now` counts. On a day that skips it, an hour later.
base::WallTime LatestTimeOfDay(base::WallTime now, std::chrono::minutes time_of_day, std::string_view time_zone);

}  // namespace deliver::held
