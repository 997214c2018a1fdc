#include "deliver/remote/hop_policy.h"

namespace deliver {

using tls_policy::Demand;

bool HasPolicyOfDomain(const NextHop& hop, const NextHopTable& table) {
  return hop.kind == NextHop::Kind::kMx && !hop.host.starts_with('[') && table.SettingsOf(hop) == nullptr;
}

tls_policy::MailHostName PolicyNameOf(const NextHop& hop, const Endpoint& endpoint) {
  return {.domain = hop.host,
          .host = endpoint.name,
          .ip = endpoint.ip,
          .port = endpoint.port,
          .is_secure = endpoint.is_secure,
          .target = endpoint.target};
}

void DemandTls(const Demand& demand, smtp::ClientSettings* settings) {
  if (demand.way != Demand::Way::kAsBefore) settings->tls = smtp::ClientTls::kDemanded;
  if (demand.tls != nullptr) settings->tls_context = demand.tls;
}

void NoteTls(tls_policy::Policies* policies, const tls_policy::MailHostName& host, const Demand& demand,
             const base::Result<HopSession>& opened) {
  // Who could not be connected to, or was too busy, says nothing of TLS.
  if (!opened.has_value() && opened.error().code() != base::Errc::kUnsupported) return;
  const bool is_plain = opened.has_value() && opened->session->tls().version.empty();
  policies->Note(host, demand,
                 !opened.has_value() ? tls_policy::TlsEnd::kFailed
                 : is_plain          ? tls_policy::TlsEnd::kPlain
                                     : tls_policy::TlsEnd::kSecured);
}

}  // namespace deliver
