#include "cluster/map/user_map.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>

namespace cluster::map {

using base::Errc;
using base::Error;
using base::Result;

namespace {

bool IsSoundPartition(const UserMap& map, PartitionId id, const Partition& partition) {
  const bool is_queue = id.value() >= kFirstQueuePartition;
  const bool was_given =
      is_queue ? id.value() - kFirstQueuePartition < map.queue_partitions : id.value() < Limits::kMailboxPartitionsMax;
  const std::vector<NodeId>& copies = partition.copies;
  return was_given && !copies.empty() && copies.size() <= map.CopiesMaxOf(id) &&
         std::ranges::adjacent_find(copies, std::ranges::greater_equal()) == copies.end() &&
         std::ranges::all_of(copies, [&](NodeId node) { return map.nodes.contains(node); }) &&
         (partition.home == NodeId() || (is_queue && !partition.is_closing && map.nodes.contains(partition.home))) &&
         (is_queue || !partition.is_closing);
}

bool IsSoundSetting(const std::string& name, const std::string& value) {
  return !name.empty() && name.size() <= Limits::kNameBytesMax && !value.empty() &&
         value.size() <= Limits::kSettingBytesMax;
}

}  // namespace

std::uint32_t UserMap::Version() const {
  // Of the map alone, so that programs of different versions say the same.
  std::optional<std::uint32_t> version;
  for (const auto& [id, node] : nodes) {
    if (node.state != Node::State::kRemoved) version = std::min(version.value_or(node.version), node.version);
  }
  return version.value_or(kNewestVersion);
}

std::uint32_t UserMap::VersionInUse() const {
  std::uint32_t version = Version();
  for (const auto& [id, node] : nodes) version = std::min(version, node.version);
  return std::max(version, kOldestVersion);
}

bool UserMap::Spreads() const {
  const auto stays = [](const auto& row) { return row.second.state != Node::State::kRemoved; };
  return static_cast<std::size_t>(std::ranges::count_if(nodes, stays)) > Limits::kCopiesMax &&
         Version() >= kVersionThatSpreads;
}

std::uint32_t UserMap::MailboxPartitions() const {
  const auto end = partitions.lower_bound(PartitionId(kFirstQueuePartition));
  return end == partitions.begin() ? 0 : std::prev(end)->first.value() + 1;
}

std::size_t UserMap::CopiesMaxOf(PartitionId partition) const {
  return IsOnEveryNode(partition) && Version() >= kVersionWithFiveVoters ? Limits::kSiteVotersMax : Limits::kCopiesMax;
}

bool UserMap::SpreadsLeaders() const {
  const auto first = partitions.find(PartitionId(0));
  const bool has_three_voters = first != partitions.end() && first->second.copies.size() >= Limits::kCopiesMax;
  return Spreads() || has_three_voters;
}

bool UserMap::HasOwnQueue(NodeId node) const {
  const auto is_own = [node](const auto& row) { return row.second.home == node; };
  const auto first = partitions.lower_bound(PartitionId(kFirstQueuePartition + kQueuePartitionsOfNode));
  return std::count_if(first, partitions.end(), is_own) >= kQueuePartitionsOfNode;
}

bool UserMap::LacksQueue(NodeId node) const {
  return SpreadsQueues() && nodes.at(node).state == Node::State::kActive && !HasOwnQueue(node) &&
         queue_partitions + kQueuePartitionsOfNode <= kQueuePartitionsMax;
}

std::size_t UserMap::SettingsBytes() const {
  std::size_t bytes = 0;
  for (const auto& [name, value] : settings) bytes += name.size() + value.size();
  return bytes;
}

Result<> UserMap::Check() const {
  const bool is_founded = cluster != 0;
  bool is_sound = is_founded != nodes.empty() && nodes.size() <= Limits::kNodesMax &&
                  tokens.size() <= Limits::kTokensMax && SettingsBytes() <= Limits::kSettingsBytesMax &&
                  queue_partitions < kFirstQueuePartition;
  for (const auto& [id, node] : nodes) {
    is_sound = is_sound && id > NodeId() && id <= last_node && CheckNode(node).has_value();
  }
  for (const auto& [id, partition] : partitions) is_sound = is_sound && IsSoundPartition(*this, id, partition);
  for (const auto& [token, until] : tokens) is_sound = is_sound && token.size() == Limits::kTokenBytes;
  for (const auto& [name, value] : settings) is_sound = is_sound && IsSoundSetting(name, value);
  if (!is_sound) return Error(Errc::kCorrupt, "this cluster map is inconsistent");
  return {};
}

Result<> CheckNode(const Node& node) {
  const auto is_address = [](const std::string& address) {
    return !address.empty() && address.size() <= Limits::kAddressBytesMax;
  };
  if (node.addresses.empty() || node.addresses.size() > Limits::kAddressesMax ||
      !std::ranges::all_of(node.addresses, is_address)) {
    return Error(Errc::kInvalid, "a node needs one to eight addresses of up to 255 bytes, as host:port");
  }
  if (node.zone.size() > Limits::kZoneBytesMax) return Error(Errc::kInvalid, "a zone's name has at most 63 bytes");
  if (node.weight == 0 || node.weight > Limits::kWeightMax) {
    return Error(Errc::kInvalid, "a node's weight is a number from 1 to 1000");
  }
  if (node.version == 0) return Error(Errc::kInvalid, "a node must say which version it understands");
  return {};
}

}  // namespace cluster::map
