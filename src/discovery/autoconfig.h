// Mozilla's autoconfig document, config-v1.1.xml, which Thunderbird, Evolution, KMail and others read.
#pragma once

#include <string>

#include "discovery/site.h"

namespace discovery {

// `domain` is one of the site's. The client fills in the user's address itself.
std::string AutoconfigXml(const Site& site, const std::string& domain);

}  // namespace discovery
