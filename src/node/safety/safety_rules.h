// The rules of the report on safety, as a pure function of the facts.
// docs/reference/cli.md, "The report on safety"
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/dns/dns_records.h"
#include "node/safety/safety_code.h"
#include "node/safety/safety_facts.h"

namespace node {

// The texts of an item are for people, and may hold bytes of DNS records and of strangers' reports.
struct SafetyItem {
  SafetyCode code;
  std::string subject{};  // Empty: the whole site.
  std::string problem{};
  std::string step{};
  std::optional<DnsRecord> record{};    // The step publishes it.
  std::vector<std::string> commands{};  // The step runs them, after publishing the record.
};

struct SafetyReport {
  std::vector<SafetyItem> open{};   // In the order in which they are best closed.
  std::vector<SafetyItem> notes{};  // No step is known to end these, so they do not count as open.
};

SafetyReport JudgeSafety(const SafetyFacts& facts);

}  // namespace node
