// What other servers report about our domains: who sends mail in their name (DMARC), and whether TLS with us works
// (TLSRPT). Anybody can send such a report, so every list here has a limit. docs/design/console.md, "Reports"
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "filter/sender/dmarc/received_report.h"

namespace console {

struct TlsResult {
  std::string reporter{};
  std::string failure{};  // As in RFC 8460 §4.3. Empty: these sessions have succeeded.
  std::string host{};
  std::uint64_t sessions = 0;

  auto key() const { return std::tie(reporter, failure, host); }

  friend bool operator==(const TlsResult&, const TlsResult&) = default;
  friend auto Fields(base::Of<TlsResult> auto& v) { return std::tie(v.reporter, v.failure, v.host, v.sessions); }
};

// A row of day_rows.h: one report, or the sum of several.
struct DayReports {
  static constexpr std::string_view kName = "reports/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kReportsMax = 1000;  // Of a day; further ones are not counted.
  static constexpr std::size_t kSourcesMax = 200;
  static constexpr std::size_t kTlsResultsMax = 50;
  using ReportId = std::array<std::uint8_t, 16>;

  std::vector<ReportId> ids{};
  std::vector<filter::sender::ReportedSource> sources{};  // Those with the most mail, in that order.
  std::uint64_t other_mails = 0;                          // Of the other sources.
  std::vector<TlsResult> tls{};                           // Likewise.

  void Add(const DayReports& more);
  // The same for one report, unless it has been added before.
  void AddOnce(const DayReports& report);

  friend bool operator==(const DayReports&, const DayReports&) = default;
  friend auto Fields(base::Of<DayReports> auto& v) { return std::tie(v.ids, v.sources, v.other_mails, v.tls); }
};

struct DomainReport {
  std::string domain;
  std::uint32_t day = 0;
  DayReports report;
};

// By the fields of mail::ListFieldsOf().
bool MayHaveReport(std::string_view header);
// The reports in a mail: XML, gzip or ZIP for DMARC, and JSON or gzip for TLS. A pure function of hostile bytes.
// Errors: kInvalid (it has one that cannot be read).
base::Result<std::vector<DomainReport>> ReadReports(std::string_view message);

}  // namespace console
