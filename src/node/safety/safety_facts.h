// SafetyFacts: what the report on safety is made from. All are values.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "console/reports.h"
#include "node/dns/dns_records.h"

namespace node {

struct CheckedRecord {
  DnsRecord needed{};
  DnsFinding finding = DnsFinding::Unanswered("the time for all lookups ran out");
};

struct DomainFacts {
  std::string name{};
  bool lacks_dkim_key = false;
  std::vector<CheckedRecord> records{};
  console::DayReports reports{};  // Of the last console::kDaysKept days. They are read only under the policy "none".

  // Returns the DMARC record if receivers apply the policy "none", or else null.
  const CheckedRecord* FindDmarcAtNone() const {
    const auto found = std::ranges::find_if(records, [](const CheckedRecord& one) {
      return one.finding.dmarc && one.finding.dmarc->policy == filter::sender::Dmarc::Policy::kNone;
    });
    return found == records.end() ? nullptr : &*found;
  }
};

// One node of the site.
struct MachineFacts {
  std::uint32_t node = 0;
  std::string hostname{};
  std::vector<std::string> addresses{};  // Its public ones, or else those of its host name.
  bool has_clamav = false;
  bool has_other_filter = false;      // Rspamd or a milter, which may scan for viruses too.
  bool mounts_backup_folder = false;  // The folder of backup.target is on a network file system.
  std::vector<CheckedRecord> records{};
};

struct BackupFacts {
  enum class Place : std::uint8_t { kNowhere, kOwnMachine, kOtherMachine };

  Place place = Place::kNowhere;
  bool has_current_backup = false;
  std::optional<std::chrono::seconds> drill_age{};  // Of the last drill, if that has passed.
};

// The facts that only an administrator of the whole site may see.
struct ServerFacts {
  std::vector<MachineFacts> machines{};
  std::vector<std::uint32_t> silent_nodes{};
  bool is_filter_on = true;
  bool lacks_dns_lists = false;
  BackupFacts backups{};
};

struct SafetyFacts {
  std::optional<ServerFacts> server{};  // Absent in a report on some domains.
  std::vector<DomainFacts> domains{};
  std::vector<std::string> administrators_without_factor{};
  std::string console_url{};  // Empty: the console is not served.
};

}  // namespace node
