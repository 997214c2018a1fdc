// The keys of [acme]: their checks, and what follows from them.
#pragma once

#include <string>
#include <vector>

#include "acme/schedule.h"
#include "acme/session.h"
#include "base/result.h"
#include "net/tls_context.h"
#include "node/config/config.h"
#include "routing/problem.h"

namespace node {

// What is wrong with the keys, by key. Also gives acme.names their canonical form. It looks at no key of a single node,
// since the shared keys of a cluster are checked without those.
std::vector<routing::Problem> CheckAcmeKeys(NodeConfig* config);
// Why no order can succeed on this node, or none for some name. Looks at the DNS command's file.
std::vector<routing::Problem> AcmeConfigWarnings(const NodeConfig& config);

// How the CA is spoken to.
struct AcmeAccess {
  acme::AccountOptions account{};
  net::TlsAuthorities authorities{};
};
// Blocks on the files that the keys name. Empty if ACME is off. Errors: one sentence that names the key.
base::Result<AcmeAccess> ReadAcmeAccess(const NodeConfig& config);

// `cluster_hosts`: the host names of the other nodes.
std::vector<acme::Wanted> WantedCertificatesOf(const NodeConfig& config, std::vector<std::string> cluster_hosts);

}  // namespace node
