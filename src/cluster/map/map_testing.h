// For tests of the user map: any entry and any map that the format can hold, and a cluster of some nodes.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/random.h"
#include "cluster/map/entries.h"

namespace cluster::map {

class AnyEntry {
 public:
  explicit AnyEntry(base::Random& random) : random_(random) {}

  map::Entry Entry() {
    return Of(random_.Below(std::variant_size_v<map::Entry>),
              std::make_index_sequence<std::variant_size_v<map::Entry>>());
  }

 private:
  template <std::size_t... kPlaces>
  map::Entry Of(std::size_t place, std::index_sequence<kPlaces...>) {
    using Make = map::Entry (*)(AnyEntry&);
    static constexpr std::array<Make, sizeof...(kPlaces)> kMakers = {[](AnyEntry& any) -> map::Entry {
      std::variant_alternative_t<kPlaces, map::Entry> entry;
      any.Fill(entry);
      return entry;
    }...};
    return kMakers[place](*this);
  }

  std::uint64_t Number() { return random_.Next() >> random_.Below(64); }
  std::uint32_t Small() { return static_cast<std::uint32_t>(Number()); }
  NodeId Id() { return NodeId(static_cast<std::uint32_t>(random_.Below(6))); }
  PartitionId Partition() {
    const auto number = static_cast<std::uint32_t>(random_.Below(10));
    return PartitionId(random_.OneIn(2) ? number : kFirstQueuePartition + number);
  }
  std::string Text(std::size_t size_max) {
    std::string text(random_.Below(size_max + 1), '\0');
    for (char& byte : text) byte = static_cast<char>(random_.Next());
    return text;
  }
  std::string Token() { return std::string(Limits::kTokenBytes, static_cast<char>('a' + random_.Below(3))); }
  std::vector<NodeId> Copies() {
    std::vector<NodeId> copies;
    for (std::uint32_t node = 0; node < 6 && copies.size() < Limits::kCopiesMax; ++node) {
      if (random_.OneIn(2)) copies.emplace_back(node);
    }
    return copies;
  }
  std::vector<std::string> Addresses() { return std::vector<std::string>(random_.Below(4), Text(12)); }
  Node::State State() { return static_cast<Node::State>(random_.Below(3)); }
  map::Node Node() {
    return {.addresses = Addresses(),
            .zone = Text(4),
            .weight = static_cast<std::uint32_t>(random_.Below(1100)),
            .version = static_cast<std::uint32_t>(random_.Below(kNewestVersion + 1)),
            .state = random_.OneIn(4) ? State() : Node::State::kActive};
  }

  void Fill(Found& entry) {
    entry = {Number(), static_cast<std::uint32_t>(random_.Below(8)), static_cast<std::uint32_t>(random_.Below(4)),
             Node()};
  }
  void Fill(AddToken& entry) { entry = {Token(), random_.Below(100), random_.Below(200)}; }
  void Fill(Join& entry) { entry = {Token(), random_.Below(100), Node()}; }
  void Fill(Describe& entry) {
    entry = {Id(), Addresses(), Text(4), static_cast<std::uint32_t>(random_.Below(kNewestVersion + 1))};
  }
  void Fill(SetWeight& entry) { entry = {Id(), Small()}; }
  void Fill(SetState& entry) { entry = {Id(), State()}; }
  void Fill(Forget& entry) { entry = {Id()}; }
  void Fill(Place& entry) { entry = {Partition(), Copies(), Copies()}; }
  void Fill(End& entry) { entry = {Partition()}; }
  void Fill(Set& entry) { entry = {Text(3), Text(20)}; }
  void Fill(Force& entry) { entry = {Id(), Copies()}; }
  void Fill(GiveQueue& entry) { entry = {Id()}; }

  base::Random& random_;
};

inline Node NodeIn(std::string zone) {
  return {.addresses = {"192.0.2.1:7770"}, .zone = std::move(zone)};
}

inline void MustApply(const Entry& entry, UserMap* map) {
  const auto applied = Apply(entry, map);
  CHECK(applied.has_value());
}

inline void JoinNode(const Node& node, UserMap* map) {
  const std::string token(Limits::kTokenBytes, 't');
  MustApply(AddToken{.token = token, .now = 1, .until = 2}, map);
  MustApply(Join{.token = token, .now = 1, .node = node}, map);
}

// One node a zone, in their order.
inline UserMap ClusterIn(const std::vector<std::string>& zones, std::uint32_t mailbox_partitions) {
  UserMap map;
  for (const std::string& zone : zones) {
    if (map.cluster != 0) {
      JoinNode(NodeIn(zone), &map);
      continue;
    }
    MustApply(
        Found{.cluster = 7, .mailbox_partitions = mailbox_partitions, .queue_partitions = 4, .node = NodeIn(zone)},
        &map);
  }
  return map;
}

}  // namespace cluster::map
