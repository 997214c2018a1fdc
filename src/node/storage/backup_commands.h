// What `posthorn backup --cluster` asks of each node. docs/format/cluster-words.md, "Commands for a backup"
#pragma once

#include <string>
#include <vector>

#include "node/node.h"

namespace node {

// The configuration, and the files that it names: with them an empty machine is what this one was. Absolute paths.
std::vector<std::string> FilesToBackUp(const std::string& config_path, const NodeConfig& config);

// To those of the control socket, which are made by now. `parts` outlives them.
void AddBackupCommands(Node::Parts* parts);

}  // namespace node
