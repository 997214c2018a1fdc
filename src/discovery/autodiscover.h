// The XML response of Microsoft's Autodiscover ("POX", [MS-OXDSCLI] §2.2.4), which Outlook reads.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "discovery/site.h"

namespace discovery {

// The settings for the address in `request_xml`, or an error document with the time `now`. HTTP's status is 200 for
// both.
std::string AutodiscoverXml(const Site& site, std::string_view request_xml, base::WallTime now);

}  // namespace discovery
