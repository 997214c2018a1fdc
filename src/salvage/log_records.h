// LogRecords: which records of the partition logs a scan of a volume has found, and where.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mail/envelope/class.h"
#include "mffs/check/volume_check.h"
#include "mffs/finding.h"
#include "mffs/read/record_reader.h"
#include "replog/format.h"
#include "replog/found_records.h"
#include "replog/moved_places.h"
#include "replog/packing/extent_record.h"
#include "replog/replicator.h"
#include "salvage/chunk_records.h"

namespace salvage {

// One entry's record. Of several with one key the best comes first: live before released, readable before damaged.
struct EntryPlace {
  replog::PartitionId partition;
  replog::Index index;
  replog::Epoch epoch;
  replog::BodyId body;
  std::uint64_t mail_bytes = 0;
  mffs::Lsn lsn;
  mffs::Location place;
  std::uint8_t type = 0;
  mail::Class cls = mail::Class::kNormal;
  bool has_mail = false;
  bool in_parts = false;
  bool is_readable = false;
  bool is_live = false;
};

// One part of a mail in parts.
struct PartPlace {
  replog::BodyId body;
  std::uint32_t part = 0;
  std::uint32_t bytes = 0;
  std::uint32_t checksum = 0;
  mffs::Location place;
  bool is_readable = false;
  bool is_live = false;
};

struct SnapshotPlace {
  replog::PartitionId partition;
  replog::Index reached;
  replog::Epoch epoch;
  mffs::Location place;
  mffs::Lsn lsn;
  std::uint64_t key_epoch = 0;  // The epoch that was led when it was written: its pieces have the same.
  std::string head{};           // Of one that is not readable.
  bool is_readable = false;
  bool is_live = false;
};

// A live piece of a snapshot.
struct PiecePlace {
  replog::PartitionId partition;
  std::uint64_t key_epoch = 0;
  std::uint64_t number = 0;
  std::uint32_t bytes = 0;
  replog::PieceKind kind = replog::PieceKind::kStateMachine;
  mffs::Location place;
  mffs::Lsn lsn;
  bool is_readable = false;
};

// The fields of an entry that lie behind its mail, read without that: they may be whole where the record is not.
// Nothing: they are damaged too.
async::Task<std::optional<std::string>> ReadMeta(const mffs::RecordReader* reader, mffs::Location place,
                                                 replog::EntryHead head);

// Add() everything, then Finish(), then ask. Thread: one.
// Memory: 88 bytes an entry, 48 a part, and ChunkRecords; past `records_max` nothing is added and Finish() fails.
class LogRecords {
 public:
  struct Options {
    std::uint64_t records_max = 20'000'000;
    // Gets what the log's own checksums tell. If it is null, packed mail is not unpacked to verify it.
    mffs::Findings* findings = nullptr;
    bool with_released = false;  // They count as live ones: which are needed, the logs tell better than a checkpoint.
    // Records with shared chunks that Finish() has verified; may be empty.
    std::function<void(std::uint64_t done, std::uint64_t total)> progress{};
  };
  explicit LogRecords(Options options) : options_(std::move(options)) {}

  // Anything but records of the log is passed over.
  void Add(mffs::CheckedRecord record);
  // Verifies mail with shared chunks, and reads what else can be had of damaged entries.
  // Errors: kNoSpace (too many records).
  async::Task<base::Result<>> Finish(const mffs::RecordReader* reader);

  // --- After Finish() ---
  // The log's state in the volume's checkpoint, and whether live records are lost. Of a cluster's node these tell what
  // a copy may lack though nothing is lost.
  void NoteCheckpoint(const replog::OwnerState& state, bool has_damage);
  // The node has given that copy up. Its records can be read until their segments are used again, one by one.
  bool IsErased(replog::PartitionId partition) const { return erased_.contains(partition); }
  bool is_of_cluster() const { return is_of_cluster_; }
  std::vector<replog::PartitionId> Partitions() const;
  // By index, then epoch, the highest first.
  std::span<const EntryPlace> EntriesOf(replog::PartitionId partition) const;
  std::span<const EntryPlace> entries() const { return entries_; }
  // The same of one index.
  std::span<const EntryPlace> PlacesOf(replog::PartitionId partition, replog::Index index) const;
  // The entry in whose record the mail lies; nullptr: not found. `hint` decides between epochs; it may be nowhere.
  const EntryPlace* FindMail(replog::PartitionId partition, replog::BodyId body, const mffs::Location& hint) const;
  // The entry that a mail in parts came with; nullptr: not found.
  const EntryPlace* FindEntryOfParts(replog::BodyId body) const;
  std::span<const PartPlace> PartsOf(replog::BodyId body) const;
  const PartPlace* FindPart(replog::BodyId body, std::uint32_t part) const;
  std::span<const PartPlace> parts() const { return parts_; }
  // Ends of snapshots, the one that reaches furthest first.
  std::vector<SnapshotPlace> SnapshotsOf(replog::PartitionId partition) const;
  std::span<const PiecePlace> pieces() const { return pieces_; }
  const ChunkRecords& chunks() const { return chunks_; }
  const replog::MovedPlaces& moved() const { return moved_; }
  // The highest index that must be here, by what some live entry knew to be committed, and by NoteCheckpoint().
  replog::Index CommittedOf(replog::PartitionId partition) const;
  // Of an entry whose record is damaged behind its head.
  std::optional<std::string_view> HeadOf(const EntryPlace& entry) const;
  // Of the entry or the part at this place, if it is damaged behind its head. A view into this object.
  std::optional<replog::ExtentHead> DamagedExtentAt(const mffs::Location& place) const;
  // The fields of an entry with this head, and this body if its record is whole. Empty: they are lost.
  std::string_view MetaOf(const EntryPlace& entry, const replog::EntryHead& head, std::string_view body) const;

 private:
  struct DamagedHead {
    mffs::RecordKey key;
    std::string bytes;
  };
  using EntryKey = std::pair<std::uint32_t, std::pair<std::uint64_t, std::uint64_t>>;
  static EntryKey KeyOf(const EntryPlace& entry) {
    return {entry.partition.value(), {entry.index.value(), entry.epoch.value()}};
  }
  void AddEntry(const mffs::CheckedRecord& record);
  void AddPart(const mffs::CheckedRecord& record);
  // Notes its chunks. Returns whether it is readable and, as far as can be told without them, has the right bytes.
  bool AddExtent(const mffs::CheckedRecord& record);
  void AddChunk(const mffs::CheckedRecord& record);
  async::Task<void> VerifyReferrers(const mffs::RecordReader* reader);
  void AddPiece(const mffs::CheckedRecord& record);
  void AddMove(const mffs::CheckedRecord& record);
  bool HasRoom();
  void Report(const mffs::CheckedRecord& record, std::string_view what);

  Options options_;
  std::vector<EntryPlace> entries_;
  std::vector<PartPlace> parts_;
  std::vector<SnapshotPlace> snapshots_;
  std::vector<PiecePlace> pieces_;
  std::vector<std::pair<replog::BodyId, std::uint32_t>> entries_of_parts_;  // Body -> position in entries_.
  ChunkRecords chunks_;
  std::map<mffs::Location, DamagedHead> damaged_heads_;  // By place: a plain and a packed copy have different heads.
  std::map<EntryKey, std::string> damaged_metas_;  // Of those with their fields behind the mail: what can be read.
  std::map<replog::PartitionId, replog::Index> committed_;
  std::set<replog::PartitionId> kept_;  // Those with an entry or a snapshot that is not released.
  std::set<replog::PartitionId> erased_;
  replog::MovedPlaces moved_;
  std::uint64_t left_out_ = 0;
  bool is_of_cluster_ = false;
};

inline bool IsQueue(replog::PartitionId partition) {
  return partition >= replog::kFirstQueuePartition;
}

}  // namespace salvage
