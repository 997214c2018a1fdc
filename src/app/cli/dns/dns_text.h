// How DNS records are shown to the person who types them in at a provider.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/config/config.h"
#include "node/dns/dns_records.h"

namespace app {

// As a zone file has them, one a line. A value too long for that stands on a line of its own, whole, to be copied.
std::string ZoneText(const std::vector<node::DnsRecord>& records);

// All that an operator has to do at those who serve his domains and who give him addresses.
std::string DnsInstructions(const node::NodeConfig& config, const std::vector<std::string>& addresses);

// The optional records of the public listener. Empty if there are none.
std::string PublicInstructions(const node::NodeConfig& config);

}  // namespace app
