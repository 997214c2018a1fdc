#include "node/addresses/served_domains.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "net/certificate_facts.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "node/tls/acme_service.h"
#include "node/tls/certificate_files.h"

namespace node {

async::Task<admin::Serving> FindServing(Node::Parts* parts) {
  // The status is asked for often, and must not cost more on a large site.
  constexpr std::uint32_t kAccountsCountedMax = 1000;
  admin::Serving serving{.domains = parts->accounts->domains().served(), .relay_domains = parts->config.relay_domains};
  if (const auto accounts = co_await parts->mail->ListAccounts("", kAccountsCountedMax + 1)) {
    serving.accounts = std::min<std::uint64_t>(accounts->size(), kAccountsCountedMax);
    serving.has_more_accounts = accounts->size() > kAccountsCountedMax;
  }
  serving.awaits_join = co_await parts->join_gate->AwaitsJoin();
  serving.certificate = parts->config.tls_certificate;
  if (serving.certificate.empty() && parts->acme->is_on() &&
      parts->acme->state().CertificateOf(acme::kMainCertificate).facts.IsValidFor(parts->config.HostName())) {
    serving.certificate = AcmeFilesOf(parts->config).certificate;
  }
  for (net::CertificateFacts& facts : parts->tls->Certificates()) {
    serving.certificates.push_back({.names = std::move(facts.names), .until = std::move(facts.last_day)});
  }
  if (!serving.certificate.empty()) serving.certificate_until = net::CalendarDayOf(parts->tls->CertificateExpiry());
  co_return serving;
}

}  // namespace node
