#include "node/safety/safety_rules.h"

#include <chrono>
#include <cstdint>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/safety/safety_dmarc.h"

namespace node {
namespace {

// The steps that change keys of the configuration.
constexpr const char* kSetUpConsole = "posthorn setup --https yes --set api.enabled=true --set console.enabled=true";
constexpr const char* kSetUpFilter = "posthorn setup --set filter.enabled=true";
constexpr const char* kSetUpBackups = "posthorn setup --backup-target TARGET";
constexpr const char* kSetUpClamav = "posthorn setup --clamav /run/clamav/clamd.ctl";

constexpr std::chrono::days kDrillCountsFor{31};

SafetyItem ItemOfFaultyRecord(const std::string& subject, const CheckedRecord& checked) {
  const auto& [needed, finding] = checked;
  const bool is_missing = finding.state == DnsFinding::State::kMissing;
  const bool is_dkim = needed.purpose == DnsRecord::Purpose::kDkim;
  SafetyItem item{.code = is_missing ? SafetyCode::kDnsRecordMissing : SafetyCode::kDnsRecordWrong,
                  .subject = subject,
                  .problem = fmt::format("The {} record at {} is {}", CommonName(needed), needed.name,
                                         is_missing ? "missing." : "wrong: " + finding.found),
                  .step = "Correct it: " + finding.advice};
  // A wrong record may have parts that must stay, such as the other senders in SPF, so the needed one is no
  // replacement.
  if (needed.value.empty() || !(is_missing || is_dkim)) return item;
  item.record = needed;
  item.step = needed.purpose == DnsRecord::Purpose::kReverse ? "Ask the provider of the address to set this record."
              : is_missing                                   ? "Publish this record."
                                                             : "Publish this record in its place.";
  if (is_dkim) item.commands = {"posthorn dkim check " + subject};
  return item;
}

void JudgeCheckedRecords(const std::string& subject, const std::vector<CheckedRecord>& records, SafetyReport* report) {
  std::vector<std::string_view> unanswered;
  std::string_view why;
  for (const CheckedRecord& checked : records) {
    const auto& [needed, finding] = checked;
    if (finding.is_unanswered) {
      unanswered.push_back(CommonName(needed));
      why = finding.found;
    } else if (finding.state == DnsFinding::State::kMissing || finding.state == DnsFinding::State::kOther) {
      report->open.push_back(ItemOfFaultyRecord(subject, checked));
    } else if (!finding.advice.empty()) {
      report->notes.push_back(
          {.code = SafetyCode::kDnsRecordAdvice,
           .subject = subject,
           .problem = fmt::format("The {} record at {} is: {}", CommonName(needed), needed.name, finding.found),
           .step = "The check of the DNS says: " + finding.advice,
           .commands = {"posthorn dns --check"}});
    }
  }
  if (unanswered.empty()) return;
  report->open.push_back({.code = SafetyCode::kDnsUnanswered,
                          .subject = subject,
                          .problem = fmt::format("The DNS did not answer ({}), so these records were not checked: {}.",
                                                 why, fmt::join(unanswered, ", ")),
                          .step =
                              "Check the domain's name servers, and the resolvers in dns.servers or /etc/resolv.conf. "
                              "`posthorn setup --set dns.servers=ADDRESS` names another resolver.",
                          .commands = {"posthorn dns --check"}});
}

void JudgeDomainSafety(const DomainFacts& domain, SafetyReport* report) {
  JudgeCheckedRecords(domain.name, domain.records, report);
  if (!domain.lacks_dkim_key) return;
  report->open.push_back({.code = SafetyCode::kNoDkimKey,
                          .subject = domain.name,
                          .problem = "The domain's mail leaves without a DKIM signature.",
                          .step = "Create a key. This report then shows its record.",
                          .commands = {"posthorn dkim add " + domain.name}});
}

SafetyItem ItemOfMissingFactor(const std::string& address, const std::string& console_url) {
  SafetyItem item{
      .code = SafetyCode::kNoSecondFactor,
      .subject = address,
      .problem = "This administrator has no second factor, so a stolen password is enough to use the role.",
      .step = fmt::format("Have its user add an authenticator app or a passkey at {}#/security", console_url)};
  if (!console_url.empty()) return item;
  item.step = "A second factor is added in the web console, which needs HTTPS and the API. Turn all three on.";
  item.commands = {kSetUpConsole};
  return item;
}

void JudgeBackupSafety(const BackupFacts& backups, SafetyReport* report) {
  const bool has_target = backups.place != BackupFacts::Place::kNowhere;
  if (backups.place != BackupFacts::Place::kOtherMachine) {
    report->open.push_back(
        {.code = SafetyCode::kNoOffsiteBackup,
         .problem = has_target ? "Backups go to a disk of the server itself, and would be lost with it."
                               : "No target for backups is configured.",
         .step = "Name a TARGET on another machine: s3://BUCKET/PREFIX, sftp://USER@HOST/PATH or a folder on NFS or "
                 "SMB. S3 and SFTP also need the options for their credentials, which `posthorn setup --help` lists.",
         .commands = {kSetUpBackups}});
  }
  if (!has_target) return;
  if (!backups.has_current_backup) {
    report->open.push_back({.code = SafetyCode::kNoCurrentBackup,
                            .problem = "The target has no complete backup, or the last one is too old.",
                            .step = "Take a backup.",
                            .commands = {"posthorn backup start --wait"}});
  }
  if (backups.drill_age && *backups.drill_age <= kDrillCountsFor) return;
  report->open.push_back(
      {.code = SafetyCode::kNoDrill,
       .problem = backups.drill_age ? fmt::format("The last drill is more than {} days old.", kDrillCountsFor.count())
                                    : "No drill shows that the backups can be restored, or the last one has failed.",
       .step = "Run a drill, which restores sample accounts and compares them.",
       .commands = {"posthorn backup start --drill --wait"}});
}

void JudgeVirusScanner(const MachineFacts& machine, SafetyReport* report) {
  if (machine.has_clamav) return;
  SafetyItem item{.code = SafetyCode::kNoVirusScanner,
                  .subject = machine.hostname,
                  .problem = "Mail is not scanned for viruses.",
                  .step = "On this machine, install ClamAV, and connect it once its daemon runs.",
                  .commands = {"apt install clamav-daemon", kSetUpClamav}};
  if (machine.has_other_filter) item.problem = "Mail is not scanned for viruses, unless Rspamd or a milter does that.";
  (machine.has_other_filter ? report->notes : report->open).push_back(std::move(item));
}

void JudgeFilterSafety(const ServerFacts& server, SafetyReport* report) {
  if (!server.is_filter_on) {
    report->open.push_back({.code = SafetyCode::kFilterOff,
                            .problem = "The filter is off, so mail is checked for neither spam nor viruses.",
                            .step = "Turn the filter on.",
                            .commands = {kSetUpFilter}});
    return;
  }
  for (const MachineFacts& machine : server.machines) JudgeVirusScanner(machine, report);
  if (!server.lacks_dns_lists) return;
  report->open.push_back({.code = SafetyCode::kNoDnsLists,
                          .problem = "No DNSBL is queried, so the filter misses known spam servers and spam links.",
                          .step = "Enable the offered lists. The command shows their terms of use, and asks.",
                          .commands = {"posthorn filter dnsbl enable all"}});
}

void JudgeMachineSafety(const ServerFacts& server, SafetyReport* report) {
  for (const std::uint32_t node : server.silent_nodes) {
    report->open.push_back(
        {.code = SafetyCode::kNodeUnanswered,
         .subject = fmt::format("node {}", node),
         .problem = "The node did not answer, so its records and its virus scanner were not checked.",
         .step = "Start the node, or upgrade it if it runs an older release.",
         .commands = {"posthorn cluster status"}});
  }
  for (const MachineFacts& machine : server.machines) JudgeCheckedRecords(machine.hostname, machine.records, report);
}

}  // namespace

SafetyReport JudgeSafety(const SafetyFacts& facts) {
  SafetyReport report;
  if (facts.server) JudgeMachineSafety(*facts.server, &report);
  for (const DomainFacts& domain : facts.domains) JudgeDomainSafety(domain, &report);
  for (const std::string& address : facts.administrators_without_factor)
    report.open.push_back(ItemOfMissingFactor(address, facts.console_url));
  if (facts.server) {
    JudgeBackupSafety(facts.server->backups, &report);
    JudgeFilterSafety(*facts.server, &report);
  }
  for (const DomainFacts& domain : facts.domains) {
    if (std::optional<SafetyItem> item = JudgeDmarcPolicy(domain)) report.open.push_back(*std::move(item));
  }
  return report;
}

}  // namespace node
