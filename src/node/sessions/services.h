// Services: what a node offers at its addresses, made from its parts.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "node/node_parts.h"

namespace node {

// Opens the service, and at `tls_addresses` the same with implicit TLS.
base::Result<> OpenPlainAndTls(Node::Parts* parts, const ProtocolService& service,
                               std::vector<std::string> tls_addresses);
// Makes settings and sessions of each protocol and opens all sockets. Errors: one sentence that names the address.
base::Result<> OpenServices(Node::Parts* parts);
// Starts to accept, and to deliver what is queued.
void StartServices(Node::Parts* parts);

}  // namespace node
