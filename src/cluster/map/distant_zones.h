// Distant zones: those in which a leader would make the cluster's users wait much longer than in another one.
// docs/design/cluster.md, "Leaders"
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/map/entries.h"
#include "cluster/map/user_map.h"

namespace cluster::map {

// As the coordinator has recorded them in the map.
std::set<std::string> DistantZonesOf(const UserMap& map);

// From one node to other zones, in milliseconds.
using RoundTrips = std::map<std::string, std::uint32_t>;

// What a running node reports.
struct ZoneReport {
  std::string zone;
  std::uint64_t connections = 0;  // Of clients.
  RoundTrips round_trips{};
};

// The coordinator's judgement. A value: no I/O, no clock.
class ZoneJudge {
 public:
  // A zone becomes distant when a change would take this much longer there than in the best one, and stays so until the
  // difference has halved.
  static constexpr double kDistantFromMs = 20;

  // About once a second, with all nodes that can lead. Nothing: the map is right, or a distance is not known yet.
  std::optional<Set> Look(const UserMap& map, const std::vector<ZoneReport>& nodes);

 private:
  std::map<std::string, double> clients_;  // By zone, averaged over about a minute.
};

}  // namespace cluster::map
