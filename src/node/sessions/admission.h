// What a node measures of its own load, and who is told.
#pragma once

#include "node/node_parts.h"

namespace node {

// Makes `admission` and `load_watch`. After volume and queue, before the listeners are opened.
void MakeAdmission(Node::Parts* parts);
// Of the queue that this node's mail goes to.
front::QueueLoad QueueLoadOf(Node::Parts* parts);

}  // namespace node
