#include "app/cli/setup/hostname.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/dns/dns_lookup.h"
#include "net/dns_rdata.h"

namespace app {
namespace {

std::string WordOfPointer(const node::DnsFinding& finding) {
  using Found = node::DnsFinding::State;
  if (finding.state == Found::kOk) return "PTR ok";
  if (finding.state == Found::kMissing) return "no PTR";
  return finding.state == Found::kOther ? "PTR is " + finding.found : "PTR not checked";
}

// "192.0.2.1, PTR ok; 2001:db8::1, no PTR".
std::string WithTheirPointers(const std::vector<std::string>& addresses, const node::NodeConfig& config,
                              DnsLookup* lookup) {
  std::vector<node::DnsRecord> pointers;
  for (const std::string& ip : addresses) pointers.push_back(node::ReverseRecord(config, ip));
  const auto answers = lookup->Ask(pointers);
  std::vector<std::string> told;
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    told.push_back(addresses[i] + ", " + WordOfPointer(node::JudgeDnsAnswer(pointers[i], answers[i])));
  }
  return fmt::format("{}", fmt::join(told, "; "));
}

}  // namespace

std::string DescribeHostname(const std::string& hostname) {
  node::NodeConfig config;
  config.hostname = hostname;
  const auto lookup = DnsLookup::Make(config);
  if (!lookup) return "its addresses were not checked: " + lookup.error().message();
  const std::vector<node::DnsRecord> questions{{.name = hostname, .type = net::DnsType::kA},
                                               {.name = hostname, .type = net::DnsType::kAaaa}};
  const auto answers = (*lookup)->Ask(questions);
  std::vector<std::string> addresses;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    if (!answers[i]) continue;
    for (const std::string& rdata : answers[i]->records) {
      if (auto ip = net::ParseIp(questions[i].type, rdata)) addresses.push_back(*std::move(ip));
    }
  }
  if (!addresses.empty()) return "its addresses: " + WithTheirPointers(addresses, config, lookup->get());
  const bool is_answered = std::ranges::all_of(answers, [](const auto& answer) { return answer.has_value(); });
  return is_answered ? "it has no address in the DNS yet; the records to make follow below"
                     : "its addresses were not checked: the DNS does not answer";
}

}  // namespace app
