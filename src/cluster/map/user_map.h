// UserMap: what all nodes of a cluster must agree on, and what no mail waits for: who belongs to it, where each
// partition should be, settings, and how new the oldest program is.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "raft/types.h"

namespace cluster::map {

using NodeId = raft::NodeId;        // Given once, from 1.
using PartitionId = raft::GroupId;  // As docs/format/replog.md numbers them; each is a Raft group of that number.
using UnixSeconds = std::uint64_t;

inline constexpr std::uint32_t kFirstQueuePartition = 1u << 31;
inline constexpr std::uint32_t kQueuePartitionsOfNode = 4;      // So many come first, which are the site's.
inline constexpr std::uint32_t kQueuePartitionsMax = 1u << 15;  // No log has one of a higher number.

constexpr bool IsOfNodeQueue(PartitionId id) {
  return id.value() >= kFirstQueuePartition + kQueuePartitionsOfNode;
}
// Every node has a replica of partition 0 and of the site queue, and every account needs them.
constexpr bool IsOnEveryNode(PartitionId id) {
  return id == PartitionId(0) || (id.value() >= kFirstQueuePartition && !IsOfNodeQueue(id));
}
inline bool Contains(const std::vector<NodeId>& nodes, NodeId node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

// With any value.
inline std::string SettingThatOpens(PartitionId id) {
  return "open." + std::to_string(id.value());
}

// Raised with each new RPC (gateway/calls.h), kind of entry and field, of the map or of a partition
// (gateway/mixed_versions/entry_versions.cc). A node writes none that is newer than UserMap::VersionInUse().
inline constexpr std::uint32_t kNewestVersion = 7;
// No link opens to a program of an older version (member::Member::Meet).
inline constexpr std::uint32_t kOldestVersion = 6;

// The replay of an old log of the map depends on the next three.
// From this one on nodes answer for the partitions that they lead, and know the entry Force.
inline constexpr std::uint32_t kVersionThatSpreads = 2;
// From this one on they run queues of their own, and know the entry GiveQueue.
inline constexpr std::uint32_t kVersionWithNodeQueues = 3;
// From this one on a partition can have five voters.
inline constexpr std::uint32_t kVersionWithFiveVoters = 6;

// The setting that names the node which is to make copies go on without their lost members. It is there until that is
// done.
inline constexpr const char* kForcedSetting = "forced";

struct Limits {
  static constexpr std::size_t kNodesMax = 64;  // Those that were removed included, until they are forgotten.
  static constexpr std::uint32_t kMailboxPartitionsMax = 4096;
  static constexpr std::uint32_t kMailboxPartitionsMin = 16;  // That `cluster init` accepts.
  static constexpr std::size_t kCopiesMax = 3;
  static constexpr std::size_t kSiteVotersMax = 5;  // This holds for the map and for the partitions on every node.
  static constexpr std::size_t kAddressesMax = 8;   // Of a node.
  static constexpr std::size_t kAddressBytesMax = 255;
  static constexpr std::size_t kZoneBytesMax = 63;
  static constexpr std::uint32_t kWeightMax = 1000;
  static constexpr std::size_t kTokensMax = 100;
  static constexpr std::size_t kTokenBytes = 32;  // Its SHA-256.
  static constexpr std::size_t kNameBytesMax = 255;
  static constexpr std::size_t kSettingBytesMax = 128 * 1024;
  static constexpr std::size_t kSettingsBytesMax = 8 * 1024 * 1024;  // Names and values, all together.
};

struct Node {
  enum class State : std::uint8_t {
    kActive,
    kDraining,  // Gives away all that it has, as far as others can take it, and leads nothing.
    kRemoved,   // As draining, and for good: its number never comes back.
  };
  std::vector<std::string> addresses;  // "host:port", the best first.
  std::string zone;                    // What fails together: a rack, a room. Nodes without one are in one together.
  std::uint32_t weight = 100;          // How much it takes beside the others; 1 at least.
  std::uint32_t version = kNewestVersion;
  State state = State::kActive;
  friend bool operator==(const Node&, const Node&) = default;
};

struct Partition {
  std::vector<NodeId> copies;  // Where it should be, in order. Where it is, and who leads it, its own group knows.
  NodeId home;                 // Of a queue partition: who should lead it. 0: anybody.
  bool is_closing = false;     // A queue partition that takes no new mail, and ends when it is empty.
  friend bool operator==(const Partition&, const Partition&) = default;
};

// The state of one Raft group that all nodes follow. Only Apply() (entries.h) changes it, the same on all of them.
struct UserMap {
  std::uint64_t cluster = 0;           // Drawn when it was founded; 0: it was not.
  NodeId last_node;                    // The highest number given.
  std::uint32_t queue_partitions = 0;  // So many numbers were given, from kFirstQueuePartition on. It never falls.
  std::map<NodeId, Node> nodes;
  std::map<PartitionId, Partition> partitions;
  std::map<std::string, UnixSeconds> tokens;  // With which a node may join once: SHA-256, and until when.
  std::map<std::string, std::string> settings;

  // What all nodes understand.
  std::uint32_t Version() const;
  // The version that nodes may write and send. Unlike Version(), it also waits for removed nodes, which vote until
  // their replicas have moved. It is never below kOldestVersion: a node with such a row is upgraded before it gets a
  // link.
  std::uint32_t VersionInUse() const;
  std::uint32_t MailboxPartitions() const;
  // Returns how many nodes the map may name for the partition.
  std::size_t CopiesMaxOf(PartitionId partition) const;
  // Whether there are more nodes than a partition has copies, so that each has a part of the mail.
  bool Spreads() const;
  // Whether other nodes than the coordinator lead mailbox partitions while all is well.
  bool SpreadsLeaders() const;
  // Whether, beside that, each runs a queue of its own.
  bool SpreadsQueues() const { return Spreads() && Version() >= kVersionWithNodeQueues; }
  // With all its partitions.
  bool HasOwnQueue(NodeId node) const;
  // It should get one, and can.
  bool LacksQueue(NodeId node) const;
  // Of a partition of a node's queue. One that is not has never had mail, and may have no group at all.
  bool IsOpen(PartitionId partition) const { return settings.contains(SettingThatOpens(partition)); }
  std::size_t SettingsBytes() const;
  // Whether it can have come about by entries: for one that was read from bytes. Errors: kCorrupt.
  base::Result<> Check() const;
  friend bool operator==(const UserMap&, const UserMap&) = default;
};

// What anybody may say of a node. Errors: kInvalid, with what to change.
base::Result<> CheckNode(const Node& node);

}  // namespace cluster::map
