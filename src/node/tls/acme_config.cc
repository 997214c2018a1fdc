#include "node/tls/acme_config.h"

#include <cerrno>
#include <utility>

#include <fmt/format.h>
#include <unistd.h>

#include "base/base64_url.h"
#include "mail/address/address.h"
#include "net/resolver.h"
#include "node/config/password_file.h"
#include "node/public/public_listener.h"

namespace node {
namespace {

// Let's Encrypt takes 100 names a certificate, and the nodes of a cluster have names too.
constexpr std::size_t kAcmeNamesMax = 50;
constexpr std::chrono::hours kDnsCommandTimeoutMax{2};

// Empty: nothing is wrong with it.
std::string CanonicalizeAcmeName(std::string* name, bool allows_wildcard) {
  const std::string prefix = name->starts_with("*.") ? "*." : "";
  const auto canonical = mail::CanonicalDomain(name->substr(prefix.size()), {.utf8 = true});
  if (!canonical || !canonical->contains('.') || canonical->starts_with('[')) {
    return fmt::format("\"{}\" is not a host name, such as \"mail.example.org\"", *name);
  }
  if (!prefix.empty() && !allows_wildcard) return fmt::format("\"{}\" needs acme.challenge = \"dns-01\"", *name);
  *name = prefix + *canonical;
  return {};
}

// Empty: this node has what the challenge needs.
std::string WhatChallengeLacks(const NodeConfig& config) {
  if (config.acme_challenge == acme::kHttp01) {
    return config.public_listen.empty() ? "set public.listen to port 80, and restart" : "";
  }
  if (config.acme_challenge == acme::kTlsAlpn01) {
    return config.public_listen_tls.empty() ? "set public.listen_tls to port 443, and restart" : "";
  }
  if (config.acme_dns_command.empty()) return "set acme.dns_command";
  const std::string& program = config.acme_dns_command.front();
  return ::access(program.c_str(), X_OK) == 0 ? "" : base::ErrnoError("run " + program, errno).message();
}

}  // namespace

std::vector<routing::Problem> CheckAcmeKeys(NodeConfig* config) {
  std::vector<routing::Problem> problems;
  const auto must = [&problems](bool holds, const char* key, const std::string& what) {
    if (!holds) problems.push_back({key, 0, what});
  };
  if (!config->acme_directory.empty()) {
    const auto url = acme::ParseUrl(config->acme_directory);
    must(url.has_value(), "acme.directory", url ? "" : url.error().message());
    must(config->acme_agree_to_terms, "acme.directory",
         "needs acme.agree_to_terms = true, by which you accept the terms of service of that CA");
  }
  must(config->acme_contact.empty() || mail::Address::Parse(config->acme_contact, {}).has_value(), "acme.contact",
       "must be a mail address in ASCII");
  must(config->acme_names.size() <= kAcmeNamesMax, "acme.names", fmt::format("takes {} at most", kAcmeNamesMax));
  for (std::string& name : config->acme_names) {
    const std::string fault = CanonicalizeAcmeName(&name, config->acme_challenge == acme::kDns01);
    must(fault.empty(), "acme.names", fault);
  }
  must(config->acme_dns_command.empty() || config->acme_dns_command.front().starts_with('/'), "acme.dns_command",
       "must begin with the absolute path of a program");
  must(config->acme_dns_command_timeout.count() > 0 && config->acme_dns_command_timeout <= kDnsCommandTimeoutMax,
       "acme.dns_command_timeout", "must be 1 to 7200");
  must(config->acme_eab_key_id.empty() == config->acme_eab_key_file.empty(),
       config->acme_eab_key_id.empty() ? "acme.eab_key_file" : "acme.eab_key_id",
       "acme.eab_key_id and acme.eab_key_file are given together or not at all");
  return problems;
}

std::vector<routing::Problem> AcmeConfigWarnings(const NodeConfig& config) {
  std::vector<routing::Problem> warnings;
  if (config.acme_directory.empty()) return warnings;
  if (const std::string lack = WhatChallengeLacks(config); !lack.empty()) {
    warnings.push_back(
        {"acme.challenge", 0, fmt::format("this node cannot answer {}: {}", config.acme_challenge, lack)});
  }
  if (!config.HostName().contains('.')) {
    warnings.push_back(
        {"hostname", 0, "no CA issues a certificate for " + config.HostName() + ": set a full host name"});
  }
  if (PublicHostNames(config).size() > acme::kOptionalNamesMax) {
    warnings.push_back({"acme.directory", 0,
                        fmt::format("only {} names of the public listener get a certificate: put certificates for the "
                                    "last domains into tls.certificate",
                                    acme::kOptionalNamesMax)});
  }
  return warnings;
}

base::Result<AcmeAccess> ReadAcmeAccess(const NodeConfig& config) {
  if (config.acme_directory.empty()) return AcmeAccess();
  auto authorities = net::LoadAuthorities(config.acme_ca_file);
  if (!authorities) return std::move(authorities).error().In("acme.ca_file");
  AcmeAccess access{.account = {.directory = config.acme_directory,
                                .contact = config.acme_contact,
                                .external_key_id = config.acme_eab_key_id},
                    .authorities = *std::move(authorities)};
  if (config.acme_eab_key_file.empty()) return access;
  auto line = ReadPasswordFile(config.acme_eab_key_file);
  if (!line) return std::move(line).error().In("acme.eab_key_file");
  auto key = base::DecodeBase64Url(*line);
  if (!key) return base::Error(base::Errc::kInvalid, "acme.eab_key_file: its first line must be the key in base64url");
  access.account.external_mac_key = *std::move(key);
  return access;
}

std::vector<acme::Wanted> WantedCertificatesOf(const NodeConfig& config, std::vector<std::string> cluster_hosts) {
  std::vector<std::string> required = std::move(cluster_hosts);
  required.insert(required.end(), {config.HostName(), config.public_hostname});
  required.insert(required.end(), config.acme_names.begin(), config.acme_names.end());
  for (std::string& name : required) name = net::PlainName(name);
  return acme::WantedCertificates(std::move(required), PublicHostNames(config));
}

}  // namespace node
