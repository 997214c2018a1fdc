// Warnings for a certificate that loads, but that mail clients or sending servers will reject.
#pragma once

#include <vector>

#include "async/asio.h"
#include "node/node.h"
#include "routing/problem.h"

namespace node {

// Notes, now and at each reload, whether the certificate is valid for the host name. Logs a reload that loses the name.
void WatchCertificateName(Node::Parts* parts);

// For `status` and `reload`: the certificate has lost the host name, or the published TLSA records reject it. Waits for
// the DNS for two seconds at most.
async::Task<std::vector<routing::Problem>> CertificateWarnings(Node::Parts* parts);

}  // namespace node
