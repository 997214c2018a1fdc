// posthorn filter dnsbl: the offered DNS lists.
#pragma once

#include <string>

#include "app/cli/subcommand.h"
#include "filter/dnsbl/offers.h"

namespace app {

// Returns lines with what the list is for, what it learns, and its terms of use.
std::string DescribeOffer(const filter::dnsbl::Offer& offer);

Subcommand FilterDnsblSubcommand();

}  // namespace app
