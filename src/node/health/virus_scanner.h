// What `posthorn status` says of the virus scanner.
#pragma once

#include <optional>
#include <string>

#include "async/asio.h"
#include "node/node_parts.h"

namespace node {

// Returns a warning if the configured scanner does not answer now, whether or not mail has come. Takes under a second.
async::Task<std::optional<std::string>> FindVirusScannerTrouble(const Node::Parts* parts);

}  // namespace node
