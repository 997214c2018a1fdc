// ReceivedReports: what other servers have reported of TLS with ours (RFC 8460 §4.4), added up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.h"

namespace deliver::tls_policy {

// Anybody can send a report, so all texts here are a stranger's: valid UTF-8 of kTextBytesMax at most, and no more.
//
// Thread: one. Pure, of hostile bytes. Memory: kRowsMax rows, and one report.
class ReceivedReports {
 public:
  static constexpr std::size_t kReportBytesMax = 10u << 20;  // Unpacked. RFC 8460 §5.2.
  static constexpr std::size_t kTextBytesMax = 255;
  static constexpr std::size_t kRowsMax = 100'000;  // Reports, sums and failures together.

  // Who reports of which domain, under which kind of policy.
  struct Source {
    std::string domain;
    std::string reporter;
    std::string policy;  // "sts", "tlsa", "no-policy-found".
    friend auto operator<=>(const Source&, const Source&) = default;
  };
  struct Failure {
    std::string kind;  // "certificate-expired" (RFC 8460 §4.3).
    std::string host;  // Of ours: its name, else its address; may be empty.
    friend auto operator<=>(const Failure&, const Failure&) = default;
  };
  struct Sum {
    std::string first_day;  // "2026-03-03"; empty: no report has told.
    std::string last_day;
    std::uint64_t succeeded = 0;  // Sessions.
    std::uint64_t failed = 0;
    std::map<Failure, std::uint64_t> failures;
  };

  // A mail with a report, or the report's own file, packed or not. One that came before is not counted again.
  // Errors: kNotFound (a mail without a report), kInvalid (says what is wrong with it; nothing of it counts).
  base::Result<> Add(std::string_view bytes);

  std::size_t reports() const { return reports_; }
  const std::map<Source, Sum>& sums() const { return sums_; }

 private:
  base::Result<> AddReport(std::string_view file);

  std::set<std::pair<std::string, std::string>> seen_;  // Reporter and id.
  std::size_t reports_ = 0;
  std::size_t rows_ = 0;
  std::map<Source, Sum> sums_;
};

// What an operator does about a failure of this kind; empty: the kind is not known.
std::string_view AdviceFor(std::string_view kind);

}  // namespace deliver::tls_policy
