// The files that a configuration names, other than those that the node writes.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "node/config/config.h"

namespace node {

struct NamedFile {
  std::string key;  // "tls.key".
  std::string path;
};

// In the order of the configuration's keys; without the empty ones.
std::vector<NamedFile> FilesOf(const NodeConfig& config);
// The same, to be changed: the key, and where its path stands in `config`.
std::vector<std::pair<std::string, std::string*>> PathsOf(NodeConfig* config);

}  // namespace node
