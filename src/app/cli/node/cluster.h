// The parts of `posthorn cluster status` that `posthorn status` prints too.
#pragma once

#include <string>

#include "app/cli/invocation.h"

namespace app {

// An answer to cluster.status in one line.
std::string ClusterLine(const boost::json::object& status);
// The first sentence of that answer, or of one to status.
void PrintSummary(const Invocation& invocation, const boost::json::object& status);
// Prints one line with the codes of the findings in either answer, if it has any.
void PrintFindingCodes(const Invocation& invocation, const boost::json::object& status);

}  // namespace app
