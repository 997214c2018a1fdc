// safety.show: gathers the facts for the report on safety, and answers with that report.
// docs/reference/cli.md, "The report on safety"
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "node/node.h"

namespace node {

// Counts the DMARC reports about these domains that have arrived since they were last read.
using ReadNewReports = std::function<async::Task<base::Result<>>(std::vector<std::string> domains)>;

void AddSafetyCommands(Node::Parts* parts, ReadNewReports read_reports);

}  // namespace node
