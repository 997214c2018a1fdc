// Where a node's certificates lie: in the operator's files, in the copy of those from ACME, or in the self-signed pair.
// All functions but the first block on these files.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "net/certificate_facts.h"
#include "net/tls_context.h"
#include "node/config/config.h"

namespace node {

// A copy of the site values, for a start before they can be read, and for commands that run without the node.
net::TlsFiles AcmeFilesOf(const NodeConfig& config);

// Those of tls.certificate, then those from ACME. The self-signed one is not among them.
std::vector<net::CertificateFacts> ReadCertificates(const NodeConfig& config);
// The file with the certificate that a client gets which asks for this name, or for the host name.
std::string CertificatePathOf(const NodeConfig& config, const std::string& server_name);
std::string CertificatePathOf(const NodeConfig& config);
bool UsesSelfSigned(const NodeConfig& config);

// Makes the self-signed certificate if it is needed. As net::TlsContext::Load(), but what is wrong with those from
// ACME is no error: it must not keep the operator from reloading the configuration that fixes it.
base::Result<std::unique_ptr<net::TlsContext>> LoadCertificates(const NodeConfig& config,
                                                                std::string* out_of_date = nullptr);

}  // namespace node
