// Connects the AccountService to the other parts of a node.
#pragma once

#include "base/result.h"
#include "node/node.h"

namespace node {

// Call it after the client and the join gate have been made. Errors: those of ReadAccountServers().
base::Result<> MakeAccountService(Node::Parts* parts);
// Call it after all other commands have been added, since the API is made from the table.
void AddAccountServiceCommands(Node::Parts* parts);

}  // namespace node
