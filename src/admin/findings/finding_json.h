// How findings look in the answers of `status` and `cluster status`, and between nodes. Pure.
#pragma once

#include <cstdint>

#include <boost/json/object.hpp>

#include "admin/findings/finding_list.h"
#include "service/finding.h"

namespace admin {

// Adds "findings", "warnings" and "notes" as op::kStatus has them. `self` is 0 without a cluster.
void AddFindingsToStatus(const FindingList& list, std::uint32_t self, boost::json::object* status);
// Adds "findings", "warnings", "critical", "blocked" and "notes" as op::kCluster has them.
void AddFindingsToClusterStatus(const FindingList& list, boost::json::object* status);

// The findings whose scope is the node, as `node.health` answers. docs/format/cluster-words.md, "Commands for one node"
boost::json::object NodeFindingsJson(const service::Findings& findings);
// Reads such an answer of any release. A warning without a known code gets kOtherWarning or kOtherCritical.
service::Findings ReadNodeFindings(const boost::json::object& answer, std::uint32_t node);

}  // namespace admin
