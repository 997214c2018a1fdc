// Memory: what a node of a cluster must not forget: who it is, its starts, and its copy of the user map's log.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"
#include "cluster/peer/authority.h"
#include "raft/orders.h"
#include "raft/start_list.h"

namespace cluster::member {

// The user map's own group. No partition has this number.
inline constexpr raft::GroupId kMapGroup((1u << 31) - 1);

struct Identity {
  std::uint64_t cluster = 0;
  raft::NodeId node;
  peer::Identity keys;
  raft::VolumeId volume;  // Drawn with this memory, and anew when it had to begin again.
};

// The name under which the memory notes how far the volume of the mail has come.
inline raft::VolumeId MailVolumeOf(const Identity& identity) {
  return raft::VolumeId(~identity.volume.value());
}

struct LogEntry {
  raft::Entry entry;
  std::string text;  // Of a plain one: cluster::map::Encode().
};

// This node's member of the map's group.
struct MapCopy {
  raft::MemberId member;  // Zero: none, the node waits for an invitation.
  raft::HardState state;
  raft::Snapshot snapshot;
  std::string map;               // The state at the snapshot.
  std::deque<LogEntry> entries;  // Behind it, without gaps.

  raft::Index last() const { return raft::Index(snapshot.index.value() + entries.size()); }
  // Null where there is none.
  const LogEntry* Find(raft::Index index) const {
    return index <= snapshot.index || index > last() ? nullptr : &entries[index.value() - snapshot.index.value() - 1];
  }
  // As the driver wants it.
  raft::OpenGroup ToOpen() const;
};

// --- Records: what is added to the memory. In a file they follow each other; their order is their meaning. ---

struct NotedVolume {
  raft::VolumeId volume;
  raft::StartNote note;
};
struct HeldState {
  raft::HardState state;
};
// They take the place of those of the same indexes, and of all behind them.
struct AddedEntries {
  raft::Index first;
  std::vector<LogEntry> entries;
};
// In the order of their numbers, from 1.
using Record = std::variant<Identity, raft::Start, NotedVolume, MapCopy, HeldState, AddedEntries>;

struct Memory {
  Identity identity;
  std::vector<raft::Start> starts;
  std::map<raft::VolumeId, raft::StartNote> noted;
  MapCopy copy;

  // Errors: kCorrupt (entries with a gap before them).
  base::Result<> Add(Record record);
  // Records that make an empty memory equal to this one.
  std::vector<Record> ToRecords() const;
};

void Encode(const Record& record, std::string& out);
// All records of `in`. Errors: kCorrupt, kUnsupported (a newer program wrote them).
base::Result<std::vector<Record>> DecodeRecords(std::string_view in);

}  // namespace cluster::member
