#include "node/config/certificate_warnings.h"

#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "base/log.h"
#include "net/certificate_facts.h"
#include "node/dns/dns_check.h"
#include "node/node_parts.h"
#include "node/tls/certificate_files.h"

namespace node {
namespace {

constexpr std::chrono::seconds kTlsaWaitMax{2};

bool CertificateNamesHost(const NodeConfig& config) {
  const auto facts = net::ReadCertificateFacts(CertificatePathOf(config), config.HostName());
  return facts && facts->IsValidFor(config.HostName());
}

std::string LostNameText(const NodeConfig& config) {
  return fmt::format(
      "{} is not valid for {}, unlike the previous certificate: mail clients and senders that use MTA-STS reject it. "
      "Install the right one and reload",
      CertificatePathOf(config), config.HostName());
}

async::Task<std::optional<std::string>> FindTlsaWarning(Node::Parts* parts) {
  if (parts->config.dev || (parts->config.tls_certificate.empty() && parts->config.acme_directory.empty()))
    co_return std::nullopt;
  const auto needed = co_await parts->file_worker.Run([config = parts->config] { return DaneRecord(config); });
  if (!needed) co_return std::nullopt;
  const auto answer =
      co_await async::WithDeadline(parts->outgoing->resolver()->LookUp(needed->name, needed->type), kTlsaWaitMax);
  if (!answer || !*answer) co_return std::nullopt;
  const auto finding =
      co_await parts->file_worker.Run([config = parts->config, record = *needed, published = **answer] {
        return CheckTlsaRecords(config, record, published);
      });
  if (!finding || finding->state != DnsFinding::State::kOther) co_return std::nullopt;
  co_return finding->advice;
}

}  // namespace

// A certificate that never had the host name is no fault: clients may know the server by another name.
void WatchCertificateName(Node::Parts* parts) {
  using Name = Node::Parts::CertificateName;
  if (CertificateNamesHost(parts->config)) parts->certificate_name = Name::kPresent;
  parts->reloader.Add("certificate", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    return [parts, is_named = CertificateNamesHost(effective), warning = LostNameText(effective)] {
      if (is_named) {
        parts->certificate_name = Name::kPresent;
      } else if (parts->certificate_name == Name::kPresent) {
        parts->certificate_name = Name::kLost;
        base::LogWarning("certificate_name_lost", {{"why", warning}});
      }
    };
  });
}

async::Task<std::vector<routing::Problem>> CertificateWarnings(Node::Parts* parts) {
  std::vector<routing::Problem> warnings;
  if (parts->certificate_name == Node::Parts::CertificateName::kLost) {
    warnings.push_back({"tls.certificate", 0, LostNameText(parts->config)});
  }
  if (auto tlsa = co_await FindTlsaWarning(parts)) warnings.push_back({"tls.certificate", 0, *std::move(tlsa)});
  co_return warnings;
}

}  // namespace node
