// The DNS lists that `posthorn setup` offers, with their terms of use. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "node/config/config.h"

namespace app {

// What each list is and on which terms it may be used, in lines for a terminal.
std::string DnsListOffers();

// A choice is the names of lists with commas between them, in the order of the offers: "spamhaus,dnswl". This makes one
// of what was typed. Errors: kInvalid, with what to type.
base::Result<std::string> CheckDnsListChoice(const std::string& typed);

// Adds the entries of the chosen lists, and removes those of the other offered ones. The operator's own entries stay,
// and a zone that has one gets no other.
void ChooseDnsLists(std::string_view choice, node::NodeConfig* config);

// The offered lists that a configuration has.
std::string DnsListChoiceOf(const node::NodeConfig& config);

}  // namespace app
