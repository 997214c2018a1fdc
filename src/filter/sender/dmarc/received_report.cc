#include "filter/sender/dmarc/received_report.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/printable.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "mail/xml.h"

namespace filter::sender {
namespace {

// Large enough for any count and any date, and so small that no sum overflows.
constexpr std::uint64_t kReportedNumberMax = 100'000'000'000;

std::string ShortTextOf(const mail::XmlElement& element) {
  return base::ReplaceUnprintable(std::string_view(element.text).substr(0, ReceivedReport::kTextBytesMax), "");
}

std::optional<std::uint64_t> NumberOfElement(const mail::XmlElement& element) {
  const auto number = base::ParseNumber<std::uint64_t>(element.text);
  return number && *number <= kReportedNumberMax ? number : std::nullopt;
}

bool SaysPass(const mail::XmlElement& element) {
  return mail::EqualsIgnoreCase(element.text, "pass");
}

std::string DomainThatPassed(const mail::XmlElement& results, std::string_view method) {
  for (const mail::XmlElement& result : results.children) {
    if (result.name == method && SaysPass(result["result"])) return mail::LowerAscii(ShortTextOf(result["domain"]));
  }
  return {};
}

ReportedSource SourceOf(const mail::XmlElement& record) {
  const mail::XmlElement& row = record["row"];
  const mail::XmlElement& evaluated = row["policy_evaluated"];
  const std::string disposition = mail::LowerAscii(evaluated["disposition"].text);
  const std::uint64_t mails = NumberOfElement(row["count"]).value_or(0);
  return {.ip = ShortTextOf(row["source_ip"]),
          .dkim_domain = DomainThatPassed(record["auth_results"], "dkim"),
          .spf_domain = DomainThatPassed(record["auth_results"], "spf"),
          .is_dkim_aligned = SaysPass(evaluated["dkim"]),
          .is_spf_aligned = SaysPass(evaluated["spf"]),
          .mails = mails,
          .blocked = disposition == "quarantine" || disposition == "reject" ? mails : 0};
}

}  // namespace

base::Result<ReceivedReport> ParseReceivedReport(std::string_view xml) {
  // Some reporters put a byte order mark or empty lines before the declaration.
  const std::optional<mail::XmlElement> root = mail::ParseXml(xml.substr(std::min(xml.find('<'), xml.size())));
  if (!root || root->name != "feedback") return base::Error(base::Errc::kInvalid, "it is not a DMARC report in XML");
  const mail::XmlElement& metadata = (*root)["report_metadata"];
  const std::optional<std::uint64_t> end = NumberOfElement(metadata["date_range"]["end"]);
  ReceivedReport report{.reporter = ShortTextOf(metadata["org_name"]),
                        .id = ShortTextOf(metadata["report_id"]),
                        .domain = mail::LowerAscii(ShortTextOf((*root)["policy_published"]["domain"])),
                        .end = base::WallTime(std::chrono::seconds(end.value_or(0)))};
  if (!end || report.domain.empty())
    return base::Error(base::Errc::kInvalid, "the DMARC report has no date or no domain");
  for (const mail::XmlElement& record : root->children) {
    if (record.name != "record") continue;
    // A report without mail may have one empty record.
    if (ReportedSource source = SourceOf(record); source.mails > 0) report.sources.push_back(std::move(source));
  }
  return report;
}

}  // namespace filter::sender
