#include "node/dns/dns_records.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "filter/sender/dns_name.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "net/certificate_facts.h"
#include "net/dns_rdata.h"
#include "net/public_address.h"
#include "net/tlsa_record.h"
#include "node/public/public_site.h"
#include "node/sessions/listeners.h"
#include "node/tls/certificate_files.h"

namespace node {

using net::DnsType;
using Purpose = DnsRecord::Purpose;
using State = DnsFinding::State;

namespace {

bool IsV6(std::string_view ip) {
  return ip.contains(':');
}

// As the DNS answers it.
std::string HostOf(const NodeConfig& config) {
  return mail::LowerAscii(config.HostName());
}

// RFC 8314 §5.1: the names for TLS from the first byte, which is the better of the two ways. With the public listener
// clients have other ways to find the server.
void AddMailPrograms(const NodeConfig& config, const discovery::Site& site, const std::string& domain,
                     std::vector<DnsRecord>* records) {
  using discovery::Protocol;
  constexpr std::pair<Protocol, std::string_view> kServices[] = {
      {Protocol::kSubmission, "submission"}, {Protocol::kImap, "imap"}, {Protocol::kPop3, "pop3"}};
  for (const auto& [protocol, name] : kServices) {
    const auto endpoint = site.Best(protocol);
    if (!endpoint) continue;
    records->push_back({.purpose = Purpose::kMailProgram,
                        .name = fmt::format("_{}{}._tcp.{}", name, endpoint->has_implicit_tls ? "s" : "", domain),
                        .type = DnsType::kSrv,
                        .value = fmt::format("0 1 {} {}.", endpoint->port, site.host),
                        .is_optional = ServesSite(config)});
  }
}

DnsRecord MxOf(const NodeConfig& config, const std::string& domain) {
  return {
      .purpose = Purpose::kMx, .name = domain, .type = DnsType::kMx, .value = fmt::format("10 {}.", HostOf(config))};
}

void AddDomain(const NodeConfig& config, const discovery::Site& site, const std::string& domain,
               std::vector<DnsRecord>* records) {
  std::ranges::move(MailRecordsOf(config, domain, /*is_relayed=*/false), std::back_inserter(*records));
  AddMailPrograms(config, site, domain, records);
}

// RFC 1035 §3.5, RFC 3596 §2.5.
std::string ReverseName(const std::string& ip) {
  const std::string bytes = net::EncodeIp(ip);
  std::string name;
  for (std::size_t i = bytes.size(); i-- > 0;) {
    const auto byte = static_cast<std::uint8_t>(bytes[i]);
    name += IsV6(ip) ? fmt::format("{:x}.{:x}.", byte & 15U, byte >> 4U) : fmt::format("{}.", byte);
  }
  return name + (IsV6(ip) ? "ip6.arpa" : "in-addr.arpa");
}

// As the record's value is written.
std::optional<std::string> ReadValue(DnsType type, std::string_view rdata) {
  switch (type) {
    case DnsType::kA:
    case DnsType::kAaaa:
      return net::ParseIp(type, rdata);
    case DnsType::kTxt:
      return net::ParseTxt(rdata);
    case DnsType::kCname:
    case DnsType::kPtr:
      return net::ParsePtr(rdata).transform([](const std::string& host) { return host + "."; });
    case DnsType::kMx:
      return net::ParseMx(rdata).transform(
          [](const net::MxRecord& mx) { return fmt::format("{} {}.", mx.preference, mx.exchange); });
    case DnsType::kSrv:
      return net::ParseSrv(rdata).transform([](const net::SrvRecord& srv) {
        return fmt::format("{} {} {} {}.", srv.priority, srv.weight, srv.port, srv.target);
      });
  }
  return std::nullopt;
}

// The words of a value from the one on that says where it leads: preferences and weights are the operator's choice.
std::string_view Target(DnsType type, std::string_view value) {
  const int passed_over = type == DnsType::kMx ? 1 : type == DnsType::kSrv ? 2 : 0;
  for (int i = 0; i < passed_over; ++i) value.remove_prefix(std::min(value.size(), value.find(' ') + 1));
  return value;
}

std::string WhatToMake(const DnsRecord& needed) {
  if (needed.purpose == Purpose::kReverse) {
    return "ask your provider to set the address's PTR record to " + needed.value +
           " Many servers refuse mail without that";
  }
  if (needed.value.empty()) return "add this machine's public address";
  return "add " + (needed.type == DnsType::kTxt ? '"' + needed.value + '"' : needed.value);
}

DnsFinding JudgeValues(const DnsRecord& needed, const std::vector<std::string>& there) {
  const std::string found = fmt::format("{}", fmt::join(there, "; "));
  const bool is_there = needed.value.empty() || std::ranges::any_of(there, [&](const std::string& value) {
                          return Target(needed.type, value) == Target(needed.type, needed.value);
                        });
  if (is_there) return {State::kOk, found, {}};
  return {State::kOther, found, WhatToMake(needed)};
}

DnsRecord TlsaOf(const std::string& host, const std::string& key_digest) {
  return {.purpose = Purpose::kDane,
          .name = std::string(kTlsaPrefix) + host,
          .type = net::kTlsaType,
          .value = key_digest.empty() ? "" : "3 1 1 " + key_digest};
}

}  // namespace

std::string_view CommonName(const DnsRecord& record) {
  if (record.purpose == Purpose::kSpf) return "SPF";
  if (record.purpose == Purpose::kDmarc) return "DMARC";
  if (record.purpose == Purpose::kDkim) return "DKIM";
  if (record.purpose == Purpose::kSts) return "MTA-STS";
  return net::ToString(record.type);
}

std::vector<DnsRecord> NeededDnsRecords(const NodeConfig& config, const std::vector<std::string>& addresses) {
  std::vector<DnsRecord> records;
  for (const std::string& ip : addresses) {
    records.push_back({.name = HostOf(config), .type = IsV6(ip) ? DnsType::kAaaa : DnsType::kA, .value = ip});
  }
  if (addresses.empty()) records.push_back({.name = HostOf(config)});
  const discovery::Site site = SiteOf(config);
  for (const std::string& domain : config.domains) AddDomain(config, site, domain, &records);
  for (const DomainAlias& alias : DomainAliasesOf(config)) AddDomain(config, site, alias.name, &records);
  // RFC 7208 §2.4: a bounce has no sender domain, so receivers check the HELO name. That of a smarthost is its own.
  const auto is_spf_of_host = [&](const DnsRecord& r) {
    return r.purpose == Purpose::kSpf && r.name == HostOf(config);
  };
  if (SmarthostOf(config).empty() && std::ranges::none_of(records, is_spf_of_host)) {
    records.push_back(
        {.purpose = Purpose::kSpf, .name = HostOf(config), .type = DnsType::kTxt, .value = "v=spf1 a -all"});
  }
  // Somebody else's mail goes out elsewhere, perhaps: only what brings it here.
  for (const std::string& domain : config.relay_domains) records.push_back(MxOf(config, domain));
  return records;
}

std::vector<DnsRecord> MailRecordsOf(const NodeConfig& config, const std::string& domain, bool is_relayed) {
  if (is_relayed) return {MxOf(config, domain)};
  return {MxOf(config, domain),
          {.purpose = Purpose::kSpf, .name = domain, .type = DnsType::kTxt, .value = "v=spf1 mx -all"},
          {.purpose = Purpose::kDmarc,
           .name = "_dmarc." + domain,
           .type = DnsType::kTxt,
           .value = "v=DMARC1; p=none; rua=mailto:postmaster@" + domain}};
}

std::vector<DnsRecord> PublicDnsRecords(const NodeConfig& config) {
  std::vector<DnsRecord> records;
  if (!ServesSite(config)) return records;
  const discovery::Site site = SiteOf(config);
  const auto add = [&records](Purpose purpose, std::string name, DnsType type, std::string value) {
    records.push_back({purpose, std::move(name), type, std::move(value), true});
  };
  const auto add_name = [&](std::string_view prefix, const std::string& domain) {
    const std::string name = std::string(prefix) + domain;
    if (name != site.host) add(Purpose::kPublicName, name, DnsType::kCname, site.host + ".");
  };
  const auto add_service = [&](const std::string& name) {
    add(Purpose::kMailProgram, name, DnsType::kSrv, fmt::format("0 1 {} {}.", site.https_port, site.host));
  };
  // RFC 6764 §3 and §4.
  const auto add_dav = [&](const std::string& name) {
    add_service(name);
    add(Purpose::kMailProgram, name, DnsType::kTxt, fmt::format("path={}", discovery::kDavContextPath));
  };
  for (const auto& [domain, account_domain] : site.domains) {
    if (site.ServesMailClients()) {
      add_name(discovery::kAutoconfigPrefix, domain);
      add_name(discovery::kAutodiscoverPrefix, domain);
      add_service("_autodiscover._tcp." + domain);
    }
    if (site.has_jmap) add_service("_jmap._tcp." + domain);
    if (site.has_dav) {
      add_dav("_caldavs._tcp." + domain);
      add_dav("_carddavs._tcp." + domain);
    }
    if (site.sts_policy) add_name(discovery::kStsPrefix, domain);
    add(Purpose::kSts, "_mta-sts." + domain, DnsType::kTxt,
        site.sts_policy ? "v=STSv1; id=" + discovery::StsPolicyId(*site.sts_policy) : "");
  }
  return records;
}

DnsRecord ReverseRecord(const NodeConfig& config, const std::string& ip) {
  return {.purpose = Purpose::kReverse, .name = ReverseName(ip), .type = DnsType::kPtr, .value = HostOf(config) + "."};
}

DnsRecord DaneRecord(const NodeConfig& config) {
  const auto facts = net::ReadCertificateFacts(CertificatePathOf(config), config.HostName());
  return TlsaOf(HostOf(config), facts ? facts->key_digest : "");
}

std::vector<DnsRecord> OtherDaneRecords(const NodeConfig& config) {
  const auto own = net::ReadCertificateFacts(CertificatePathOf(config), config.HostName());
  if (!own) return {};
  const std::vector<DnsRecord> of_web = PublicDnsRecords(config);
  std::vector<DnsRecord> records;
  for (const net::CertificateFacts& facts : ReadCertificates(config)) {
    if (facts.names == own->names && facts.key_digest == own->key_digest) continue;
    const bool is_for_host = facts.IsValidFor(HostOf(config)) && facts.key_digest != own->key_digest;
    if (is_for_host) records.push_back(TlsaOf(HostOf(config), facts.key_digest));
    for (const std::string& name : facts.names) {
      const bool may_be_mx = mail::CanonicalDomain(name) && std::ranges::count(of_web, name, &DnsRecord::name) == 0;
      if (name != HostOf(config) && may_be_mx) records.push_back(TlsaOf(name, facts.key_digest));
    }
  }
  return records;
}

std::vector<DomainAlias> DomainAliasesOf(const NodeConfig& config) {
  const auto canonical = [](std::string_view text) { return mail::CanonicalDomain(mail::Trim(text), {.utf8 = true}); };
  std::vector<DomainAlias> aliases;
  for (const std::string_view text : config.domain_aliases) {
    const std::size_t equals = text.find('=');
    const auto name = canonical(text.substr(0, equals));
    if (name) aliases.push_back({*name, canonical(text.substr(equals + 1)).value_or("")});
  }
  return aliases;
}

bool HasUseForKey(const NodeConfig& config, const std::string& domain) {
  // A key also signs for the subdomains of its domain.
  const auto is_covered = [&domain](const std::string& own) { return filter::sender::IsWithin(own, domain); };
  return domain == HostOf(config) || std::ranges::any_of(config.domains, is_covered) ||
         std::ranges::any_of(config.relay_domains, is_covered) ||
         std::ranges::any_of(DomainAliasesOf(config), is_covered, &DomainAlias::name);
}

std::vector<std::string> PublicAddresses(const NodeConfig& config, const std::vector<std::string>& of_machine) {
  std::vector<std::string> addresses;
  for (const std::string& ip : config.source_addresses.empty() ? of_machine : config.source_addresses) {
    const bool is_used = config.ip_versions == "any" || (config.ip_versions == "ipv6") == IsV6(ip);
    if (is_used && net::IsPublicAddress(ip)) addresses.push_back(ip);
  }
  return addresses;
}

std::vector<std::string> AddressesToName(std::vector<std::string> known, const DnsRecord& host,
                                         const base::Result<net::DnsAnswer>& answer) {
  if (!known.empty() || !answer) return known;
  for (const std::string& rdata : answer->records) {
    if (auto ip = net::ParseIp(host.type, rdata)) known.push_back(*std::move(ip));
  }
  return known;
}

std::optional<std::uint16_t> PublicPort(const std::vector<std::string>& listen) {
  for (const std::string& text : listen) {
    const auto address = ParseListenAddress(text);
    if (address && !address->ip.starts_with("127.") && address->ip != "::1") return address->port;
  }
  return std::nullopt;
}

std::string SpfAdviceOf(const NodeConfig& config) {
  const std::string smarthost = SmarthostOf(config);
  if (smarthost.empty()) return {};
  return "Mail leaves through " + smarthost +
         ": add the include:... that its operator specifies to the SPF record, before -all.";
}

std::string SmarthostOf(const NodeConfig& config) {
  for (const std::string& route : config.routes) {
    if (route.starts_with("* ")) return std::string(mail::Trim(std::string_view(route).substr(2)));
  }
  return {};
}

DnsFinding JudgeDnsAnswer(const DnsRecord& needed, const base::Result<net::DnsAnswer>& answer) {
  if (!answer) {
    // The resolver begins with what was asked, which whoever reads the finding knows.
    const std::string asked = fmt::format("{} of {}: ", net::ToString(needed.type), needed.name);
    const std::string& why = answer.error().message();
    return DnsFinding::Unanswered(why.starts_with(asked) ? why.substr(asked.size()) : why);
  }
  std::vector<std::string> there;
  for (const std::string& rdata : answer->records) {
    auto value = ReadValue(needed.type, rdata);
    if (value) there.push_back(*std::move(value));
  }
  if (there.empty()) return {State::kMissing, {}, WhatToMake(needed)};
  // RFC 2181 §10.3.
  if (needed.purpose == Purpose::kAddress && answer->is_alias()) {
    return {State::kOther, "an alias (CNAME)", "give the name addresses of its own: an MX must not lead to an alias"};
  }
  return JudgeValues(needed, there);
}

}  // namespace node
