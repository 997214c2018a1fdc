// Reads the [[directory]] tables of the configuration. docs/reference/directories.md
#pragma once

#include <vector>

#include <toml++/toml.h>

#include "base/result.h"
#include "directory/settings.h"

namespace node {

// The settings are complete afterwards. Errors: kInvalid, without the word "directory".
base::Result<> ReadDirectoryTables(const toml::node& node, std::vector<directory::Settings>* directories);

}  // namespace node
