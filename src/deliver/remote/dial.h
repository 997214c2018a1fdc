// Dialling: how the node connects to next hops, over TCP or a Unix socket.
#pragma once

#include <chrono>
#include <string>

#include "deliver/remote/hop_session.h"
#include "net/deadline_sweep.h"

namespace deliver {

struct DialOptions {
  std::chrono::seconds timeout{30};
  // Where connections come from, for machines with several addresses; empty: as the routes say. An endpoint on this
  // machine's loopback is dialled without, unless the source is there too.
  std::string source_v4;
  std::string source_v6;
  friend bool operator==(const DialOptions&, const DialOptions&) = default;
};

// What the node uses; tests script their own. The sweep outlives all that is dialled.
Dial DialNetwork(net::DeadlineSweep* sweep, DialOptions options);

// The address that such a connection to `ip` comes from. Empty: there is no route.
std::string SourceAddressOf(const DialOptions& options, const std::string& ip);

}  // namespace deliver
