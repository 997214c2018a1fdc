#include "node/dns/dns_json.h"

#include <array>
#include <cstddef>
#include <string_view>
#include <vector>

#include "admin/control/json_values.h"
#include "base/printable.h"

namespace node {

std::string_view ToString(DnsFinding::State state) {
  constexpr std::array<std::string_view, 4> kWords = {"ok", "missing", "other", "unknown"};
  return kWords.at(static_cast<std::size_t>(state));
}

boost::json::object ToJson(const DnsRecord& record) {
  boost::json::object object{{"record", CommonName(record)},
                             {"name", record.name},
                             {"type", net::ToString(record.type)},
                             {"value", record.value}};
  if (record.is_optional) object["optional"] = true;
  return object;
}

void AddFinding(const DnsFinding& finding, boost::json::object* record) {
  (*record)["state"] = ToString(finding.state);
  (*record)["found"] = base::ReplaceUnprintable(finding.found, "?");
  (*record)["advice"] = base::ReplaceUnprintable(finding.advice, "?");
}

std::vector<DnsRecord> DkimRecordsOf(const boost::json::object& listing) {
  std::vector<DnsRecord> records;
  for (const boost::json::value& row : listing.at("keys").as_array()) {
    const boost::json::object& key = row.as_object();
    if (admin::StringIn(key, "state") == "old") continue;
    records.push_back({.purpose = DnsRecord::Purpose::kDkim,
                       .name = admin::StringIn(key, "record_name"),
                       .type = net::DnsType::kTxt,
                       .value = admin::StringIn(key, "record")});
  }
  return records;
}

std::vector<std::string> HostsOfCluster(const boost::json::object& status) {
  std::vector<std::string> hosts;
  for (const boost::json::value& member : admin::ListIn(status, "nodes")) {
    if (std::string host = admin::StringIn(member.as_object(), "hostname"); !host.empty())
      hosts.push_back(std::move(host));
  }
  return hosts;
}

}  // namespace node
