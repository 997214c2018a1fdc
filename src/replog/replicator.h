// Replicator: what the log needs of whoever keeps its partitions equal on several nodes (src/cluster/replica).
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "base/result.h"
#include "replog/types.h"

namespace replog {

struct Draft;
struct Committed;
class StateMachine;

// What a node of a cluster must not forget as a member of its groups: a partition that only it has.
inline constexpr PartitionId kNotesPartition{kFirstQueuePartition.value() - 1};

// When a proposer gets its answer.
enum class Until : std::uint8_t { kCommitted, kApplied };

// How much the log needs the room that snapshots would give back.
enum class RoomWanted : std::uint8_t {
  kNo,
  kSoon,  // It is over a limit.
  kNow,   // Four times over it, or the volume has refused an entry.
};

// Knows how a state machine names mails in a piece of its snapshot, and gives the piece with the places of each mail as
// they were changed: those of one node mean nothing to another.
using BodyChange = std::function<void(BodyRef&)>;
using ChangeBodies =
    std::function<base::Result<std::string>(PartitionId partition, std::string_view piece, const BodyChange& change)>;

// Some bytes of a mail, by names that all members of its partition share.
struct MailPiece {
  PartitionId partition;
  BodyId body;
  std::uint64_t offset = 0;
  std::uint32_t size_bytes = 0;  // At most BodyWriter::kPartBytes.
  friend bool operator==(const MailPiece&, const MailPiece&) = default;
};

// With LogOptions::replicator the log leads nothing by itself: what is proposed goes here, and comes back as entries to
// be written and applied (ReplicaLog). Fault model: may be slow, and refuses what this node does not lead.
//
// Thread: the log's shard. Outlives the log.
class Replicator {
 public:
  virtual ~Replicator() = default;

  // As Log::Propose and ProposeCommitted. Errors, beside theirs: kBusy (another node leads, or nobody now: try again).
  virtual async::Task<base::Result<Committed>> Propose(PartitionId partition, Draft draft, Until until) = 0;

  // Whether this node takes new mail and hands out what waits. Errors: kReadOnly (another node does, or none now).
  virtual base::Result<> Admit() const = 0;
  virtual bool Leads(PartitionId partition) const = 0;
  // Whether the programs of all nodes can apply entries of this type and version.
  virtual bool AllNodesKnow(PartitionId partition, std::uint8_t type, std::uint8_t version) const = 0;

  // Whether the entries up to `applied` can go soon: not while another member still needs them, unless their room is
  // wanted (ReplicaLog::room_wanted).
  virtual bool MayCut(PartitionId partition, Index applied) = 0;
  // A snapshot that reaches `index` is about to count, and then the entries before it can go. What the group has to
  // know of that index is durable when this returns. Errors: kBusy (not now).
  virtual async::Task<base::Result<>> BeforeSnapshot(PartitionId partition, Index index) = 0;
  // That snapshot is in force, and the entries up to `index` are gone.
  virtual void SnapshotInForce(PartitionId partition, Index index) = 0;

  // From another member, which has checked them: here they are damaged. Errors: kNotFound (none that answers has them).
  virtual async::Task<base::Result<std::string>> Borrow(MailPiece piece) = 0;

  // Finds the mails in the pieces of snapshots. May be empty.
  virtual const ChangeBodies& change_bodies() const = 0;

  // Of kNotesPartition.
  virtual StateMachine* notes() = 0;
};

}  // namespace replog
