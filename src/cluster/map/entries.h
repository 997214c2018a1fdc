// The entries of the user map's log, and what they do. docs/format/cluster-map.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"
#include "cluster/map/user_map.h"

namespace cluster::map {

// All values are decided before an entry is proposed. What no longer fits when its turn comes changes nothing.

// The first entry: one node, which has all partitions.
struct Found {
  std::uint64_t cluster = 0;
  std::uint32_t mailbox_partitions = 0;
  std::uint32_t queue_partitions = 0;
  Node node;
  friend bool operator==(const Found&, const Found&) = default;
};
struct AddToken {
  std::string token;  // SHA-256 of what the operator carries to the new node.
  UnixSeconds now = 0;
  UnixSeconds until = 0;
  friend bool operator==(const AddToken&, const AddToken&) = default;
};
// Uses the token up. The node gets the next number, and four queue partitions.
struct Join {
  std::string token;
  UnixSeconds now = 0;
  Node node;
  friend bool operator==(const Join&, const Join&) = default;
};
// What a node says of itself when it starts.
struct Describe {
  NodeId node;
  std::vector<std::string> addresses;
  std::string zone;
  std::uint32_t version = 0;
  friend bool operator==(const Describe&, const Describe&) = default;
};
struct SetWeight {
  NodeId node;
  std::uint32_t weight = 0;
  friend bool operator==(const SetWeight&, const SetWeight&) = default;
};
struct SetState {
  NodeId node;
  Node::State state = Node::State::kActive;
  friend bool operator==(const SetState&, const SetState&) = default;
};
// Of a removed node that has no copies any more.
struct Forget {
  NodeId node;
  friend bool operator==(const Forget&, const Forget&) = default;
};
// `before`: as the planner saw it. Nothing happens if it is otherwise by now.
struct Place {
  PartitionId partition;
  std::vector<NodeId> before;
  std::vector<NodeId> copies;
  friend bool operator==(const Place&, const Place&) = default;
};
// Of a closing queue partition that is empty.
struct End {
  PartitionId partition;
  friend bool operator==(const End&, const End&) = default;
};
// An empty value removes it.
struct Set {
  std::string name;
  std::string value;
  friend bool operator==(const Set&, const Set&) = default;
};
// These nodes are lost for good, with the majority of some group. They are forgotten at once, others are named for
// their copies, and kForcedSetting names `by`. The queues of all nodes close.
struct Force {
  NodeId by;
  std::vector<NodeId> lost;
  friend bool operator==(const Force&, const Force&) = default;
};
// To a node that has none: the first one, and each after Force. What is left of one that has partly ended closes.
struct GiveQueue {
  NodeId node;
  friend bool operator==(const GiveQueue&, const GiveQueue&) = default;
};

// In the log by their place here, from 1: never put one between others.
using Entry =
    std::variant<Found, AddToken, Join, Describe, SetWeight, SetState, Forget, Place, End, Set, Force, GiveQueue>;

std::string Encode(const Entry& entry);
// Errors: kCorrupt, kUnsupported (written by a newer program: this node must not go on following the map).
base::Result<Entry> DecodeEntry(std::string_view in);

// The same on all nodes. Errors, with which `map` is as before: kInvalid, kNotFound, kExists, kDenied, kLimit, kBusy.
base::Result<> Apply(const Entry& entry, UserMap* map);

// The whole state; equal maps have equal bytes.
std::string Encode(const UserMap& map);
// Errors: as of DecodeEntry.
base::Result<UserMap> DecodeMap(std::string_view in);

}  // namespace cluster::map
