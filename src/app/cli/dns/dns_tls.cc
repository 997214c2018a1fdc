#include "app/cli/dns/dns_tls.h"

#include <vector>

#include <fmt/format.h>

#include "app/cli/dns/dns_text.h"
#include "app/cli/text.h"
#include "deliver/tls_policy/sts_policy.h"
#include "mail/ascii.h"
#include "node/dns/dns_records.h"
#include "node/public/public_site.h"
#include "node/tls/certificate_files.h"

namespace app {
namespace {

using deliver::tls_policy::StsPolicy;

constexpr std::chrono::seconds kMaxAge = std::chrono::days(7);

node::DnsRecord Txt(std::string name, std::string value) {
  return {.name = std::move(name), .type = net::DnsType::kTxt, .value = std::move(value)};
}

// A certificate of our own making is another one on each machine.
std::string DaneInstructions(const node::NodeConfig& config) {
  if (node::UsesSelfSigned(config)) return {};
  const node::DnsRecord record = node::DaneRecord(config);
  if (record.value.empty()) return {};
  const std::vector<node::DnsRecord> others = node::OtherDaneRecords(config);
  const std::string of_others =
      others.empty() ? "" : "For your other certificates, if an MX record has their name:\n" + ZoneText(others);
  return WrapParagraph(
             "If your zone is signed with DNSSEC, this makes other servers insist on the key of your certificate "
             "(DANE). Renewals must then keep the key, as those by ACME and by `posthorn setup --certbot` do:") +
         ZoneText({record}) + of_others;
}

}  // namespace

std::string TlsPolicyInstructions(const node::NodeConfig& config) {
  if (config.domains.empty()) return {};
  const StsPolicy policy{
      .mode = StsPolicy::Mode::kTesting, .max_age = kMaxAge, .mx = {mail::LowerAscii(config.HostName())}};
  const bool serves_policy = node::ServesSite(config);
  std::vector<node::DnsRecord> records;
  for (const std::string& domain : config.domains) {
    if (!serves_policy) records.push_back(Txt("_mta-sts." + domain, "v=STSv1; id=" + discovery::StsPolicyId(policy)));
    records.push_back(Txt("_smtp._tls." + domain, "v=TLSRPTv1; rua=mailto:postmaster@" + domain));
  }
  if (serves_policy)
    return "And for reports of TLS failures (TLSRPT):\n" + ZoneText(records) + DaneInstructions(config);
  std::string text =
      WrapParagraph(fmt::format("If you have a web server, others can make sure that their mail reaches yours over TLS "
                                "(MTA-STS). Serve this text at https://mta-sts.{}/.well-known/mta-sts.txt:",
                                config.domains.front()));
  for (const std::string& line : policy.Lines()) text += "  " + line + "\n";
  return text + "Then add:\n" + ZoneText(records) + DaneInstructions(config);
}

}  // namespace app
