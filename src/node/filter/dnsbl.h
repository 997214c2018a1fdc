// The DNS lists of a node: those of `filter.dns_lists` and `filter.dns_domain_lists`, with the keys of their file,
// and the offered ones that the site has accepted.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "filter/dnsbl/list_set.h"
#include "node/config/config.h"
#include "node/node_parts.h"

namespace node {

// Returns the configured lists, and none while the filter is off. Blocks; on any thread. Errors: a sentence that names
// the configuration key.
base::Result<filter::dnsbl::Lists> LoadDnsLists(const NodeConfig& config);

// Makes the monitor, and loads the lists now and at each reload, after which they are tested anew.
base::Result<> UseDnsLists(Node::Parts* parts);

// Puts a change of the accepted offers in force, as this node's site table has them.
void FollowAcceptedDnsLists(Node::Parts* parts);

// For `posthorn status`.
std::optional<std::string> NoteOnMissingDnsLists(const Node::Parts& parts);

}  // namespace node
