// The site's time zone. `time_zone` is the key of that name: a zone of the system, or empty for the machine's own.
#pragma once

#include <chrono>
#include <string_view>

#include "base/clock.h"
#include "vobject/time/zone.h"

namespace vobject {

Zone ZoneOfSite(std::string_view time_zone);

// Returns how far the site's clocks are ahead of UTC at that time.
std::chrono::minutes SiteOffsetAt(base::WallTime time, std::string_view time_zone);

}  // namespace vobject
