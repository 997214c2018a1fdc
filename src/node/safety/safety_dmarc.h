// Whether the received reports allow a domain to leave the DMARC policy "none". Pure.
// docs/reference/cli.md, "The report on safety"
#pragma once

#include <optional>

#include "node/safety/safety_facts.h"
#include "node/safety/safety_rules.h"

namespace node {

// Returns an item if receivers apply the policy "none" to the domain.
std::optional<SafetyItem> JudgeDmarcPolicy(const DomainFacts& domain);

}  // namespace node
