// The part of dns_check.h for MX records: whether senders try this server first (RFC 5321 §5.1).
#pragma once

#include "node/dns/dns_check.h"

namespace node {

async::Task<DnsFinding> CheckMxRecords(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                       net::DnsAnswer answer);

}  // namespace node
