// The part of dns_check.h for SPF and DMARC records: what receivers conclude about mail from this server.
#pragma once

#include "node/dns/dns_check.h"

namespace node {

async::Task<DnsFinding> CheckSpfRecords(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                        net::DnsAnswer answer);

async::Task<DnsFinding> CheckDmarcRecords(net::Resolver* resolver, DnsRecord needed, net::DnsAnswer answer);

}  // namespace node
