// Opens a backup stream over the control socket.
#pragma once

#include <string>

#include "backup/cut/cut_client.h"
#include "base/result.h"

namespace app {

// Errors: those of ControlClient::Connect; kDenied (only root and the node's user may).
base::Result<backup::CutClient> ConnectForCut(const std::string& socket_path);

}  // namespace app
