// What of a mail the operator's own rules look at, made plain: decoded, on few lines, and as one sees it.
#pragma once

#include <vector>

#include "filter/rules/rule_set.h"
#include "filter/step.h"

namespace filter {

// Only what `rules` want. Linear in what Mail has kept.
std::vector<rules::Text> TextsFor(const rules::RuleSet& rules, const Mail& mail);

}  // namespace filter
