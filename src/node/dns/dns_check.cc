#include "node/dns/dns_check.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "deliver/signing/key_ring.h"
#include "net/tls_proof.h"
#include "node/dns/dns_check_mx.h"
#include "node/dns/dns_check_public.h"
#include "node/dns/dns_check_sender.h"
#include "node/tls/certificate_files.h"

namespace node {

using Purpose = DnsRecord::Purpose;
using State = DnsFinding::State;

namespace {

DnsFinding CheckDkimRecords(const DnsRecord& needed, const net::DnsAnswer& answer) {
  using Look = deliver::RecordLook::State;
  const deliver::RecordLook look = deliver::CompareKeyRecords(answer, needed.value);
  if (look.state == Look::kThere) return {};
  std::string advice = "`posthorn dkim check` shows the record, and lets the key sign once it is there";
  if (answer.records.size() > 1) advice = "keep only one record, because verifiers may use any of them; " + advice;
  return {look.state == Look::kOther ? State::kOther : State::kMissing, look.found, std::move(advice)};
}

}  // namespace

async::Task<DnsFinding> CheckDnsRecord(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                       base::Result<net::DnsAnswer> answer) {
  if (!answer) co_return JudgeDnsAnswer(needed, answer);
  switch (needed.purpose) {
    case Purpose::kMx:
      co_return co_await CheckMxRecords(resolver, server, std::move(needed), *std::move(answer));
    case Purpose::kSpf:
      co_return co_await CheckSpfRecords(resolver, server, std::move(needed), *std::move(answer));
    case Purpose::kDmarc:
      co_return co_await CheckDmarcRecords(resolver, std::move(needed), *std::move(answer));
    case Purpose::kDkim:
      co_return CheckDkimRecords(needed, *answer);
    case Purpose::kDane:
      co_return CheckTlsaRecords(*server->config, needed, *answer);
    case Purpose::kPublicName:
      co_return co_await CheckPublicName(resolver, server, std::move(needed), *std::move(answer));
    case Purpose::kSts:
      co_return co_await CheckStsRecord(resolver, server, std::move(needed), *std::move(answer));
    default:
      co_return JudgeDnsAnswer(needed, answer);
  }
}

DnsFinding CheckTlsaRecords(const NodeConfig& config, const DnsRecord& needed, const net::DnsAnswer& answer) {
  const std::string host = needed.name.substr(kTlsaPrefix.size());
  net::DaneServer server{.host = host, .domain = config.domains.empty() ? "" : config.domains.front()};
  std::vector<std::string> texts;
  for (const std::string& rdata : answer.records) {
    auto record = net::ParseTlsa(rdata);
    if (!record) continue;
    texts.push_back(net::ToText(*record));
    server.records.push_back(*std::move(record));
  }
  if (texts.empty()) return {State::kMissing, {}, {}};
  const std::string found = fmt::format("{}", fmt::join(texts, "; "));
  const auto verified = net::VerifyByDane(std::move(server), CertificatePathOf(config, host));
  if (verified) {
    const bool is_unsigned = (config.dns_validate || config.dns_from_root) && !answer.is_secure;
    return {State::kOk, found, is_unsigned ? "senders ignore it until the zone is signed with DNSSEC" : ""};
  }
  const std::string remedy = fmt::format("publish {}. TLSA {}", needed.name, needed.value);
  switch (verified.error().code()) {
    case base::Errc::kDenied:
      return {State::kOther, found,
              fmt::format("the TLSA records reject the certificate ({}), so senders that use DANE deliver no mail: {}",
                          verified.error().message(), remedy)};
    case base::Errc::kUnsupported:
      return {State::kOther, found, "no TLSA record is usable for SMTP (RFC 7672), so DANE has no effect: " + remedy};
    default:
      return {State::kUnknown, verified.error().message(), {}};
  }
}

}  // namespace node
