// Policies: what TLS a mail host has to show before it gets mail: DANE (RFC 7672), else MTA-STS (RFC 8461).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "deliver/tls_policy/https_get.h"
#include "deliver/tls_policy/sts_cache.h"
#include "deliver/tls_policy/tls_reports.h"
#include "net/resolver.h"
#include "net/tls_context.h"
#include "net/tls_session_cache.h"

namespace deliver::tls_policy {

struct PoliciesOptions {
  bool dane = true;
  bool mta_sts = true;
  bool reports = false;  // Counts what reports tell.
  friend bool operator==(const PoliciesOptions&, const PoliciesOptions&) = default;
};

struct PoliciesMetrics {
  base::Counter* dane_verified;  // Connections; likewise the others.
  base::Counter* dane_failed;
  base::Counter* sts_verified;
  base::Counter* sts_failed;
  StsMetrics sts_policies;
};

// A host of a domain, as the DNS names it.
struct MailHostName {
  std::string domain;  // Whose mail it is. In A-labels and lower case, as the host.
  std::string host;
  std::string ip;
  std::uint16_t port = 25;
  bool is_secure = false;  // DNSSEC vouches for the MX and the address.
  std::string target{};    // Where `host` is an alias: of what.
};

// What a host has to show.
struct Demand {
  enum class Way : std::uint8_t {
    kAsBefore,   // Nobody asks for anything.
    kEncrypted,  // TLS with anybody: the host has TLSA records, and none can be used (RFC 7672 §2.2).
    kVerified,   // TLS as `tls` has it.
    kNever,      // It must not have the mail now.
  };
  Way way = Way::kAsBefore;
  // False: a policy in testing. Where it fails the mail goes as before, and the domain hears of it.
  bool is_binding = true;
  std::shared_ptr<net::TlsContext> tls{};  // For one connection.
  std::string why{};                       // With kNever: a sentence.
  AppliedPolicy policy{};
  std::string_view failure{};  // Of the policy itself, as reports call it (RFC 8460 §4.3); empty: none.

  // "DANE", "MTA-STS"; empty: there is none.
  std::string_view NameOfPolicy() const;
  // The same of a connection that was made under it: empty where the certificate has proved nothing.
  std::string_view VerifiedBy() const;
  // Which connections may serve under it: those with the same text. Empty: those that were made without a demand.
  std::string Scope(const std::string& host) const;
};

// How a connection went.
enum class TlsEnd : std::uint8_t {
  kSecured,
  kPlain,   // Without TLS.
  kFailed,  // Over TLS it came to nothing.
};

// Thread: one shard. Borrows what the world names. Stop() before destruction.
//
// Where the resolver validates nothing and nobody vouches for its answers, none is secure, and DANE asks nothing. Else
// a host whose name and address are signed costs one question more, for its TLSA records; one that is not signed costs
// none.
class Policies {
 public:
  struct World {
    async::Executor executor;
    net::Resolver* resolver = nullptr;
    const base::Clock* clock = nullptr;
    net::http::HttpsTransport https;
    PoliciesMetrics metrics;
    // Whether somebody else has validated an answer that the resolver has not; null: there is nobody.
    std::function<async::Task<base::Result<bool>>(std::string name, net::DnsType type)> vouches{};
  };

  Policies(World world, PoliciesOptions options);
  async::Task<void> Stop() { return sts_.Stop(); }
  // For connections from now on.
  void SetOptions(const PoliciesOptions& options) { options_ = options; }
  const PoliciesOptions& options() const { return options_; }

  // Of a domain's own policy. To be asked once for all its hosts.
  async::Task<StsAnswer> FindSts(std::string domain);
  async::Task<Demand> DemandOf(MailHostName host, StsAnswer sts);

  void Note(const MailHostName& host, const Demand& demand, TlsEnd end);

  StsCache* sts() { return &sts_; }
  TlsReports* reports() { return &reports_; }

 private:
  async::Task<base::Result<bool>> IsVouchedFor(std::string name, net::DnsType type);
  async::Task<base::Result<bool>> IsSigned(std::string name, net::DnsType type);
  // The names under which TLSA records of the host count, the first one first.
  async::Task<base::Result<std::vector<std::string>>> NamesOf(const MailHostName* host);
  // Errors: those of the DNS.
  async::Task<base::Result<Demand>> DaneOf(const MailHostName* host);
  Demand StsOf(const MailHostName& host, const StsAnswer& sts);
  base::Result<std::unique_ptr<net::TlsContext>> StsContextFor(const std::string& host);
  async::Task<base::Result<std::string>> FetchPolicy(std::string domain);

  World world_;
  PoliciesOptions options_;
  StsCache sts_;
  TlsReports reports_;
  net::TlsAuthorities authorities_;  // The system's; null until a policy needs them.
  base::SteadyTime authorities_expire_{};
  // Shared with the contexts of demands.
  std::shared_ptr<net::TlsSessionCache> sessions_ = std::make_shared<net::TlsSessionCache>();
};

}  // namespace deliver::tls_policy
