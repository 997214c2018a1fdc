#include "store/snapshot/snapshot.h"

#include <memory>
#include <utility>

#include "store/index/index.h"
#include "store/index/quota_rows.h"

namespace store {

namespace {

// Pieces that one call of NextPiece finds unchanged: others wait for the thread that reads.
constexpr std::size_t kKeptAtOnceMax = 16;

// A file costs some syncs: a partition with fewer rows has none of its own.
constexpr std::uint64_t kPutBytesMax = 2u << 20;
constexpr std::uint64_t kFileBytesMax = 64u << 20;

}  // namespace

SnapshotRows::SnapshotRows(rocksdb::DB* db, replog::PartitionId partition, const PartitionRow& state, PieceMarks before)
    : db_(db),
      partition_(partition),
      state_(state),
      before_(std::move(before)),
      cutter_(&before_),
      snapshot_(db->GetSnapshot()),
      next_key_(RowKey(partition, RowKind::kMailbox).text()) {}

SnapshotRows::~SnapshotRows() {
  db_->ReleaseSnapshot(snapshot_);
}

base::Result<std::string> SnapshotRows::NextPiece() {
  for (;;) {
    while (cutter_.has_piece()) {
      CutPiece piece = cutter_.Take();
      if (!piece.text.empty()) return std::move(piece.text);
      kept_.push_back(piece.number);
    }
    if (ended_ || kept_.size() >= kKeptAtOnceMax) return std::string();
    RETURN_IF_ERROR(ReadRows());
  }
}

base::Result<> SnapshotRows::ReadRows() {
  rocksdb::ReadOptions options;
  options.snapshot = snapshot_;
  options.fill_cache = false;
  const std::unique_ptr<rocksdb::Iterator> rows(db_->NewIterator(options));
  if (!has_messages_) ReadMessages(*rows);
  if (rows->status().ok() && !cutter_.has_piece()) ReadOthers(*rows);
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  if (cutter_.has_piece()) return {};
  cutter_.End();
  ended_ = true;
  return {};
}

void SnapshotRows::ReadMessages(rocksdb::Iterator& rows) {
  const std::string prefix = RowKey(partition_, RowKind::kMailbox).text();
  for (rows.Seek(next_key_); rows.Valid() && rows.key().starts_with(prefix); rows.Next()) {
    const std::string_view key = rows.key().ToStringView();
    if (IsAmongFirstRows(key.substr(kKindOffset)) && Add(key, rows.value().ToStringView())) return;
  }
  has_messages_ = true;
  next_key_ = RowKey(partition_).text();
}

void SnapshotRows::ReadOthers(rocksdb::Iterator& rows) {
  const std::string prefix = RowKey(partition_).text();
  if (watermarks_.empty()) ReadWatermarks(rows);
  if (rows.status().ok()) rows.Seek(next_key_);
  while (rows.Valid() && rows.key().starts_with(prefix)) {
    const std::string_view key = rows.key().ToStringView();
    const std::string_view value = rows.value().ToStringView();
    if (IsAmongFirstRows(key.substr(kKindOffset))) {
      rows.Seek(EndOfPrefix(std::string(key.substr(0, kMailboxFieldsOffset))));
      continue;
    }
    if (!IsLeftOut(key, value) && Add(key, value)) return;
    rows.Next();
  }
}

bool SnapshotRows::Add(std::string_view key, std::string_view value) {
  cutter_.Add(key.substr(kKindOffset), value);
  if (cutter_.has_piece()) next_key_ = std::string(key) + '\0';
  return cutter_.has_piece();
}

void SnapshotRows::ReadWatermarks(rocksdb::Iterator& rows) {
  const std::string marks = RowKey(partition_, RowKind::kWatermark).text();
  for (rows.Seek(marks); rows.Valid() && rows.key().starts_with(marks); rows.Next()) {
    base::Decoder in(rows.value().ToStringView());
    Watermark mark;
    if (rows.key().size() != kFieldsOffset + 4 || !mark.DecodeFrom(in)) continue;
    watermarks_[KeyU32(rows.key().ToStringView(), kFieldsOffset)] = std::move(mark);
  }
}

bool SnapshotRows::IsLeftOut(std::string_view key, std::string_view value) {
  if (IsRowOfMailbox(key, MailboxRowKind::kListFields)) return true;
  if (IsDirectIdKey(key)) {
    return value.size() == sizeof(std::int64_t) && base::LoadLe<std::int64_t>(value.data()) < state_.ids_horizon_us;
  }
  switch (static_cast<RowKind>(key[kKindOffset])) {
    case RowKind::kRelease:
      return true;
    case RowKind::kQueuedId: {
      if (key.size() != kQueuedIdKeyBytes) return false;
      const auto mark = watermarks_.find(KeyU32(key, kFieldsOffset));
      return mark != watermarks_.end() && mark->second.IsSettled(KeyU64(key, kFieldsOffset + 4));
    }
    default:
      return false;
  }
}

void SnapshotLoader::Begin(Changeset& changes, replog::PartitionId partition) {
  partition_ = partition;
  state_.reset();
  file_.reset();
  put_bytes_ = 0;
  // Most often there is nothing: a range that is deleted would be looked at by all that follows.
  const std::string prefix = RowKey(partition).text();
  const std::unique_ptr<rocksdb::Iterator> rows(changes.db().NewIterator(rocksdb::ReadOptions()));
  rows->Seek(prefix);
  if (!rows->status().ok() || (rows->Valid() && rows->key().starts_with(prefix))) {
    changes.DeletePrefix(RowKey(partition));
  }
  changes.ForgetPartition(partition);
  // An entry may follow at once, which asks the database how far the partition is. What fails is kept in `changes`.
  base::Ignore(changes.Flush());
}

base::Result<> SnapshotLoader::Load(Changeset& changes, std::string_view piece) {
  base::Decoder in(piece);
  if (!IsKnownSnapshotVersion(in.U8())) {
    return base::Error(base::Errc::kUnsupported, "the snapshot of partition " + std::to_string(partition_.value()) +
                                                     " has another version: start the version that wrote it");
  }
  while (in.ok() && in.remaining() > 0) {
    const std::string_view key = in.Text();
    const std::string_view value = in.Text();
    if (!in.ok() || key.empty()) break;
    if (key[0] == static_cast<char>(RowKind::kPartition)) {
      state_ = value;
    } else {
      Put(changes, RowKey(partition_).Text(key), value);
    }
  }
  if (!in.AtEnd()) {
    return base::Error(base::Errc::kCorrupt,
                       "the snapshot of partition " + std::to_string(partition_.value()) + " cannot be read");
  }
  return changes.Flush();
}

// Rows come in one or two runs, each in the order of its keys.
void SnapshotLoader::Put(Changeset& changes, const RowKey& key, std::string_view value) {
  if (put_bytes_ >= kPutBytesMax) {
    if (file_ == nullptr) file_ = std::make_unique<RowFile>(&changes.db());
    const rocksdb::Status put = file_->Put(key.text(), value);
    if (put.ok() && file_->bytes() < kFileBytesMax) return;
    if (!put.ok() && !put.IsInvalidArgument()) return changes.Fail(ToError(put, "write to the index"));
    base::Ignore(IngestFile(changes));  // What fails is kept in `changes`.
    if (put.ok()) return;
    // The second run begins.
    put_bytes_ = 0;
  }
  put_bytes_ += key.text().size() + value.size();
  changes.Put(key, value);
}

base::Result<> SnapshotLoader::IngestFile(Changeset& changes) {
  if (file_ == nullptr) return {};
  RETURN_IF_ERROR(changes.Flush());
  const rocksdb::Status ingested = file_->Ingest();
  if (!ingested.ok()) changes.Fail(ToError(ingested, "write to the index"));
  return changes.Flush();
}

base::Result<> SnapshotLoader::End(Changeset& changes) {
  RETURN_IF_ERROR(IngestFile(changes));
  file_.reset();
  // Usage is counted anew: an older program wrote none, and a repair may have left mail out.
  RETURN_IF_ERROR(CountUsage(changes.db(), partition_, [&](std::uint32_t account, const Usage& usage) {
    const RowKey key = QuotaKey(partition_, account);
    QuotaRow row = changes.GetRow<QuotaRow>(key).value_or(QuotaRow());
    row.usage = usage;
    changes.PutRow(key, row);
  }));
  if (state_.has_value()) changes.Put(RowKey(partition_, RowKind::kPartition), *std::exchange(state_, std::nullopt));
  changes.ForgetPartition(partition_);
  return changes.Flush();
}

}  // namespace store
