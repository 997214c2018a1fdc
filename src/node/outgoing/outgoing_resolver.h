// MakeResolver: whom the node asks for names, as the configuration says.
#pragma once

#include <memory>

#include "base/result.h"
#include "net/resolver.h"
#include "net/resolver_resolv_conf.h"
#include "node/config/config.h"

namespace node {

// What operators expect are the servers of /etc/resolv.conf, as every other program of the machine asks them, so that
// internal zones and networks that let no other DNS out work unchanged. A mail system of some size wants answers that
// nobody else's resolver has judged, limited or cached: a validating resolver of its own on the same machine
// (`dns.servers`), or libunbound walking down from the root itself (`dns.from_root`).
//
// Thread: any. Errors: one sentence that names the key or the file.
base::Result<std::unique_ptr<net::Resolver>> MakeResolver(const NodeConfig& config,
                                                          net::ResolvConfResolver::World world);

}  // namespace node
