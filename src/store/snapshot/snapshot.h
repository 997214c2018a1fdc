// Snapshots of a partition: its rows as pieces, and back. docs/format/store.md "Snapshots".
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <rocksdb/db.h>

#include "base/result.h"
#include "replog/types.h"
#include "store/index/row_file.h"
#include "store/log/changeset.h"
#include "store/snapshot/piece_cutter.h"
#include "store/snapshot/piece_packer.h"

namespace store {

// Reads the rows of one partition as of its construction, piece by piece.
// Thread: constructed on the apply worker; NextPiece() and the destructor on any one thread at a time. Borrows the
// database. Rows that are only of use to one index (the release journal, list fields), or whose deletion merely lags
// (settled and expired delivery ids), are left out: equal states give equal pieces.
class SnapshotRows {
 public:
  // `before`: of the snapshot in force, whose pieces are kept where they still say the same.
  SnapshotRows(rocksdb::DB* db, replog::PartitionId partition, const PartitionRow& state, PieceMarks before = {});
  ~SnapshotRows();
  SnapshotRows(const SnapshotRows&) = delete;
  SnapshotRows& operator=(const SnapshotRows&) = delete;

  // The index that the rows include.
  replog::Index reached() const { return replog::Index(state_.index); }

  // The next piece that must be written. Empty text: there is none behind those that are kept, as far as it looked.
  base::Result<std::string> NextPiece();
  // Pieces of the snapshot before that come in front of the one that NextPiece() gave last.
  std::vector<std::size_t> TakeKept() { return std::exchange(kept_, {}); }
  // There is no more.
  bool ended() const { return ended_ && !cutter_.has_piece(); }
  // Of the new snapshot, at its end.
  PieceMarks TakeMarks() { return cutter_.TakeMarks(); }

 private:
  // Until there is a piece.
  base::Result<> ReadRows();
  // From `next_key_` on, until there is a piece or none of that kind is left.
  void ReadMessages(rocksdb::Iterator& rows);
  void ReadOthers(rocksdb::Iterator& rows);
  // True: there is a piece.
  bool Add(std::string_view key, std::string_view value);
  void ReadWatermarks(rocksdb::Iterator& rows);
  bool IsLeftOut(std::string_view key, std::string_view value);

  rocksdb::DB* db_;
  replog::PartitionId partition_;
  PartitionRow state_;
  const PieceMarks before_;
  PieceCutter cutter_;
  std::vector<std::size_t> kept_;
  const rocksdb::Snapshot* snapshot_;
  std::string next_key_;
  bool has_messages_ = false;  // All of them were read.
  bool ended_ = false;
  std::unordered_map<std::uint32_t, Watermark> watermarks_;
};

// Puts a snapshot's pieces into the index, those of a large partition as ready files. Thread: the apply worker.
class SnapshotLoader {
 public:
  // The partition's rows go first. Nothing counts as applied until End.
  void Begin(Changeset& changes, replog::PartitionId partition);
  base::Result<> Load(Changeset& changes, std::string_view piece);
  base::Result<> End(Changeset& changes);

 private:
  void Put(Changeset& changes, const RowKey& key, std::string_view value);
  base::Result<> IngestFile(Changeset& changes);

  replog::PartitionId partition_;
  std::uint64_t put_bytes_ = 0;       // Of the partition's rows, by the batch.
  std::unique_ptr<RowFile> file_;     // Of those that follow.
  std::optional<std::string> state_;  // The partition's own row: written last.
};

}  // namespace store
