// What `posthorn dns` says of MTA-STS and TLS reports: docs/reference/delivery.md
#pragma once

#include <string>

#include "node/config/config.h"

namespace app {

// The records, and the text that a web server of the operator has to give. Nobody needs them to get mail, so the check
// does not look for them. Empty: there is no domain of one's own.
std::string TlsPolicyInstructions(const node::NodeConfig& config);

}  // namespace app
