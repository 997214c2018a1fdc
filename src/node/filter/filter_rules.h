// The operator's own rules for the filter, from the file of `filter.rules`.
#pragma once

#include <memory>
#include <vector>

#include "base/result.h"
#include "filter/rules/rule_set.h"
#include "node/config/config.h"
#include "node/node_parts.h"
#include "routing/problem.h"

namespace node {

// Null: the configuration names no file. Blocks; on any thread. Errors: the first problem, with its line.
base::Result<std::shared_ptr<const filter::rules::RuleSet>> LoadFilterRules(const NodeConfig& config);

// All that is wrong with the file.
std::vector<routing::Problem> CheckFilterRules(const NodeConfig& config);

// Rules that are taken but cannot match.
std::vector<routing::Problem> FilterRuleWarnings(const NodeConfig& config);

// Reads them for the node's start, and at each reload. A start goes without those that are wrong, and says so: mail
// comes in all the same. A reload goes on with the old ones.
void UseFilterRules(Node::Parts* parts);

}  // namespace node
