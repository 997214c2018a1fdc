#include "node/safety/safety_dmarc.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "console/day_rows.h"
#include "mail/ascii.h"

namespace node {
namespace {

// One receiver sends so many in a week, which covers the senders that write only on some days.
constexpr std::size_t kDmarcReportsMin = 7;
constexpr std::size_t kFailingSendersNamedMax = 5;

struct DmarcEvidence {
  std::uint64_t mails = 0;
  std::uint64_t passed = 0;
  // The domains that vouch for mail which fails. Only the operator can tell a service of the site from a forger.
  std::vector<std::string> failing_senders{};
};

DmarcEvidence WeighDmarcReports(const console::DayReports& reports) {
  DmarcEvidence evidence;
  for (const filter::sender::ReportedSource& source : reports.sources) {
    evidence.mails += source.mails;
    const std::string& sender = source.dkim_domain.empty() ? source.spf_domain : source.dkim_domain;
    if (source.is_dkim_aligned || source.is_spf_aligned) {
      evidence.passed += source.mails;
    } else if (!sender.empty() && std::ranges::count(evidence.failing_senders, sender) == 0) {
      evidence.failing_senders.push_back(sender);
    }
  }
  return evidence;
}

// Keeps the operator's tags, except those with which receivers would apply the policy to a part of the mail or to none.
std::string WithQuarantinePolicy(std::string_view record) {
  std::vector<std::string_view> tags;
  while (!record.empty()) {
    const std::string_view tag = mail::Trim(base::TakeUntil(&record, ';'));
    const std::string name = mail::LowerAscii(mail::Trim(tag.substr(0, tag.find('='))));
    if (!tag.empty() && name != "t" && name != "pct") tags.push_back(name == "p" ? "p=quarantine" : tag);
  }
  return fmt::format("{}", fmt::join(tags, "; "));
}

bool HasFaultySpfOrDkim(const DomainFacts& domain) {
  return domain.lacks_dkim_key || std::ranges::any_of(domain.records, [](const CheckedRecord& one) {
           const bool vouches =
               one.needed.purpose == DnsRecord::Purpose::kSpf || one.needed.purpose == DnsRecord::Purpose::kDkim;
           const bool is_undecided = one.finding.state == DnsFinding::State::kUnknown && !one.finding.is_unanswered;
           return vouches && one.finding.state != DnsFinding::State::kOk && !is_undecided;
         });
}

SafetyItem ItemOfDmarcEvidence(const console::DayReports& reports) {
  DmarcEvidence evidence = WeighDmarcReports(reports);
  const std::string figures = fmt::format("In the reports of the last {} days, {} of {} mails pass.",
                                          console::kDaysKept, evidence.passed, evidence.mails);
  if (!evidence.failing_senders.empty()) {
    const std::size_t count = evidence.failing_senders.size();
    evidence.failing_senders.resize(std::min(count, kFailingSendersNamedMax));
    return {
        .code = SafetyCode::kDmarcNoneSendersFail,
        .problem = fmt::format("{} Mail through {}{} fails, and a stricter policy would send it to Junk.", figures,
                               fmt::join(evidence.failing_senders, ", "),
                               count > kFailingSendersNamedMax ? " and others" : ""),
        .step = "Have each of these that sends for you sign with your domain (DKIM). Then change the record to this."};
  }
  if (reports.ids.size() < kDmarcReportsMin || evidence.passed == 0) {
    return {.code = SafetyCode::kDmarcNoneFewReports,
            .problem = evidence.mails == 0 ? "No report tells yet who else sends for the domain."
                                           : figures + " That is too little to tell who else sends for the domain.",
            .step =
                "If only this server sends the domain's mail, change the record to this now. Otherwise wait for the "
                "reports, which go to the address in rua=."};
  }
  return {.code = SafetyCode::kDmarcNoneReady,
          .problem = figures + (evidence.passed < evidence.mails ? " No domain vouches for the others." : ""),
          .step = "The reports allow a stricter policy. Change the record to this."};
}

}  // namespace

std::optional<SafetyItem> JudgeDmarcPolicy(const DomainFacts& domain) {
  const CheckedRecord* const checked = domain.FindDmarcAtNone();
  if (checked == nullptr) return std::nullopt;
  // Under a stricter policy the domain's own mail would go to Junk, whatever the reports say.
  const bool must_wait = HasFaultySpfOrDkim(domain);
  SafetyItem item = must_wait ? SafetyItem{.code = SafetyCode::kDmarcNoneRecordsFirst,
                                           .problem = "A stricter policy needs working SPF and DKIM.",
                                           .step = "Close the domain's other items first."}
                              : ItemOfDmarcEvidence(domain.reports);
  item.subject = domain.name;
  item.problem.insert(0, "DMARC is at p=none, so receivers accept mail that is forged in the domain's name. ");
  if (must_wait) return item;
  const std::string published = checked->finding.dmarc.value_or(AppliedDmarc()).record;
  DnsRecord stricter = checked->needed;
  stricter.value = WithQuarantinePolicy(published.empty() ? checked->needed.value : published);
  item.record = std::move(stricter);
  return item;
}

}  // namespace node
