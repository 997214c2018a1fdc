// settings.show and storage.show: what the console's pages for settings, retention and backups show.
#pragma once

#include "node/node.h"

namespace node {

void AddSettingsCommands(Node::Parts* parts);

}  // namespace node
