// What other mail servers will make of the published DNS records, evaluated with the code that this node applies to
// their records.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "net/resolver.h"
#include "node/config/config.h"
#include "node/dns/dns_records.h"

namespace node {

// The server whose records are checked.
struct CheckedServer {
  const NodeConfig* config = nullptr;
  std::vector<std::string> addresses;        // Public ones, as inet_ntop writes them; empty: unknown.
  std::vector<std::string> cluster_hosts{};  // The host names of its cluster's nodes.
  // The text of a domain's MTA-STS policy, as a sender fetches it. Needed for kSts records only.
  std::function<async::Task<base::Result<std::string>>(std::string domain)> fetch_sts_policy{};
};

// `answer` is the DNS answer for the name and type of `needed`; includes, MX hosts and parent domains are looked up
// here. Thread: the resolver's; a TLSA record blocks it on the certificate file. The pointers outlive the task.
async::Task<DnsFinding> CheckDnsRecord(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                       base::Result<net::DnsAnswer> answer);

// Whether senders that use DANE accept the node's certificate; kMissing: the host has no TLSA records, and needs none.
// `needed` is DaneRecord() or one of OtherDaneRecords(). Blocks on the certificate file.
DnsFinding CheckTlsaRecords(const NodeConfig& config, const DnsRecord& needed, const net::DnsAnswer& answer);

}  // namespace node
