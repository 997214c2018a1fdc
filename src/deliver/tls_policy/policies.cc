#include "deliver/tls_policy/policies.h"

#include <array>
#include <cstddef>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "net/tls_proof.h"

namespace deliver::tls_policy {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using Way = Demand::Way;
using Kind = AppliedPolicy::Kind;

namespace {

// RFC 8460 §4.3.1.
std::string_view FailureOf(const Demand& demand, TlsEnd end) {
  if (!demand.failure.empty() || end == TlsEnd::kSecured) return demand.failure;
  if (end == TlsEnd::kPlain) return "starttls-not-supported";
  switch (demand.tls == nullptr ? net::TlsRefusal::kBroken : net::RefusalOf(demand.tls.get())) {
    case net::TlsRefusal::kNone:
      return "starttls-not-supported";
    case net::TlsRefusal::kUntrusted:
      return "certificate-not-trusted";
    case net::TlsRefusal::kExpired:
      return "certificate-expired";
    case net::TlsRefusal::kOtherName:
      return "certificate-host-mismatch";
    case net::TlsRefusal::kBroken:
    case net::TlsRefusal::kOther:
      break;
  }
  return "validation-failure";
}

Demand DemandOfRecords(const std::string& host, const std::string& domain, const std::vector<std::string>& rdatas,
                       std::shared_ptr<net::TlsSessionCache> sessions) {
  Demand demand{.way = Way::kEncrypted, .policy = {.kind = Kind::kDane}};
  std::vector<net::TlsaRecord> records;
  for (const std::string& rdata : rdatas) {
    auto record = net::ParseTlsa(rdata);
    if (!record.has_value()) continue;
    demand.policy.lines.push_back(net::ToText(*record));
    records.push_back(*std::move(record));
  }
  auto tls = net::MakeDaneContext({.host = host, .domain = domain, .records = std::move(records)});
  if (tls.has_value()) {
    demand.way = Way::kVerified;
    demand.tls = *std::move(tls);
    // A session that other records have vouched for proves nothing now. The DNS gives them in any order.
    const std::set sorted(demand.policy.lines.begin(), demand.policy.lines.end());
    demand.tls->ResumeSessions(std::move(sessions), fmt::format("DANE {} {} {}", host, domain, fmt::join(sorted, ",")));
  }
  return demand;
}

}  // namespace

std::string_view Demand::NameOfPolicy() const {
  constexpr std::array<std::string_view, 3> kNames = {"", "DANE", "MTA-STS"};
  return kNames.at(static_cast<std::size_t>(policy.kind));
}

std::string_view Demand::VerifiedBy() const {
  return way == Way::kVerified ? NameOfPolicy() : std::string_view();
}

std::string Demand::Scope(const std::string& host) const {
  if (way == Way::kAsBefore) return {};
  return fmt::format(" {} {}", way == Way::kEncrypted ? "TLS" : VerifiedBy(), host);
}

Policies::Policies(World world, PoliciesOptions options)
    : world_(std::move(world)),
      options_(options),
      sts_({.executor = world_.executor,
            .resolver = world_.resolver,
            .clock = world_.clock,
            .fetch = [this](std::string domain) { return FetchPolicy(std::move(domain)); },
            .metrics = world_.metrics.sts_policies},
           {}) {}

Task<StsAnswer> Policies::FindSts(std::string domain) {
  if (!options_.mta_sts) co_return StsAnswer{};
  co_return co_await sts_.Find(std::move(domain));
}

Task<Demand> Policies::DemandOf(MailHostName host, StsAnswer sts) {
  if (!options_.dane) co_return StsOf(host, sts);
  Result<Demand> dane = co_await DaneOf(&host);
  if (!dane.has_value()) {
    // RFC 7672 §2.1.3: whoever can suppress the answer must not get the mail.
    co_return Demand{.way = Way::kNever,
                     .why = fmt::format("DANE: the TLSA records of {} could not be looked up: {}", host.host,
                                        dane.error().message()),
                     .policy = {.kind = Kind::kDane},
                     .failure = "dnssec-invalid"};
  }
  // RFC 8461 §2: MTA-STS never takes the place of DANE that fails, nor stands in its way.
  const bool is_enforced = sts.policy != nullptr && sts.policy->mode == StsPolicy::Mode::kEnforce;
  if (dane->way == Way::kVerified || (dane->way == Way::kEncrypted && !is_enforced)) co_return *std::move(dane);
  co_return StsOf(host, sts);
}

Task<Result<bool>> Policies::IsVouchedFor(std::string name, net::DnsType type) {
  if (!world_.vouches) co_return false;
  co_return co_await world_.vouches(std::move(name), type);
}

Task<Result<bool>> Policies::IsSigned(std::string name, net::DnsType type) {
  ASSIGN_OR_CO_RETURN(const net::DnsAnswer answer, co_await world_.resolver->LookUp(name, type));
  if (answer.is_secure) co_return true;
  co_return co_await IsVouchedFor(std::move(name), type);
}

// RFC 7672 §2.2.1 to §2.2.3.
Task<Result<std::vector<std::string>>> Policies::NamesOf(const MailHostName* host) {
  using net::DnsType;
  using Names = std::vector<std::string>;
  const bool is_alias = !host->target.empty();
  const Names all = is_alias ? Names{host->target, host->host} : Names{host->host};
  if (host->is_secure) co_return all;
  // Only behind an alias can the resolver have validated the MX to any use.
  auto ask_of_mx = is_alias ? IsSigned(host->domain, DnsType::kMx) : IsVouchedFor(host->domain, DnsType::kMx);
  ASSIGN_OR_CO_RETURN(const bool is_mx_signed, co_await std::move(ask_of_mx));
  if (!is_mx_signed) co_return Names();
  const DnsType type = host->ip.contains(':') ? DnsType::kAaaa : DnsType::kA;
  ASSIGN_OR_CO_RETURN(const bool is_address_signed, co_await IsVouchedFor(host->host, type));
  if (is_address_signed) co_return all;
  if (!is_alias) co_return Names();
  ASSIGN_OR_CO_RETURN(const bool is_alias_signed, co_await IsSigned(host->host, DnsType::kCname));
  co_return is_alias_signed ? Names{host->host} : Names();
}

Task<Result<Demand>> Policies::DaneOf(const MailHostName* host) {
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> names, co_await NamesOf(host));
  for (const std::string& name : names) {
    const std::string place = fmt::format("_{}._tcp.{}", host->port, name);
    ASSIGN_OR_CO_RETURN(const net::DnsAnswer answer, co_await world_.resolver->LookUp(place, net::kTlsaType));
    if (answer.records.empty()) continue;
    if (!answer.is_secure) {
      ASSIGN_OR_CO_RETURN(const bool is_signed, co_await IsVouchedFor(place, net::kTlsaType));
      if (!is_signed) continue;
    }
    co_return DemandOfRecords(name, host->domain, answer.records, sessions_);
  }
  co_return Demand{};
}

Demand Policies::StsOf(const MailHostName& host, const StsAnswer& sts) {
  if (sts.policy == nullptr) {
    return {.policy = {.kind = sts.failure.empty() ? Kind::kNone : Kind::kSts}, .failure = sts.failure};
  }
  Demand demand{.way = Way::kVerified,
                .is_binding = sts.policy->mode == StsPolicy::Mode::kEnforce,
                .policy = {.kind = Kind::kSts, .lines = sts.policy->Lines(), .mx = sts.policy->mx}};
  const auto refuse = [&demand](std::string why, std::string_view failure) {
    demand.way = demand.is_binding ? Way::kNever : Way::kAsBefore;
    demand.why = std::move(why);
    demand.failure = failure;
    return std::move(demand);
  };
  if (!sts.policy->Allows(host.host)) {
    return refuse(fmt::format("MTA-STS: the policy of {} does not name its mail host {}", host.domain, host.host),
                  "validation-failure");
  }
  auto tls = StsContextFor(host.host);
  if (!tls.has_value()) return refuse("MTA-STS: " + tls.error().message(), "validation-failure");
  demand.tls = *std::move(tls);
  return demand;
}

// Reading the system's authorities takes as long as dozens of handshakes, so connections share them for a while.
Result<std::unique_ptr<net::TlsContext>> Policies::StsContextFor(const std::string& host) {
  constexpr std::chrono::minutes kAuthoritiesLifetime{10};
  const base::SteadyTime now = world_.clock->SteadyNow();
  if (authorities_ == nullptr || now >= authorities_expire_) {
    ASSIGN_OR_RETURN(authorities_, net::LoadAuthorities());
    authorities_expire_ = now + kAuthoritiesLifetime;
  }
  ASSIGN_OR_RETURN(std::unique_ptr<net::TlsContext> context, net::TlsContext::ForClientTrusting(authorities_, host));
  context->ResumeSessions(sessions_, "MTA-STS " + host);
  return context;
}

void Policies::Note(const MailHostName& host, const Demand& demand, TlsEnd end) {
  if (demand.way == Way::kVerified || demand.way == Way::kNever) {
    const PoliciesMetrics& metrics = world_.metrics;
    const bool is_verified = end == TlsEnd::kSecured;
    if (demand.policy.kind == Kind::kDane) {
      (is_verified ? metrics.dane_verified : metrics.dane_failed)->Add();
    } else {
      (is_verified ? metrics.sts_verified : metrics.sts_failed)->Add();
      if (!is_verified && demand.is_binding) sts_.Suspect(host.domain);
    }
  }
  if (!options_.reports) return;
  reports_.Add(host.domain,
               {.policy = demand.policy, .host = host.host, .ip = host.ip, .failure = FailureOf(demand, end)});
}

Task<Result<std::string>> Policies::FetchPolicy(std::string domain) {
  co_return co_await GetText(&world_.https, "mta-sts." + domain, "/.well-known/mta-sts.txt", kPolicyBytesMax);
}

}  // namespace deliver::tls_policy
