// posthorn mffs grow: makes a volume larger in place, in a running node or without one.
#pragma once

#include <string>

#include <CLI/App.hpp>

#include "app/cli/invocation.h"

namespace app {

struct MffsGrowOptions {
  std::string size;  // Of the volume's file; empty: the file or device is as long as it shall be.
  std::string path;  // Of a volume that no node has open; empty: that of the node.
};

// Returns the exit code.
int MffsGrow(const Invocation& invocation, const MffsGrowOptions& options);

// Parses into `options`, which outlives the group.
void AddMffsGrow(CLI::App* group, Invocation* invocation, MffsGrowOptions* options);

}  // namespace app
