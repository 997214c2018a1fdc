// Connects calendars, address books and their server to the other parts of a node.
#pragma once

#include "node/node.h"

namespace node {

// Makes Parts::collections and Parts::scheduling. Delivery and commands use them, also where DAV is not served.
void MakeCollections(Node::Parts* parts);
// Call it after the JMAP service has been made.
void MakeDavService(Node::Parts* parts);

}  // namespace node
