// What of a mail the operator's own rules look at, made plain: decoded, on few lines, and as one sees it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "filter/rules/rule_set.h"
#include "filter/step.h"

namespace filter {

// Only what `rules` want. Linear in what Mail has kept.
std::vector<rules::Text> TextsFor(const rules::RuleSet& rules, const Mail& mail);

// The addresses of pages that stand in a text, one a line. A pure function of hostile bytes.
std::string FindUrls(std::string_view text);

}  // namespace filter
