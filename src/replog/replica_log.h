// ReplicaLog: writes, reads and applies entries whose order another one decides.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/notifier.h"
#include "base/result.h"
#include "replog/context.h"
#include "replog/proposals.h"
#include "replog/replica.h"
#include "replog/state_install.h"
#include "replog/stored_extent.h"

namespace replog {

// What a start has found of a copy.
struct FoundReplica {
  PartitionId partition;
  Epoch epoch;      // The highest of its records.
  Index snapshot;   // The snapshot in force; entries behind it are there.
  Index committed;  // As far as is known, and applied.
  Index last;
  std::vector<ReplicaTerm> terms;
  std::vector<OwnEntry> own;
  bool is_damaged = false;
};

// An entry that is no longer in memory, for a member that lacks it.
struct StoredEntry {
  Epoch term;
  std::uint8_t type = 0;
  mail::Class cls = mail::Class::kNormal;
  mffs::Stream stream = mffs::Stream::kMeta;
  std::string meta;
  BodyRef body;
  std::uint32_t mail_digest = 0;
  std::optional<StoredExtent> mail;  // Of a small one.
  std::vector<Extent> parts;         // Of a large one.
};

// The log of a partition that other nodes have too (Replicator). Its entries come with index and term from outside, and
// may take the place of others that were never committed. A record's epoch is the term of the leader from which this
// node took it, which never falls; the entry's own term may be lower, and stands beside it (docs/format/replog.md).
//
// Thread: the log's shard. Owned by the log. A write that fails ends the log's writing until a restart.
class ReplicaLog {
 public:
  ReplicaLog(Context* context, Proposals* proposals)
      : context_(context), proposals_(proposals), ended_(context->executor) {}

  // Before Begin(). Addresses hash to that many partitions at once, and the next checkpoint records it. False: a
  // partition that would go is in use.
  bool SetMailboxPartitions(std::uint32_t count);
  // For a log that has run without a replicator: from now on proposals go to this one. Returns when those that were
  // under way have ended.
  async::Task<void> Begin(Replicator* replicator);
  // Once, after Log::Recover() or Begin(): the copies that were found.
  std::vector<FoundReplica> TakeFound();

  // Whether there is room for an entry that came from another member.
  base::Result<> Check(PartitionId partition, Draft* draft) { return proposals_->Check(partition, draft); }
  // The same for one that is to be proposed. A change without a mail waits for room.
  async::Task<base::Result<>> Admit(PartitionId partition, Draft* draft) { return proposals_->Admit(partition, draft); }

  // Entries from `first` on, written in place of those that are there from that index on.
  struct Batch {
    Epoch epoch;      // Higher than that of any entry that they replace with another.
    Index committed;  // As far as is known, these entries included. Each record tells of those before it.
    Index first;
    std::vector<ReplicaEntryPtr> entries;
  };
  // `done` is called later, when all are durable or one never will be.
  void Write(PartitionId partition, Batch batch, std::function<void(base::Result<>)> done);
  // The entries up to `upto` are committed and durable here: the state machine gets them, and who proposed them here is
  // answered.
  void Apply(PartitionId partition, Index upto);

  // Null: not in memory.
  ReplicaEntryPtr Find(PartitionId partition, Index index);
  // Errors: kNotFound (a snapshot has taken its place), kCorrupt, kIo.
  async::Task<base::Result<StoredEntry>> Read(PartitionId partition, Index index);

  // --- Mail in the form that its records have ---
  // Whether it is worth sending so: some record is smaller than its extent. That needs no read.
  bool IsPacked(const BodyRef& body) const;
  // Errors: kNotFound (released meanwhile), kCorrupt, kIo.
  async::Task<base::Result<StoredExtent>> ReadExtent(BodyId id, mffs::Location place, std::uint32_t bytes);
  // For another node. A damaged one is mended in the background. Errors: as ChunkStore::ReadRecord.
  async::Task<base::Result<mffs::Record>> ReadChunk(ChunkDigest digest);
  // The extent outlives the task, and its chunks are pinned. Errors: as ChunkStore::Read.
  async::Task<base::Result<std::string>> Unpack(const PackedExtent* extent);

  RoomWanted room_wanted() const {
    const bool is_far_over = context_->tails.releasable_bytes > 4 * context_->options.releasable_bytes_max;
    if (context_->space_refused || is_far_over) return RoomWanted::kNow;
    return context_->makes_room || context_->HasLongTails() ? RoomWanted::kSoon : RoomWanted::kNo;
  }

  // Bytes of mail that the volume can be counted on to take: about half of its room. Where there is none, snapshots
  // are asked for to make some.
  std::uint64_t MeasureRoom(mffs::Need need);
  // Clients are put off for that, though some mail may still fit.
  bool IsNearlyFull() const;
  // So many indexes behind its last one may have named mails before the start, whose entries have rotted.
  std::uint32_t CountIndexesInDoubt(PartitionId partition) const {
    return PartitionTable::IsQueue(partition) ? context_->CountIndexesInDoubt() : 0;
  }
  // Whether the volume has anything of it.
  bool HasRecords(PartitionId partition) const;
  // Of the mailboxes' state machine, which applies in their order and in its own time. Queues apply at once.
  std::uint64_t entries_given() const { return entries_given_; }
  std::uint64_t entries_applied() const { return entries_applied_; }

  // --- For a member whose log begins later than that of the others ---
  // The pieces of the snapshot in force that the state machine wrote. One that is read after the next snapshot came is
  // gone.
  std::vector<mffs::Location> StateOf(PartitionId partition) const;
  // Puts the snapshots in force that are written.
  async::Task<base::Result<>> Checkpoint() { return context_->volume->Checkpoint(); }
  async::Task<base::Result<std::string>> ReadPiece(PartitionId partition, mffs::Location place);
  // While no snapshot of it is on its way.
  std::unique_ptr<StateInstall> Install(PartitionId partition, ChangeBodies change_bodies) {
    return std::make_unique<StateInstall>(context_, partition, std::move(change_bodies));
  }

  // --- For a copy that goes on although others, which may have come further, are lost ---
  // The next entry comes behind `index`. All are applied, and none may be written until a snapshot that reaches it is
  // in force: until then a start finds the log as it was.
  void SkipTo(PartitionId partition, Index index);

  // --- For a copy that is given up ---
  // Whether entries of it are on their way to the disk.
  bool IsWriting(PartitionId partition);
  // Releases the entries that are not applied, which no snapshot would ever end. None is being written.
  void DropUnapplied(PartitionId partition);
  // Records that nothing refers to stay live when the damaged replicas are erased: they may be a real loss.
  void KeepOrphans() { context_->orphans = {}; }

  // A mail in parts of that name is here, or is being written.
  bool Knows(BodyId id) const { return context_->open_bodies->Contains(id) || context_->part_bodies.Contains(id); }
  // None of its records was given up.
  bool HasMail(const BodyRef& body) const;
  // For a mail in parts that a later entry has given up before a member got it: its name and size, and no bytes.
  Body WithoutBytes(BodyId id, std::uint64_t size_bytes, std::vector<Extent> parts);

  // Nullptr: there is no such partition.
  const Partition* Of(PartitionId partition) { return context_->partitions.Find(partition); }

  // Answers who proposed it, unless that was done. Posted, so that the proposer does not go on inside.
  static void Answer(const async::Executor& executor, const ReplicaEntryPtr& entry, base::Result<Committed> result);

  // Returns when nothing is being written.
  async::Task<void> Stop();

 private:
  // One call of Write().
  struct Writing {
    std::size_t left = 0;
    std::vector<ReplicaEntryPtr> replaced;
    std::vector<ReplicaEntryPtr> held;         // Until the first one is durable.
    std::function<void(base::Result<>)> done;  // Empty once it was called.
  };

  // What is there from `first` on.
  std::vector<ReplicaEntryPtr> TakeFrom(Partition* partition, Index first);
  void Append(Partition* partition, const ReplicaEntryPtr& entry, const std::shared_ptr<Writing>& writing);
  void Submit(ReplicaEntry* entry);
  void AppendDone(ReplicaEntry* entry, const std::shared_ptr<Writing>& writing, base::Result<mffs::Location> result);
  void ApplyOne(Partition* partition, const ReplicaEntryPtr& entry);
  void Release(const ReplicaEntry& entry);
  // Returns the error of `record`, if it is one.
  base::Result<> NoteDamage(PartitionId partition, const DamagedRecord& damaged,
                            const base::Result<mffs::Record>& record);

  Context* context_;
  Proposals* proposals_;
  std::size_t writes_ = 0;
  std::uint64_t entries_given_ = 0;
  std::uint64_t entries_applied_ = 0;
  std::uint32_t appends_since_floor_ = 0;
  async::Notifier ended_;
};

}  // namespace replog
