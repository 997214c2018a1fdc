// The codes of the report on safety, and their names.
// docs/reference/cli.md, "The report on safety"
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace node {

// Only the names in the table are sent, so the numbers may change.
enum class SafetyCode : std::uint8_t {
  kNodeUnanswered,
  kDnsRecordMissing,
  kDnsRecordWrong,
  kDnsRecordAdvice,
  kDnsUnanswered,
  kNoDkimKey,
  kNoSecondFactor,
  kNoOffsiteBackup,
  kNoCurrentBackup,
  kNoDrill,
  kFilterOff,
  kNoVirusScanner,
  kNoDnsLists,
  kDmarcNoneRecordsFirst,
  kDmarcNoneSendersFail,
  kDmarcNoneFewReports,
  kDmarcNoneReady,
};

struct SafetyKind {
  SafetyCode code;
  std::string_view name;  // Programs rely on a released name, so it never changes.
};

inline constexpr std::array kSafetyKinds = std::to_array<SafetyKind>({
    {SafetyCode::kNodeUnanswered, "node_unanswered"},
    {SafetyCode::kDnsRecordMissing, "dns_record_missing"},
    {SafetyCode::kDnsRecordWrong, "dns_record_wrong"},
    {SafetyCode::kDnsRecordAdvice, "dns_record_advice"},
    {SafetyCode::kDnsUnanswered, "dns_unanswered"},
    {SafetyCode::kNoDkimKey, "no_dkim_key"},
    {SafetyCode::kNoSecondFactor, "no_second_factor"},
    {SafetyCode::kNoOffsiteBackup, "no_offsite_backup"},
    {SafetyCode::kNoCurrentBackup, "no_current_backup"},
    {SafetyCode::kNoDrill, "no_drill"},
    {SafetyCode::kFilterOff, "filter_off"},
    {SafetyCode::kNoVirusScanner, "no_virus_scanner"},
    {SafetyCode::kNoDnsLists, "no_dns_lists"},
    {SafetyCode::kDmarcNoneRecordsFirst, "dmarc_none_records_first"},
    {SafetyCode::kDmarcNoneSendersFail, "dmarc_none_senders_fail"},
    {SafetyCode::kDmarcNoneFewReports, "dmarc_none_few_reports"},
    {SafetyCode::kDmarcNoneReady, "dmarc_none_ready"},
});

constexpr bool HasEachSafetyCodeInOrder() {
  for (std::size_t i = 0; i < kSafetyKinds.size(); ++i) {
    if (kSafetyKinds.at(i).code != static_cast<SafetyCode>(i)) return false;
  }
  return kSafetyKinds.back().code == SafetyCode::kDmarcNoneReady;
}
static_assert(HasEachSafetyCodeInOrder());

constexpr std::string_view NameOfSafetyCode(SafetyCode code) {
  return kSafetyKinds.at(static_cast<std::size_t>(code)).name;
}

}  // namespace node
