// What members tell and ask each other over their links. docs/format/cluster-words.md
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "cluster/member/map_group.h"
#include "cluster/member/map_members.h"
#include "cluster/replica/replicas.h"
#include "raft/types.h"

namespace cluster::member {

// The first byte of a message, or of a question. Byte 1 belongs to the copies of partitions.
enum class Word : std::uint8_t {
  kPulse = 2,         // Once a second.
  kMap = 3,           // Of the user map's Raft group.
  kFetchMap = 16,     // The state of the map at an index?
  kChange = 17,       // To the map's leader: an entry.
  kInvitation = 18,   // From the map's leader: open a copy of the map.
  kOpenCopy = 19,     // From a partition's leader: open a copy of it.
  kCountCopies = 20,  // To the node that serves: how do the copies do?
  kLateEntry = 21,    // To the node that serves: what its predecessor could not record.
  kAttempt = 22,      // From the node that serves: is this mail of the queue still on its way from there?
};

inline std::string Begin(Word word) {
  return std::string(1, static_cast<char>(word));
}

// Of about the last second.
struct Load {
  std::uint32_t busy_percent = 0;  // Of all processors of its machine.
  std::uint64_t changes_per_second = 0;
  std::uint64_t connections = 0;
  std::uint64_t volume_used_bytes = 0;
  std::uint64_t volume_bytes = 0;  // 0: the node tells no load.
  friend bool operator==(const Load&, const Load&) = default;
};

// How a node does. Fields that a newer version adds come behind these.
struct Pulse {
  std::uint32_t map_life = 0;  // Of its member of the map's group; 0: none.
  raft::Index map_applied;
  base::WallTime now{};
  std::string version;
  bool hosts = false;  // It can keep copies of partitions.
  raft::Term serves;   // Clients, as the leader of all partitions, in this term of the first; zero: it does not.
  std::uint64_t attempts = 0;  // Recipients to whom it is sending mail of the queue.
  Load load{};
  friend bool operator==(const Pulse&, const Pulse&) = default;
};
std::string Encode(const Pulse& pulse);
// Errors: kCorrupt.
base::Result<Pulse> DecodePulse(std::string_view in);

// Numbers of partitions.
struct NodeCopies {
  std::uint64_t members = 0;  // Of which it is one.
  std::uint64_t in_step = 0;
  std::uint64_t votes = 0;
};
// As one node sees them.
struct CopyCounts {
  std::uint64_t all = 0;
  std::uint64_t here = 0;
  std::uint64_t led = 0;      // By this node. What follows is of those.
  std::uint64_t safe = 0;     // Three voters are in step, so that any one node may die.
  std::uint64_t settled = 0;  // Nothing is left to be done.
  raft::Index map_applied{};  // By the user map of that time.
  std::map<raft::NodeId, NodeCopies> nodes{};
  bool lacks_second = false;  // As replica::Replicas::LacksSecondCopy().
};
std::string Encode(const CopyCounts& counts);
base::Result<CopyCounts> DecodeCounts(std::string_view in);

std::string Encode(const replica::LateEntry& entry);
base::Result<replica::LateEntry> DecodeLateEntry(std::string_view in);

std::string Encode(const Outcome& outcome);
base::Result<Outcome> DecodeOutcome(std::string_view in);

std::string Encode(const Invitation& invitation);
base::Result<Invitation> DecodeInvitation(std::string_view in);

}  // namespace cluster::member
