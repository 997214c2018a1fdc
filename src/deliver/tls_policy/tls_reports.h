// TlsReports: how TLS with other domains' mail hosts went, as those domains hear of it once a day (RFC 8460).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bounded_table.h"
#include "base/bytes.h"
#include "base/clock.h"

namespace deliver::tls_policy {

// The policy that a connection was made under.
struct AppliedPolicy {
  enum class Kind : std::uint8_t { kNone, kDane, kSts };
  Kind kind = Kind::kNone;
  std::vector<std::string> lines{};  // As it stands in the DNS or its file.
  std::vector<std::string> mx{};     // Of MTA-STS: the hosts that it names.
  friend bool operator==(const AppliedPolicy&, const AppliedPolicy&) = default;
};

// One connection, or one that came to nothing over TLS.
struct TlsSessionEnd {
  AppliedPolicy policy;
  std::string host;
  std::string ip;
  std::string_view failure;  // "certificate-expired" (RFC 8460 §4.3); empty: none.
};

// Who reports.
struct Reporter {
  std::string organization;  // Our host name.
  std::string contact;       // An address.
  std::string mark{};        // In the ids of its reports, where several nodes may report under one name.
  // Our IP address in connections to a receiving one; empty: unknown. Null: reports name none.
  std::function<std::string(const std::string& receiving_ip)> source_of{};
};

// A report and what its mail says of it.
struct TlsReport {
  std::string domain;
  std::string id;
  std::int64_t begin = 0;  // Seconds since 1970, of the first and the last second.
  std::int64_t end = 0;
  std::string json;
};

// Counts by domain, policy and failure. Bounded: of more domains the one that mail went to longest ago is forgotten, of
// more kinds of failure only the number is kept.
//
// Thread: one.
class TlsReports {
 public:
  static constexpr std::size_t kDomainsMax = 10'000;
  static constexpr std::size_t kPoliciesMax = 10;   // Of a domain and a day.
  static constexpr std::size_t kFailuresMax = 100;  // Of a policy.
  static constexpr std::size_t kSavedBytesMax = 8u << 20;

  void Add(const std::string& domain, TlsSessionEnd end);

  // Those of all domains, in no order; counting begins anew.
  std::vector<TlsReport> Take(const Reporter& reporter, base::WallTime begin, base::WallTime end);
  std::size_t domains() const { return domains_.size(); }

  // For after a restart; of very much the beginning (docs/format/reports.md).
  std::string Save();
  // Adds to what is counted. Of what is damaged, the part before that.
  void Load(std::string_view saved);

 private:
  using Failure = std::pair<std::string, std::pair<std::string, std::string>>;  // Its kind, the host, its address.
  struct Counts {
    AppliedPolicy policy;
    std::uint64_t succeeded = 0;
    std::uint64_t failed = 0;
    std::map<Failure, std::uint64_t> failures;
  };
  // Null: there are too many already.
  static Counts* CountsOf(AppliedPolicy policy, std::vector<Counts>* policies);
  static Counts ReadCounts(base::Decoder* in);
  void Add(const std::string& domain, const Counts& before);
  static std::string ToJson(const std::string& domain, const std::vector<Counts>& policies, const Reporter& reporter,
                            const TlsReport& report);

  base::BoundedTable<std::vector<Counts>> domains_{kDomainsMax};
};

}  // namespace deliver::tls_policy
