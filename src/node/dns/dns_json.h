// DNS records and findings as `posthorn dns --json` and the command domain.check give them.
#pragma once

#include <string_view>
#include <vector>

#include <boost/json.hpp>

#include "node/dns/dns_records.h"

namespace node {

// "ok", "missing", "other" or "unknown".
std::string_view ToString(DnsFinding::State state);
boost::json::object ToJson(const DnsRecord& record);
// Adds "state", "found" and "advice".
void AddFinding(const DnsFinding& finding, boost::json::object* record);
// The records that the keys in an answer of dkim.list need.
std::vector<DnsRecord> DkimRecordsOf(const boost::json::object& listing);
// The host names in a result of cluster.status.
std::vector<std::string> HostsOfCluster(const boost::json::object& status);

}  // namespace node
