// Distances: how far the other zones are from this node. docs/design/cluster.md, "Leaders"
#pragma once

#include "async/asio.h"
#include "base/clock.h"
#include "cluster/map/distant_zones.h"
#include "cluster/map/user_map.h"
#include "cluster/member/peer_links.h"

namespace cluster::member {

// Thread: the node's shard.
class Distances {
 public:
  // Pings one linked node of each other zone. Links, map and clock outlive the call.
  async::Task<void> Measure(PeerLinks* links, const map::UserMap* map, raft::NodeId self, const base::Clock* clock);
  const map::RoundTrips& round_trips() const { return round_trips_; }

 private:
  map::RoundTrips round_trips_;
};

}  // namespace cluster::member
