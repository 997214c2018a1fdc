// The public listener: HTTP and HTTPS for everybody on the Internet. It shares no page with the private one.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "node/node.h"

namespace node {

// Adds the routes, and opens `public.listen` and `public.listen_tls`. Errors: one sentence that names the address.
base::Result<> OpenPublicListener(Node::Parts* parts);

// The host names that it serves besides the node's own. Each is optional: the operator may leave it out of the DNS.
std::vector<std::string> PublicHostNames(const NodeConfig& config);

}  // namespace node
