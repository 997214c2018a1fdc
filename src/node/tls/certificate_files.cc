#include "node/tls/certificate_files.h"

#include <utility>

#include "net/certificate_chain.h"
#include "net/self_signed.h"

namespace node {
namespace {

bool FileIsValidFor(const std::string& path, const std::string& server_name) {
  const auto facts = net::ReadCertificateFacts(path, server_name);
  return facts && facts->IsValidFor(server_name);
}

bool AcmeIsValidFor(const NodeConfig& config, const std::string& server_name) {
  return !config.acme_directory.empty() && FileIsValidFor(AcmeFilesOf(config).certificate, server_name);
}

}  // namespace

net::TlsFiles AcmeFilesOf(const NodeConfig& config) {
  return {.certificate = config.data_folder + "/acme-cert.pem", .key = config.data_folder + "/acme-key.pem"};
}

std::vector<net::CertificateFacts> ReadCertificates(const NodeConfig& config) {
  std::vector<net::CertificateFacts> all;
  const std::string of_acme = config.acme_directory.empty() ? "" : AcmeFilesOf(config).certificate;
  for (const std::string& path : {config.tls_certificate, of_acme}) {
    if (const auto found = net::ReadAllCertificateFacts(path)) all.insert(all.end(), found->begin(), found->end());
  }
  return all;
}

std::string CertificatePathOf(const NodeConfig& config, const std::string& server_name) {
  if (AcmeIsValidFor(config, server_name) && !FileIsValidFor(config.tls_certificate, server_name)) {
    return AcmeFilesOf(config).certificate;
  }
  if (!config.tls_certificate.empty()) return config.tls_certificate;
  return (UsesSelfSigned(config) ? net::SelfSignedFilesIn(config.data_folder) : AcmeFilesOf(config)).certificate;
}

std::string CertificatePathOf(const NodeConfig& config) {
  return CertificatePathOf(config, config.HostName());
}

bool UsesSelfSigned(const NodeConfig& config) {
  return config.tls_certificate.empty() && !AcmeIsValidFor(config, config.HostName());
}

base::Result<std::unique_ptr<net::TlsContext>> LoadCertificates(const NodeConfig& config, std::string* out_of_date) {
  const net::TlsFiles of_acme = AcmeFilesOf(config);
  // After a crash between the two files they may not match, until they are written again.
  const bool has_acme = !config.acme_directory.empty() && net::ReadChainsWithKeys(of_acme).has_value();
  std::vector<net::TlsFiles> files;
  std::string tolerated;
  if (!config.tls_certificate.empty()) {
    files.push_back({config.tls_certificate, config.tls_key});
  } else if (!has_acme || UsesSelfSigned(config)) {
    ASSIGN_OR_RETURN(net::TlsFiles self_signed, net::EnsureSelfSigned(config.data_folder, config.HostName()));
    files.push_back(std::move(self_signed));
  } else if (out_of_date == nullptr) {
    out_of_date = &tolerated;
  }
  if (has_acme) files.push_back(of_acme);
  return net::TlsContext::LoadAll(files, out_of_date);
}

}  // namespace node
