// Leaves: when something that is given to a link is sent. docs/decisions/0097-convoys.md
#pragma once

#include <cstdint>

#include "raft/types.h"

namespace cluster::peer {

enum class Leaves : std::uint8_t {
  kAtOnce,
  kInConvoy,  // While there are convoys: with the next one, or with whatever leaves sooner.
};

// Elections wait for nothing, nor do the heartbeats that confirm a read.
inline Leaves LeavingOf(const raft::Message& message) {
  using enum raft::Message::Type;
  const bool is_heartbeat = message.type == kHeartbeat || message.type == kHeartbeatAnswer;
  const bool can_wait =
      is_heartbeat ? message.context.empty() : message.type == kAppendAnswer || message.type == kSleep;
  return can_wait ? Leaves::kInConvoy : Leaves::kAtOnce;
}

}  // namespace cluster::peer
