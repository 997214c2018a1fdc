// The steps that a full restore takes on this machine, whatever the format of the backup. All of them block.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "app/cli/invocation.h"
#include "base/result.h"
#include "node/backup/carried_state.h"
#include "node/config/config.h"

namespace app {

inline constexpr const char* kDamagedRunWasNotRestored =
    "the volume was not restored; choose another backup with --run, or add --allow-damage to restore this one as it is";

// Errors: kBusy.
base::Result<> CheckNodeIsStopped(const Invocation& invocation);

// Errors: kExists (the volume is a block device, and `force` is not set).
base::Result<> CheckMayOverwrite(const node::NodeConfig& config, bool force);

// `write` gets the block device, or a new file of `bytes` that becomes the volume if it succeeds. Returns the name that
// the previous file has now; empty if there was none. `carried` is left for the node.
base::Result<std::string> ReplaceVolume(const node::NodeConfig& config, std::uint64_t bytes,
                                        const std::optional<node::CarriedState>& carried,
                                        const std::function<base::Result<>(const std::string& path)>& write);

// Renames the file, and returns its new name; empty if there is no such file.
base::Result<std::string> SetAside(const std::string& path);

// What root has brought back belongs to the node's user: systemd starts the node as that one, not as root.
base::Result<> GiveToNode(const node::NodeConfig& config, const std::vector<std::string>& files);
// The same without the data folder and the volume.
base::Result<> GiveFilesToNode(const node::NodeConfig& config, const std::vector<std::string>& files);

// For the newest run, if it is of a node that may have started without its data and `complete` is an older one.
void WarnOfNewVolume(const Invocation& invocation, const std::string& newest, const std::string& complete);

}  // namespace app
