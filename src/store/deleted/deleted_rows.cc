#include "store/deleted/deleted_rows.h"

#include <memory>
#include <tuple>
#include <utility>

#include <rocksdb/db.h>

#include "store/flags.h"
#include "store/log/entries.h"

namespace store {
namespace {

bool ReadFields(std::string_view text, auto&& fields) {
  base::FieldReader in(text);
  in.GetAll(fields);
  return in.AtEnd();
}

Usage UsageOfItem(const DeletedItem& item) {
  return {.bytes = item.size_bytes, .mails = IsMessage(item.kind) ? 1u : 0u};
}

}  // namespace

void DeletedRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).PutAll(std::tie(item, body, prefix));
}

bool DeletedRow::DecodeFrom(std::string_view in) {
  return ReadFields(in, std::tie(item, body, prefix));
}

void DeletedSummaryRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).PutAll(std::tie(number_next, usage.bytes, usage.mails));
}

bool DeletedSummaryRow::DecodeFrom(std::string_view in) {
  return ReadFields(in, std::tie(number_next, usage.bytes, usage.mails));
}

void KeptMailboxRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).PutAll(std::tie(account, deleted_at, name));
}

bool KeptMailboxRow::DecodeFrom(std::string_view in) {
  return ReadFields(in, std::tie(account, deleted_at, name));
}

bool IsDeletedRow(std::string_view key, std::string_view value) {
  constexpr std::size_t kSummaryKeyBytes = kDeletedNumberOffset - kKindOffset;
  if (key.size() == kSummaryKeyBytes) return DeletedSummaryRow().DecodeFrom(value);
  DeletedRow row;
  return key.size() == kSummaryKeyBytes + 4 && row.DecodeFrom(value) &&
         row.item.number == KeyU32(key, kSummaryKeyBytes);
}

DeletedRow DeletedRowOf(DeletedItem place, std::uint32_t uid, const MessageRow& message,
                        const std::vector<std::string>& keywords) {
  place.uid = uid;
  place.flags = NamedFlags(message.system, message.keywords, keywords);
  place.internal_date = base::WallTimeOf(message.date_us);
  place.size_bytes = message.size_bytes;
  return {.item = std::move(place), .body = message.body, .prefix = std::string(message.prefix)};
}

DeletedRows::DeletedRows(Changeset* changes, replog::PartitionId partition, std::uint32_t account)
    : changes_(changes),
      partition_(partition),
      key_(DeletedKey(partition, account)),
      summary_(changes->GetRow<DeletedSummaryRow>(key_).value_or(DeletedSummaryRow())) {}

std::uint32_t DeletedRows::Add(DeletedRow row) {
  row.item.number = summary_.number_next;
  // The first rows are long gone when an account has deleted four billion messages.
  summary_.number_next = row.item.number == UINT32_MAX - 1 ? 1 : row.item.number + 1;
  summary_.usage += UsageOfItem(row.item);
  is_changed_ = true;
  changes_->PutRow(RowKey(key_).U32(row.item.number), row);
  return row.item.number;
}

std::optional<DeletedRow> DeletedRows::Find(std::uint32_t number) {
  return changes_->GetRow<DeletedRow>(RowKey(key_).U32(number));
}

void DeletedRows::Take(const DeletedRow& row) {
  summary_.usage -= UsageOfItem(row.item);
  is_changed_ = true;
  changes_->Delete(RowKey(key_).U32(row.item.number));
}

void DeletedRows::Forget(const DeletedRow& row) {
  Take(row);
  changes_->DropReference(partition_, row.body);
}

void DeletedRows::Write() {
  if (is_changed_) changes_->PutRow(key_, summary_);
}

bool PurgeDeletedRows(Changeset& changes, replog::PartitionId partition, std::uint32_t account) {
  const RowKey key = DeletedKey(partition, account);
  if (!changes.Get(key).has_value()) return true;
  DeletedRows deleted(&changes, partition, account);
  const std::unique_ptr<rocksdb::Iterator> rows(changes.db().NewIterator(rocksdb::ReadOptions()));
  std::uint32_t purged = 0;
  for (rows->Seek(RowKey(key).U32(0).text()); rows->Valid() && rows->key().starts_with(key.text()); rows->Next()) {
    if (purged++ == kPurgeStep) {
      deleted.Write();
      return false;
    }
    DeletedRow row;
    if (!row.DecodeFrom(rows->value().ToStringView())) {
      changes.Fail(base::Error(base::Errc::kCorrupt, "a row of deleted mail in the index cannot be read"));
      return true;
    }
    deleted.Forget(row);
  }
  if (!rows->status().ok()) changes.Fail(ToError(rows->status(), "read the index"));
  changes.Delete(key);
  return true;
}

}  // namespace store
