// Looks up the DNS records that the report on safety needs, with the checks of `posthorn dns --check`.
#pragma once

#include <vector>

#include "async/asio.h"
#include "net/resolver.h"
#include "node/config/config.h"
#include "node/safety/safety_facts.h"

namespace node {

// Both take a limited time, and leave what they have not reached as unanswered. The pointers outlive the tasks.
// Thread: the resolver's.

// Fills in the address, SPF and PTR records of each machine, and its addresses if it knows none.
// `config` has all domains of the site.
async::Task<void> CheckRecordsOfMachines(net::Resolver* resolver, const NodeConfig* config,
                                         std::vector<MachineFacts>* machines);
// Fills in the findings of each domain's records. The domains' mail may leave from any of the machines.
async::Task<void> CheckRecordsOfDomains(net::Resolver* resolver, const NodeConfig* config,
                                        const std::vector<MachineFacts>* machines, std::vector<DomainFacts>* domains);

}  // namespace node
