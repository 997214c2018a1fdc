// When the last complete backup of this node ended, for the metrics. `posthorn backup` runs in a process of its own and
// ends with the command `volume.backup_done`. The modification time of an empty file carries that over a restart.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.h"
#include "node/node.h"

namespace node {

// Adds the gauge, and the command to those of the control socket, which are made by now. `parts` outlives them.
void AddLastBackup(Node::Parts* parts);

struct LastBackup {
  enum class State : std::uint8_t { kRecent, kOld, kNever, kInFuture };

  State state = State::kNever;
  base::WallTime ended_at{};
};
LastBackup FindLastBackup(const Node::Parts& parts);

// For `status` and `cluster status`. Nothing: there is a recent backup.
std::optional<std::string> NoteOnLastBackup(const Node::Parts& parts);

}  // namespace node
