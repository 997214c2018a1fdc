#include "node/dns/dns_check_public.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "deliver/tls_policy/text_record.h"
#include "net/certificate_facts.h"
#include "net/dns_rdata.h"
#include "net/self_signed.h"
#include "node/public/public_site.h"
#include "node/tls/certificate_files.h"

namespace node {

using deliver::tls_policy::StsPolicy;
using State = DnsFinding::State;

namespace {

async::Task<std::vector<std::string>> FindAddressesOfName(net::Resolver* resolver, std::string name) {
  std::vector<std::string> ips;
  for (const net::DnsType type : {net::DnsType::kA, net::DnsType::kAaaa}) {
    const auto answer = co_await resolver->LookUp(name, type);
    if (!answer) continue;
    for (const std::string& rdata : answer->records) {
      if (auto ip = net::ParseIp(type, rdata)) ips.push_back(*std::move(ip));
    }
  }
  co_return ips;
}

bool ShareAnAddress(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return std::ranges::find_first_of(a, b) != a.end();
}

// Those in the DNS, or else the one that `posthorn dns` asks for.
async::Task<std::vector<std::string>> FindMxNames(net::Resolver* resolver, const NodeConfig* config,
                                                  std::string domain) {
  std::vector<std::string> names;
  const auto answer = co_await resolver->LookUp(std::move(domain), net::DnsType::kMx);
  for (const std::string& rdata : answer.value_or(net::DnsAnswer()).records) {
    if (auto mx = net::ParseMx(rdata); mx && !mx->exchange.empty()) names.push_back(std::move(mx->exchange));
  }
  if (names.empty()) names.push_back(net::PlainName(config->HostName()));
  co_return names;
}

// A self-signed certificate does not count (RFC 8461 §4.2).
bool HasCertificateForMx(const NodeConfig& config, const std::string& name) {
  const std::string path = CertificatePathOf(config, name);
  if (path == net::SelfSignedFilesIn(config.data_folder).certificate) return false;
  const auto facts = net::ReadCertificateFacts(path, name);
  return !facts || facts->IsValidFor(name);
}

// Why a sender that enforces the policy refuses an MX host of the domain. Empty if it refuses none.
async::Task<std::string> WhyMxIsRefused(net::Resolver* resolver, const CheckedServer* server, std::string domain,
                                        StsPolicy policy) {
  if (policy.mode == StsPolicy::Mode::kNone) co_return std::string();
  const std::vector<std::string> names = co_await FindMxNames(resolver, server->config, std::move(domain));
  for (const std::string& name : names) {
    if (!policy.Allows(name)) {
      co_return fmt::format("the policy allows {}, but not the MX host {}; list that in mta_sts.mx",
                            fmt::join(policy.mx, ", "), name);
    }
    const std::vector<std::string> ips = co_await FindAddressesOfName(resolver, name);
    const bool is_this_node =
        name == net::PlainName(server->config->HostName()) || ShareAnAddress(ips, server->addresses);
    if (is_this_node && !HasCertificateForMx(*server->config, name)) {
      co_return fmt::format("this node has no certificate from a public authority for the MX host {}", name);
    }
  }
  co_return std::string();
}

// What was found out about a domain that has a valid record.
struct StsFacts {
  std::string id;
  base::Result<StsPolicy> fetched;
  std::optional<StsPolicy> configured;
  std::string refusal{};  // WhyMxIsRefused() for judged().

  std::optional<StsPolicy> judged() const { return fetched ? std::optional(*fetched) : configured; }
};

DnsFinding JudgeStsFacts(const DnsRecord& needed, const StsFacts& facts) {
  const bool is_foreign = facts.fetched && *facts.fetched != facts.configured;
  const std::string foreign =
      "the policy that is served is not the configured one: reload, or point the name mta-sts here";
  if (!facts.refusal.empty() && facts.judged()->mode == StsPolicy::Mode::kEnforce) {
    return {State::kOther, {}, "senders refuse to deliver: " + facts.refusal + (is_foreign ? "; " + foreign : "")};
  }
  if (!facts.fetched) {
    return {State::kUnknown, {}, "the policy cannot be fetched from here: " + facts.fetched.error().message()};
  }
  if (is_foreign && facts.configured) return {State::kUnknown, {}, foreign};
  if (!is_foreign && facts.id != discovery::StsPolicyId(*facts.configured)) {
    return {State::kOther,
            {},
            fmt::format("senders keep their cached policy until the id changes: write \"{}\"", needed.value)};
  }
  return {State::kOk, {}, facts.refusal.empty() ? "" : "before you enforce it: " + facts.refusal};
}

}  // namespace

async::Task<DnsFinding> CheckPublicName(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                        net::DnsAnswer answer) {
  DnsFinding finding = JudgeDnsAnswer(needed, answer);
  if (finding.state == State::kOk) co_return finding;
  const std::vector<std::string> ips = co_await FindAddressesOfName(resolver, needed.name);
  if (ips.empty()) co_return DnsFinding{State::kMissing, finding.found, "add a CNAME record to " + needed.value};
  const std::vector<std::string> of_host = co_await FindAddressesOfName(resolver, net::PlainName(needed.value));
  if (finding.found.empty()) finding.found = fmt::to_string(fmt::join(ips, "; "));
  if (ShareAnAddress(ips, of_host) || ShareAnAddress(ips, server->addresses)) {
    co_return DnsFinding{State::kOk, finding.found, {}};
  }
  co_return DnsFinding{State::kUnknown, finding.found,
                       "correct if that is a proxy for this server; otherwise make it a CNAME to " + needed.value};
}

async::Task<DnsFinding> CheckStsRecord(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                       net::DnsAnswer answer) {
  DnsFinding listed = JudgeDnsAnswer(needed, answer);
  // A wildcard in the zone may answer with a text about something else.
  if (!listed.found.contains("v=STS")) co_return JudgeDnsAnswer(needed, net::DnsAnswer());
  const auto id = deliver::tls_policy::ReadStsId(answer.records);
  if (!id) co_return DnsFinding{State::kOther, listed.found, "senders ignore it: keep exactly one record, with an id"};
  const std::string domain = needed.name.substr(needed.name.find('.') + 1);
  const base::Result<std::string> text = co_await server->fetch_sts_policy(domain);
  StsFacts facts{.id = *id,
                 .fetched = text ? StsPolicy::Parse(*text) : base::Result<StsPolicy>(std::unexpect, text.error()),
                 .configured = SiteOf(*server->config).sts_policy};
  if (const auto policy = facts.judged()) facts.refusal = co_await WhyMxIsRefused(resolver, server, domain, *policy);
  DnsFinding finding = JudgeStsFacts(needed, facts);
  finding.found = std::move(listed.found);
  co_return finding;
}

}  // namespace node
