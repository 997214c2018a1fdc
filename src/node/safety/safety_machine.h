// The facts for the report on safety that differ from node to node, and the call node.safety, which carries them.
// docs/format/cluster-words.md, "Commands for one node"
#pragma once

#include "admin/control/command_table.h"
#include "node/node.h"
#include "node/safety/safety_facts.h"

namespace node {

// Answers node.safety.
admin::Answer ReportMachineFacts(Node::Parts* parts);

// Returns facts that have only the machines, without their records, and the silent nodes. Both are sorted by number.
async::Task<ServerFacts> AskForMachineFacts(const Node::Parts* parts);

}  // namespace node
