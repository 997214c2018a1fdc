// Builds what operators use: the metrics, the control socket with its commands, and the private HTTP pages.
#pragma once

#include "base/result.h"
#include "node/node.h"

namespace node {

void RegisterReadings(Node::Parts* parts);
base::Result<> OpenControl(Node::Parts* parts);
// Call it after OpenControl(), because the queue page runs commands.
base::Result<> OpenPages(Node::Parts* parts);

}  // namespace node
