#include "console/reports.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/printable.h"
#include "base/record.h"
#include "console/day_rows.h"
#include "deliver/tls_policy/received_reports.h"
#include "filter/decoder/archive.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/header.h"
#include "mail/mime/gzip_part.h"
#include "mail/mime/mime.h"
#include "mail/text/text.h"

namespace console {
namespace {

using deliver::tls_policy::ReceivedReports;
using filter::sender::ReportedSource;

// Adds up the rows that have the same key, and sorts them by `count`, the greatest first.
template <class Row>
void AddRows(const std::vector<Row>& more, std::uint64_t Row::* count, std::vector<Row>* rows) {
  rows->insert(rows->end(), more.begin(), more.end());
  std::ranges::sort(*rows, {}, &Row::key);
  std::vector<Row> sums;
  for (Row& row : *rows) {
    if (sums.empty() || sums.back().key() != row.key()) {
      sums.push_back(std::move(row));
      continue;
    }
    sums.back().*count += row.*count;
    if constexpr (requires { row.blocked; }) sums.back().blocked += row.blocked;
  }
  std::ranges::sort(sums, [count](const Row& a, const Row& b) {
    return a.*count != b.*count ? a.*count > b.*count : a.key() < b.key();
  });
  *rows = std::move(sums);
}

// "2026-03-03". 0 if it is no such date.
std::uint32_t DayOfDate(const std::string& text) {
  int year = 0;
  unsigned month = 0;
  unsigned day = 0;
  char hyphen = 0;
  std::istringstream(text) >> year >> hyphen >> month >> hyphen >> day;
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month), std::chrono::day(day)};
  return year > 1970 && date.ok() ? DayOf(std::chrono::sys_days(date)) : 0;
}

std::string ReportText(std::string_view text) {
  return base::ReplaceUnprintable(text.substr(0, filter::sender::ReceivedReport::kTextBytesMax), "");
}

// One for each domain, however many policies it has.
std::vector<DomainReport> TlsReportsOf(const ReceivedReports& received) {
  constexpr std::size_t kDomainsMax = 10;
  std::map<std::string, DomainReport> by_domain;
  for (const auto& [source, sum] : received.sums()) {
    if (by_domain.size() == kDomainsMax && !by_domain.contains(source.domain)) break;
    DomainReport& one = by_domain[source.domain];
    one.day = DayOfDate(sum.first_day);
    const std::string reporter = ReportText(source.reporter);
    std::vector<TlsResult>& results = one.report.tls;
    if (sum.succeeded > 0) results.push_back({.reporter = reporter, .sessions = sum.succeeded});
    for (const auto& [failure, sessions] : sum.failures) {
      results.push_back({reporter, failure.kind.empty() ? "unspecified" : ReportText(failure.kind),
                         ReportText(failure.host), sessions});
    }
    if (sum.failures.empty() && sum.failed > 0)
      results.push_back({.reporter = reporter, .failure = "unspecified", .sessions = sum.failed});
  }
  std::vector<DomainReport> reports;
  for (const auto& [domain, one] : by_domain) {
    DomainReport& sum = reports.emplace_back(DomainReport{.domain = domain, .day = one.day, .report = {}});
    sum.report.Add(one.report);
    sum.report.ids = {mail::DigestOf(base::EncodeRecord(sum.report))};
  }
  return reports;
}

// Reporters label the file in many ways, so its first bytes decide what it is.
const mail::MimePart* FindReportFile(const mail::MimePart& part) {
  if (part.children.empty()) return part.type == "application" || part.subtype == "xml" ? &part : nullptr;
  for (const mail::MimePart& child : part.children) {
    if (const mail::MimePart* const found = FindReportFile(child)) return found;
  }
  return nullptr;
}

base::Result<std::string> UnpackReport(std::string file) {
  if (mail::IsGzip(file)) return mail::Gunzip(file, ReceivedReports::kReportBytesMax);
  const std::optional<filter::decoder::Archive> archive = filter::decoder::ReadArchive(file);
  if (!archive || archive->files.empty()) return file;
  return filter::decoder::Unpack(archive->files.front(), ReceivedReports::kReportBytesMax);
}

}  // namespace

void DayReports::Add(const DayReports& more) {
  ids.insert(ids.end(), more.ids.begin(), more.ids.end());
  AddRows(more.sources, &ReportedSource::mails, &sources);
  for (other_mails += more.other_mails; sources.size() > kSourcesMax; sources.pop_back())
    other_mails += sources.back().mails;
  AddRows(more.tls, &TlsResult::sessions, &tls);
  tls.resize(std::min(tls.size(), kTlsResultsMax));
}

void DayReports::AddOnce(const DayReports& report) {
  if (ids.size() < kReportsMax && std::ranges::count(ids, report.ids.front()) == 0) Add(report);
}

// RFC 7489 §7.2.1.1 and RFC 8460 §5.3 prescribe the subject.
bool MayHaveReport(std::string_view header) {
  const std::string type = mail::LowerAscii(mail::FindHeader(header, "Content-Type").value_or(""));
  const std::string subject =
      mail::LowerAscii(mail::DecodeHeaderText(mail::FindHeader(header, "Subject").value_or("")));
  return type.contains("tlsrpt") || subject.contains("report domain") ||
         (subject.contains("dmarc") && subject.contains("report"));
}

base::Result<std::vector<DomainReport>> ReadReports(std::string_view message) {
  ReceivedReports of_tls;
  const base::Result<> added = of_tls.Add(message);
  if (added) return TlsReportsOf(of_tls);
  if (added.error().code() != base::Errc::kNotFound) return base::Error(added.error());

  const mail::MimePart root = mail::ScanMime(message);
  const mail::MimePart* const part = FindReportFile(root);
  if (part == nullptr) return std::vector<DomainReport>();
  ASSIGN_OR_RETURN(const std::string xml, UnpackReport(mail::DecodePartBytes(message, *part)));
  ASSIGN_OR_RETURN(filter::sender::ReceivedReport read, filter::sender::ParseReceivedReport(xml));
  DomainReport report{.domain = read.domain, .day = DayOf(read.end), .report = {}};
  report.report.Add({.ids = {mail::DigestOf(fmt::format("dmarc {} {}", read.reporter, read.id))},
                     .sources = std::move(read.sources)});
  return std::vector{std::move(report)};
}

}  // namespace console
