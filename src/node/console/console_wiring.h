// Connects the ConsoleService to the other parts of a node.
#pragma once

#include "node/node.h"

namespace node {

// Call it after the accounts and the authenticator have been made.
void MakeConsoleService(Node::Parts* parts);
// Call it after the backup service has been made, and before the API is made from the table.
void AddConsoleCommands(Node::Parts* parts);

}  // namespace node
