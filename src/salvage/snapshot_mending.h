// SnapshotMender: makes the snapshot of a partition readable again where that loses nothing. docs/format/replog.md,
// "Repair"
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "mffs/finding.h"
#include "mffs/read/record_reader.h"
#include "mffs/write/append_task.h"
#include "queue/entry.h"
#include "replog/format.h"
#include "salvage/held_states.h"
#include "salvage/log_records.h"
#include "store/index/saved_index.h"

namespace salvage {

// What it does: a record that cleaning has moved, and whose note is lost, is found by its name. An end is made anew
// from its pieces if all of them are there; a list of mails in parts from the parts that nobody else names; a piece of
// a queue's state from the entries of its mails, whose deliveries then begin anew; a mailbox partition's whole snapshot
// from the index of the node, which is the only other place of its state. Whatever takes the place of a record stands
// in a note of moved records, as if cleaning had moved it; a snapshot from the index stands in the log's state.
//
// Thread: one shard. Borrows reader, records, index and findings. Mend() or Renew() for each partition, then the rest.
class SnapshotMender {
 public:
  struct Sources {
    const mffs::RecordReader* reader;
    const LogRecords* records;
    const store::SavedIndex* index;  // May be null.
    const HeldStates* held;          // Of the index.
    // Live records of which no trace is left. Any of them may be a piece.
    std::uint64_t lost_records;
  };
  SnapshotMender(Sources sources, mffs::Findings* findings)
      : reader_(sources.reader),
        records_(sources.records),
        index_(sources.index),
        held_(sources.held),
        lost_records_(sources.lost_records),
        findings_(findings) {}

  // Does nothing to a snapshot that is whole, or that it cannot mend.
  async::Task<void> Mend(replog::OwnerState::PartitionState saved);

  // The snapshot is made anew from the index, whether or not it is whole, or there is one: the log has lost entries
  // that came behind it, and the index has what they did.
  // False: it could not be made.
  async::Task<bool> Renew(replog::OwnerState::PartitionState saved);

  bool has_changed() const { return !notes_.empty() || !ends_.empty(); }
  // To be appended, and then what names them; `places` are those of all before, in their order.
  std::vector<mffs::OwnedRecord> TakeRecords() { return std::move(records_made_); }
  std::vector<mffs::OwnedRecord> Ends(std::span<const mffs::Location> places) const;
  std::vector<mffs::OwnedRecord> Notes(std::span<const mffs::Location> places) const;
  // Puts the snapshots that were made from the index into the log's state.
  void Amend(replog::OwnerState* state, std::span<const mffs::Location> places) const;
  // Of snapshots that were replaced as a whole.
  const std::vector<mffs::Location>& to_release() const { return to_release_; }

 private:
  struct Note {
    replog::PartitionId partition;
    replog::MovedRecord move;
    std::optional<std::size_t> made{};  // `to` is where this one of the records made will lie.
  };
  // An end that names records made.
  struct MadeEnd {
    replog::OwnerState::PartitionState saved;  // All but where the end lies.
    mffs::RecordKey key;
    replog::SnapshotEnd end;      // Its pieces are named when their places are known.
    std::size_t pieces_made = 0;  // The first of them.
    std::vector<replog::PieceKind> kinds;
  };
  struct Piece {
    replog::PiecePlace place;  // As the end names it, resolved.
    std::string body;
    bool is_readable = false;
  };
  // What is left of an end that is damaged: its name, or its head too.
  struct EndRemains {
    std::optional<std::uint64_t> key_epoch{};  // That of its pieces, but for those that it keeps of an older snapshot.
    std::optional<std::uint32_t> count{};      // Of its pieces.
    std::uint64_t bytes = 0;                   // Theirs, if `count` is known.
  };
  // The snapshot at hand.
  struct Snapshot {
    replog::OwnerState::PartitionState saved;
    std::uint64_t key_epoch = 0;
    std::vector<Piece> pieces;
    std::vector<Note> notes;
    std::vector<mffs::OwnedRecord> made;
    std::vector<MadeEnd> ends;
    std::vector<mffs::Location> to_release;
    bool repeats_deliveries = false;
    bool is_from_index = false;
    bool is_renewed = false;
  };

  async::Task<std::optional<replog::SnapshotEnd>> FindEnd(Snapshot* snapshot);
  async::Task<std::optional<replog::SnapshotEnd>> EndFromPieces(Snapshot* snapshot, mffs::Location end_place);
  EndRemains RemainsOf(const replog::OwnerState::PartitionState& saved, mffs::Location end_place) const;
  std::optional<std::vector<PiecePlace>> PiecesByNumber(replog::PartitionId partition, const EndRemains& remains) const;
  async::Task<void> LoadPieces(Snapshot* snapshot, const replog::SnapshotEnd* end);
  // False: a piece is lost for good, as far as the volume tells.
  async::Task<bool> MendPieces(Snapshot* snapshot);
  void Point(Snapshot* snapshot, const mffs::Record& record, mffs::Location from, mffs::Location to);
  static bool Names(const Snapshot& snapshot, const mffs::Location& place);
  async::Task<void> FindPiece(Snapshot* snapshot, std::size_t number);
  async::Task<std::optional<std::string>> Rebuild(const Snapshot* snapshot, std::size_t number);
  async::Task<std::optional<mffs::Record>> ReadPiece(replog::PartitionId partition, mffs::Location place);
  void Keep(Snapshot snapshot);
  void Report(const Snapshot& snapshot);
  // --- snapshot_rebuilding.cc ---
  // Those of a queue, which keeps pieces of older snapshots under their names: in the order of their mails. Nothing if
  // they are not one snapshot's.
  async::Task<std::optional<std::vector<PiecePlace>>> PiecesByMails(const replog::OwnerState::PartitionState* saved);
  async::Task<std::optional<std::string>> RebuildPartBodies(const Snapshot* snapshot);
  async::Task<std::optional<std::string>> RebuildQueuePiece(const Snapshot* snapshot, std::size_t number);
  async::Task<std::optional<queue::SavedMail>> MailOf(EntryPlace entry);
  // The mails in parts of the partition, as its lists say.
  static std::set<replog::BodyId> PartBodiesOf(const Snapshot& snapshot);
  // The same, as its state says; nothing if a piece of that is lost.
  static std::optional<std::set<replog::BodyId>> PartBodiesOfState(const Snapshot& snapshot);
  // --- snapshot_from_index.cc ---
  // False: there is no index, or it does not fit.
  async::Task<bool> TakeFromIndex(Snapshot* snapshot);
  async::Task<std::optional<std::vector<std::string>>> PartBodyLists(const Snapshot* snapshot);
  // A partition that has none yet gets one that reaches its first entry.
  void BeginSnapshots(Snapshot* snapshot) const;
  void Replace(Snapshot* snapshot, std::vector<std::pair<replog::PieceKind, std::string>> pieces);

  const mffs::RecordReader* reader_;
  const LogRecords* records_;
  const store::SavedIndex* index_;
  const HeldStates* held_;
  std::uint64_t lost_records_;
  mffs::Findings* findings_;
  std::vector<mffs::OwnedRecord> records_made_;
  std::size_t records_made_count_ = 0;
  std::vector<MadeEnd> ends_;
  std::vector<Note> notes_;
  std::vector<mffs::Location> to_release_;
};

// One note, or more, of moves of a partition. Marked as copies: a start takes their moves for complete.
std::vector<mffs::OwnedRecord> NotesOf(replog::PartitionId partition, const std::vector<replog::MovedRecord>& moves);

}  // namespace salvage
