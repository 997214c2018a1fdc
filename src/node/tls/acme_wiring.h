// Makes a node's AcmeService, and adds it to the node's runner.
#pragma once

#include "base/result.h"
#include "node/node.h"

namespace node {

// The cluster and the outgoing side must exist. Errors: those of ReadAcmeAccess().
base::Result<> MakeAcme(Node::Parts* parts);

}  // namespace node
