#include "app/cli/dns/dns_text.h"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/text.h"
#include "filter/sender/keys/key_signing.h"

namespace app {
namespace {

constexpr std::size_t kNameColumns = 40;  // Of the longest name that is still aligned with the others.

std::string ValueText(const node::DnsRecord& record) {
  return record.type == net::DnsType::kTxt ? filter::sender::ZoneText(record.value) : record.value;
}

}  // namespace

std::string ZoneText(const std::vector<node::DnsRecord>& records) {
  std::size_t width = 0;
  for (const node::DnsRecord& record : records) {
    if (record.name.size() < kNameColumns) width = std::max(width, record.name.size() + 1);
  }
  std::string out;
  for (const node::DnsRecord& record : records) {
    if (record.value.empty()) continue;
    const std::string key = fmt::format("  {:<{}} {:<4} ", record.name + ".", width, net::ToString(record.type));
    const std::string value = ValueText(record);
    const bool fits = key.size() + value.size() <= kTextColumns;
    out += (fits ? key + value : key.substr(0, key.find_last_not_of(' ') + 1) + "\n      " + value) + '\n';
  }
  return out;
}

std::string DnsInstructions(const node::NodeConfig& config, const std::vector<std::string>& addresses) {
  std::string out = "Put these into your DNS, then run `posthorn dns --check`:\n";
  out += ZoneText(node::NeededDnsRecords(config, addresses));
  const std::string host = config.HostName();
  if (addresses.empty()) {
    out += WrapParagraph("This machine has no public address of its own. Give " + host +
                         " the address by which others reach it (A, AAAA).");
  }
  out += WrapParagraph(fmt::format("Ask the provider of {} to set its reverse DNS (PTR): {}",
                                   addresses.empty() ? "that address" : fmt::format("{}", fmt::join(addresses, ", ")),
                                   host));
  if (const std::string advice = node::SpfAdviceOf(config); !advice.empty()) out += WrapParagraph(advice);
  return out;
}

std::string PublicInstructions(const node::NodeConfig& config) {
  const std::string zone = ZoneText(node::PublicDnsRecords(config));
  if (zone.empty()) return {};
  return WrapParagraph(
             "These optional records lead to the public listener. With them mail clients find their settings, and other "
             "servers your MTA-STS policy:") +
         zone;
}

}  // namespace app
