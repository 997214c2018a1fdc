
#include "cluster/map/distant_zones.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace cluster::map {
namespace {

// Its value is the name of each zone, followed by a line feed.
constexpr const char* kDistantZonesSetting = "distant_zones";
constexpr double kWeightOfOneLook = 1.0 / 60;
// Each node counts as if it had so many more, so that a few connections move no leader.
constexpr double kAssumedClients = 10;

struct ZoneFacts {
  std::size_t nodes = 0;
  double connections = 0;
  RoundTrips round_trips;  // The shortest that any of its nodes has measured.
};
using FactsByZone = std::map<std::string, ZoneFacts>;

FactsByZone GroupByZone(const std::vector<ZoneReport>& nodes) {
  FactsByZone zones;
  for (const ZoneReport& node : nodes) {
    ZoneFacts& zone = zones[node.zone];
    zone.nodes += 1;
    zone.connections += kAssumedClients + static_cast<double>(node.connections);
    for (const auto& [other, ms] : node.round_trips) {
      std::uint32_t& shortest = zone.round_trips.try_emplace(other, ms).first->second;
      shortest = std::min(shortest, ms);
    }
  }
  return zones;
}

// The time of a change whose leader is in that zone: the way of the average client to it, and its own way to the
// nearest other replica. Nothing: a distance is not known.
std::optional<double> WaitWithLeaderIn(const std::string& name, const FactsByZone& zones,
                                       const std::map<std::string, double>& clients) {
  const ZoneFacts& zone = zones.at(name);
  double all_clients = clients.at(name);
  double client_ms = 0;
  // With three zones or more, no zone has two replicas of a partition.
  double replica_ms = zones.size() < Limits::kCopiesMax && zone.nodes > 1 ? 0 : UINT32_MAX;
  for (const auto& [other, facts] : zones) {
    if (other == name) continue;
    const auto round_trip = zone.round_trips.find(other);
    if (round_trip == zone.round_trips.end()) return std::nullopt;
    all_clients += clients.at(other);
    client_ms += clients.at(other) * round_trip->second;
    replica_ms = std::min<double>(replica_ms, round_trip->second);
  }
  return client_ms / all_clients + replica_ms;
}

}  // namespace

std::set<std::string> DistantZonesOf(const UserMap& map) {
  std::set<std::string> zones;
  const auto setting = map.settings.find(kDistantZonesSetting);
  std::istringstream lines(setting == map.settings.end() ? std::string() : setting->second);
  for (std::string zone; std::getline(lines, zone);) zones.insert(zone);
  return zones;
}

std::optional<Set> ZoneJudge::Look(const UserMap& map, const std::vector<ZoneReport>& nodes) {
  const FactsByZone zones = GroupByZone(nodes);
  std::erase_if(clients_, [&zones](const auto& row) { return !zones.contains(row.first); });
  for (const auto& [name, zone] : zones) {
    double& average = clients_.try_emplace(name, zone.connections).first->second;
    average += kWeightOfOneLook * (zone.connections - average);
  }
  std::map<std::string, double> waits;
  double shortest = std::numeric_limits<double>::max();
  for (const auto& [name, zone] : zones) {
    const std::optional<double> wait = WaitWithLeaderIn(name, zones, clients_);
    if (!wait) return std::nullopt;
    shortest = std::min(shortest, waits[name] = *wait);
  }
  const std::set<std::string> before = DistantZonesOf(map);
  Set setting{.name = kDistantZonesSetting, .value = {}};
  for (const auto& [name, wait] : waits) {
    if (wait - shortest > (before.contains(name) ? kDistantFromMs / 2 : kDistantFromMs)) setting.value += name + '\n';
  }
  const auto recorded = map.settings.find(kDistantZonesSetting);
  const bool is_recorded = recorded == map.settings.end() ? setting.value.empty() : recorded->second == setting.value;
  return is_recorded ? std::nullopt : std::optional(std::move(setting));
}

}  // namespace cluster::map
