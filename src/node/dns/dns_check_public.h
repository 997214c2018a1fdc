// The part of dns_check.h for the records of the public listener: its host names, and MTA-STS (RFC 8461).
#pragma once

#include "node/dns/dns_check.h"

namespace node {

// Whether the name leads to this server, by a CNAME or by addresses of its own.
async::Task<DnsFinding> CheckPublicName(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                        net::DnsAnswer answer);

// Whether senders that find this record accept the domain's MX hosts. It judges the policy that they fetch, which may
// be that of an earlier provider, and the configured one only if none can be fetched from here.
async::Task<DnsFinding> CheckStsRecord(net::Resolver* resolver, const CheckedServer* server, DnsRecord needed,
                                       net::DnsAnswer answer);

}  // namespace node
