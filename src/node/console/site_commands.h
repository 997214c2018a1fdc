// domain.check and client_settings.show: the console's commands that need the node's configuration.
#pragma once

#include "node/node.h"

namespace node {

void AddSiteCommands(Node::Parts* parts);

}  // namespace node
