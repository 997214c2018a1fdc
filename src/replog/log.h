// Log: all partition logs of a node over one volume. Ordered, durable entries with an epoch and a commit rule, after
// PacificA (Lin et al., 2008). In a cluster a Replicator decides their order; queue and store see no difference.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/one_shot.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/result.h"
#include "mffs/volume.h"
#include "mffs/write/buffer_pool.h"
#include "replog/body.h"
#include "replog/guest.h"
#include "replog/replicator.h"
#include "replog/small_body.h"
#include "replog/state_machine.h"
#include "replog/types.h"

namespace async {
class WorkerPool;
}  // namespace async

namespace replog {

class ChunkIndex;
class ChunkStore;
class Converter;
class Pins;
class ProposalGate;
class ReplicaLog;
class SharedMessages;

// An entry to propose.
struct Draft {
  std::uint8_t type = 0;  // The state machine's, not 0.
  mail::Class cls = mail::Class::kNormal;
  mffs::Stream stream = mffs::Stream::kMailbox;
  mffs::Need need = mffs::Need::kNew;
  std::string meta;  // At most meta_bytes_max.
  Body body;         // Empty for an entry without.
};

// What became of a proposal.
struct Committed {
  Epoch epoch;
  Index index;
  BodyRef body;
  std::string applied;  // The text of StateMachine::Apply's done; empty from ProposeCommitted.
};

// The last entry of a partition's log.
struct LogEnd {
  Epoch epoch;
  Index index;
};

// What the log needs of whoever decides epochs; the local coordinator, a file, implements it
// above. Fault model: may be slow or fail; the log then does not lead the partition.
class Coordinator {
 public:
  virtual ~Coordinator() = default;
  // A new epoch for this process to lead `partition` in: max(record, own log) + 1, stored before it is returned.
  virtual async::Task<base::Result<Epoch>> TakeEpoch(PartitionId partition, Epoch own_log) = 0;

  // Whether a log that ends so is what this node has made of the partition. False: the volume was put back from a copy,
  // or comes from elsewhere, so what was said in the name of entries that are gone may be said again. It stays false
  // until NoteEnds. At start, before TakeEpoch.
  virtual bool IsOwnLog(PartitionId, LogEnd) { return true; }
  // The logs are durable up to here, and go on from here.
  virtual async::Task<base::Result<>> NoteEnds(std::vector<std::pair<PartitionId, LogEnd>>) {
    co_return base::Result<>();
  }
};

struct LogOptions {
  std::uint32_t mailbox_partitions = 256;
  std::uint32_t queue_partitions =
      kPartitionsOfAQueue;  // Of the site. With a replicator those of nodes come beside them.
  std::uint32_t meta_bytes_max = 256u << 10;
  std::uint32_t proposals_pending_max = 65'536;   // In flight, all partitions; past it kBusy.
  std::uint64_t snapshot_after_bytes = 8u << 20;  // Tail bytes (heads, and 128 for each row of entries that write
                                                  // many) of a partition that make it due, and at least the size of its
                                                  // last snapshot.
  std::uint64_t snapshot_after_lsns = 1'000'000;  // Or its tail begins so far back; sooner if its state is small.
  std::uint64_t replay_entries_max =
      20'000;  // All partitions, with those rows: past it tails that outweigh their partition's last
               // snapshot are cut, so that a restart replays few entries.
  std::uint64_t partition_tail_max = 100'000;  // Entries of one partition, past which it is due, whatever it costs.
  std::uint64_t tail_entries_max = 1'000'000;  // All partitions: past it the longest tails are cut by snapshots.
  std::uint64_t releasable_bytes_max = 256u << 20;  // All partitions: records that only the log itself still needs; at
                                                    // least 1/64 and at most 1/16 of the volume.
  mffs::ProgressHook progress;                      // Told by Recover() ("partitions", then "entries"); may be empty.
  Replicator* replicator = nullptr;  // Borrowed; of a node in a cluster. Null: this node has its partitions alone.
  Guest* guest = nullptr;  // Borrowed; outlives the log. Null: what a guest has left in the volume stays as it is.
  std::uint64_t body_cache_bytes_max = 128u << 20;  // Of the pool, for queued mail that is in memory and on disk.
  // Whether mail may be compressed and shared (ChunkStore::MayPack). Packed mail is always read.
  bool packs = false;
  bool converts_mail = false;  // Whether new mail that was written plain is packed in the background.
  // Borrowed; outlives the log. Null: the log keeps an index in memory, and builds it at each start.
  ChunkIndex* chunk_index = nullptr;
  // For compression and hashing; borrowed. Null: they run on the log's shard, which keeps simulations deterministic.
  async::WorkerPool* workers = nullptr;
  std::chrono::milliseconds sweep_interval{10'000};  // Between two sweeps for unused chunks, while there is room.
  std::uint64_t chunk_cache_bytes_max = 32u << 20;   // Of chunks and extents that were unpacked for reads.
};

// What a read of a mail may bring into memory beside it.
enum class Prefetch : std::uint8_t {
  kNone,
  kNeighbours,  // Small mails of the queue that lie behind it: they will be asked for next.
};

// Where the time of Recover() went.
struct RecoverTimes {
  std::chrono::milliseconds scan{};       // Heads of the records behind the last checkpoint.
  std::chrono::milliseconds snapshots{};  // Those in force, read and loaded where the state machine lacks them.
  std::chrono::milliseconds replay{};     // Entries handed to the state machines.
  std::chrono::milliseconds lead{};       // Epochs taken, and their first entries written.
  std::chrono::milliseconds apply{};      // The state machines' own catching up.
};

struct LogStatus {
  std::uint64_t entries_committed = 0;
  std::uint64_t proposals_pending = 0;
  std::uint64_t snapshots_written = 0;
  std::uint64_t snapshot_bytes_written = 0;
  std::uint64_t replayed_entries = 0;
  std::uint64_t damaged_entries = 0;      // Left out at the start (docs/design/storage.md, "Damaged log entries").
  std::uint64_t mail_records_mended = 0;  // With bytes from another node.
  std::uint64_t tail_entries = 0;         // Above the snapshots, all partitions.
  std::uint64_t body_cache_bytes = 0;
  std::uint64_t bodies_from_memory = 0;  // Reads of a mail, or of a piece of it.
  std::uint64_t bodies_from_disk = 0;
};

// Thread: one shard, the volume's. Borrows volume, pool, clock, coordinator and state machines, which outlive it.
// Life: construct, Recover(), then propose; Stop() before destruction and before Volume::Close().
class Log final : private mffs::RecordOwner {
 public:
  Log(async::Executor executor, mffs::Volume* volume, mffs::BufferPool* pool, Coordinator* coordinator,
      LogOptions options);
  ~Log() override;

  // Loads snapshots, replays entries in order into the state machines (`mailboxes` for the mailbox partitions, `queues`
  // for the queue partitions), takes an epoch for each partition with entries (others take it with their first
  // proposal), starts the volume. Entries that rot has taken are left out where that is safe, and named in the log.
  // Errors: kCorrupt (what is damaged cannot be left out, and what to do), kIo.
  async::Task<base::Result<>> Recover(StateMachine* mailboxes, StateMachine* queues);

  // Mailbox partitions of which this node, or another one, may have had a longer log (Coordinator::IsOwnLog). Until
  // Recover returns.
  const std::vector<PartitionId>& PutBack() const;

  // Address -> slot -> partition. The hash (version 1: CRC-32C of the canonical address, its high 16 bits) and the slot
  // ranges are part of the format.
  PartitionId MailboxPartitionOf(std::string_view canonical_address) const;
  std::uint32_t mailbox_partition_count() const;
  std::uint32_t queue_partition_count() const;
  PartitionId QueuePartition(std::uint32_t n) const;  // n < queue_partition_count().

  // Whether a body of this size may be started now: kNoSpace, kReadOnly, kBusy.
  base::Result<> Admit(mffs::Stream stream, std::uint64_t bytes) const;
  // Only whether the volume has room. For a partition's leader, which may be a node that takes no mail from clients.
  base::Result<> CheckRoom(mffs::Stream stream, std::uint64_t bytes) const;

  // Whether what is to be done for the partition in the background is this node's to do, and can be written.
  bool Leads(PartitionId partition) const;

  // False during a rolling upgrade, while a node cannot apply entries of this type and version. They are refused then.
  bool AllNodesKnow(PartitionId partition, std::uint8_t type, std::uint8_t version = 1) const;

  // How many bytes would have to go so that another `percent` of the volume can be filled before it defers any mail.
  // What the next snapshots, or the end of a pin, will release counts as gone.
  std::uint64_t BytesOverMargin(std::uint64_t percent) const;
  // Makes those snapshots due now.
  void WantRoom();
  // Live bytes of the volume that are mail in mailboxes, and what cleaning has moved of other records.
  std::uint64_t MailboxBytes() const;

  // Durable on every member of the counted set (here: this volume), and applied.
  // Errors: kNoSpace, kBusy (nothing was written), kReadOnly, kIo (the outcome is unknown to the proposer until a
  // restart: it answers 451), or the error that Apply's done gave.
  async::Task<base::Result<Committed>> Propose(PartitionId partition, Draft draft);

  // The same, without waiting for the apply: returns as soon as the entry is committed. Reads that start later still
  // see it, because applies and reads of a partition keep their order (docs/design/storage.md, "Commit and apply").
  // For mail delivery.
  async::Task<base::Result<Committed>> ProposeCommitted(PartitionId partition, Draft draft);

  // Bytes of a body: [offset, offset + size) cut to the body's end. Checked. At most 1 MiB a call. Small mails of the
  // queue come from memory as long as there is room for them.
  async::Task<base::Result<std::string>> ReadBody(BodyRef body, std::uint64_t offset, std::uint64_t size,
                                                  Prefetch prefetch = Prefetch::kNone);

  // The same of a mail that `partition` keeps. In a cluster what is damaged here comes from another node, and is
  // written anew.
  async::Task<base::Result<std::string>> ReadOrMendBody(PartitionId partition, BodyRef body, std::uint64_t offset,
                                                        std::uint64_t size, Prefetch prefetch = Prefetch::kNone);
  // For another member, whose own copy is damaged. Errors: as ReadBody; kNotFound (no such mail is kept here).
  async::Task<base::Result<std::string>> Lend(MailPiece piece);

  // Many small mails at once, those that lie near each other with one read: `visit` gets the place in `bodies` and the
  // bytes of each, in any order, one after the other. Where it is much, one of `workers` checks and visits. What cannot
  // be read so is left out: ReadBody says why. The reads are tasks of `readers`, which is stopped before the log.
  async::Task<void> ReadSmallBodies(async::TaskGroup* readers, async::WorkerPool* workers,
                                    std::vector<SmallBody> bodies,
                                    std::function<void(std::size_t, std::string_view)> visit);

  // Where the replicator writes and applies entries, or comes in while the log runs.
  ReplicaLog& replicas();
  ChunkStore& chunks();
  Converter& converter();
  SharedMessages& shared_messages();
  // For the cut of a backup.
  ProposalGate& gate();
  Pins& pins();
  // For the classes of this module that are constructed outside the log (replog/engine.h).
  class Engine;
  Engine& engine() { return *engine_; }

  // A state machine needs these bytes no longer. Idempotent, also at replay.
  void ReleaseBody(PartitionId partition, const BodyRef& body);

  // Writes a snapshot of a partition and checkpoints: for tests, tools and clean shutdown.
  async::Task<base::Result<>> SnapshotNow(PartitionId partition);
  // The same, whole and without waiting for replicas that are behind. Afterwards the log needs no record of the entries
  // that were applied, but for mail that is kept. Errors: also kBusy (the replica is catching up).
  async::Task<base::Result<>> CutLog(PartitionId partition);
  // The last entry that was applied here, of each partition that has any.
  std::map<PartitionId, Index> AppliedIndexes() const;

  LogStatus Status() const;
  const RecoverTimes& recover_times() const;
  async::Task<void> Stop();

 private:
  async::Task<base::Result<>> Moved(std::vector<Move> moves) override;
  void Appended(const mffs::RecordView& record) override;
  async::Task<void> Mend(mffs::RecordKey key, mffs::Location place) override;
  CheckpointState TakeCheckpointState() override;
  void CheckpointDurable() override;

  friend class BodyWriter;
  friend class Body;
  std::unique_ptr<Engine> engine_;
};

}  // namespace replog
