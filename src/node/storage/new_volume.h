// The file `new-volume`, which marks a node that may have started without its data, or without some accounts.
// docs/reference/storage.md, "Missing data"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "node/cluster/join_gate.h"
#include "node/config/config.h"
#include "node/node.h"

namespace node {

// Call it before a new volume gets its name. A node that is meant for a cluster or has `[[account]]` gets no mark.
base::Result<> MarkNewVolume(const NodeConfig& config);
// Call it after a restore, with the mark that the run was taken under.
base::Result<> MarkRestoredVolume(const NodeConfig& config, const std::optional<std::string>& mark);
// The text of the mark. Nothing: the node has none.
std::optional<std::string> ReadNewVolumeMark(const NodeConfig& config);
// Call it before restoring one account into a marked node. The site had data, so other accounts may be missing.
base::Result<> KeepMarkDespiteAccounts(const NodeConfig& config);

// The gate of a node with the mark, which removes the mark when it opens. Nothing for any other node.
std::optional<JoinGate::World> GateOfNewVolume(Node::Parts* parts);

// A row of the site table, through which the mark of a restore that lacks accounts also holds on the nodes that join
// later. The marked nodes of a cluster keep it. docs/format/accounts.md
struct MissingAccounts {
  static constexpr std::string_view kName = "missing-accounts/";
  static constexpr std::uint8_t kRecordVersion = 1;

  base::WallTime restored_at{};

  friend bool operator==(const MissingAccounts&, const MissingAccounts&) = default;
  friend auto Fields(base::Of<MissingAccounts> auto& v) { return std::tie(v.restored_at); }
};

// Whether that row is in force. From any thread.
bool ClusterLacksAccounts(const Node::Parts& parts);
inline constexpr std::string_view kWhyClusterDefers =
    "a restore has left accounts of this cluster missing, so mail for unknown recipients is deferred: restore them "
    "with `restore --account`, then delete the file new-volume on the restored nodes, or wait five days";

}  // namespace node
