#include "store/blobs/blob_rows.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include <rocksdb/db.h>

#include "store/index/account_rows.h"
#include "store/index/queries.h"
#include "store/log/changeset.h"
#include "store/log/entry_fields.h"

namespace store {
namespace {

constexpr std::size_t kBlobUseOffset = kFieldsOffset + 4;
constexpr std::size_t kBlobKeyBytes = kBlobUseOffset + 1 + 8;

bool IsBlobUse(std::uint8_t byte) {
  return byte <= std::to_underlying(LastOf(BlobUse()));
}

// A failure of the index latches the changeset.
std::vector<ListedBlob> BlobsOfAccount(Changeset& changes, replog::PartitionId partition, std::uint32_t account) {
  const std::unique_ptr<rocksdb::Iterator> rows(changes.db().NewIterator(rocksdb::ReadOptions()));
  base::Result<std::vector<ListedBlob>> blobs = ListBlobs(rows.get(), BlobsKey(partition, account));
  if (!blobs) changes.Fail(blobs.error());
  return std::move(blobs).value_or(std::vector<ListedBlob>());
}

void DropBlob(Changeset& changes, replog::PartitionId partition, const ListedBlob& blob) {
  changes.Delete(BlobKey(partition, blob.name));
  changes.DropReference(partition, blob.row.body);
}

// The oldest uploads give way (RFC 8620 §6). False: there is no room, and nothing was dropped.
bool MakeRoomForBlob(Changeset& changes, replog::PartitionId partition, const PutBlobEntry& entry,
                     std::uint64_t size_bytes) {
  if (size_bytes > entry.bytes_max || entry.count_max == 0) return false;
  std::vector<ListedBlob> others = BlobsOfAccount(changes, partition, entry.name.account);
  std::erase_if(others, [&entry](const ListedBlob& blob) { return blob.name.use != entry.name.use; });
  std::ranges::sort(others, std::greater(),
                    [](const ListedBlob& blob) { return std::pair(blob.row.created, blob.name.id); });
  std::uint64_t bytes = size_bytes;
  for (const ListedBlob& blob : others) bytes += blob.row.size_bytes;
  while (others.size() >= entry.count_max || bytes > entry.bytes_max) {
    if (entry.name.use != BlobUse::kUpload) return false;
    DropBlob(changes, partition, others.back());
    bytes -= others.back().row.size_bytes;
    others.pop_back();
  }
  return true;
}

}  // namespace

void BlobName::Write(base::Encoder& out) const {
  out.Varint(account);
  out.U8(std::to_underlying(use));
  out.U64(id);
}

bool BlobName::Read(base::Decoder& in) {
  if (!ReadU32(in, account)) return false;
  use = static_cast<BlobUse>(in.U8());
  id = in.U64();
  return in.ok() && IsBlobUse(std::to_underlying(use));
}

void BlobRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).PutAll(std::tie(created, size_bytes, body));
}

bool BlobRow::DecodeFrom(std::string_view in) {
  base::FieldReader reader(in);
  reader.GetAll(std::tie(created, size_bytes, body));
  return reader.AtEnd();
}

RowKey BlobsKey(replog::PartitionId partition, std::uint32_t account) {
  return RowKey(partition, RowKind::kBlob).U32(account);
}

RowKey BlobKey(replog::PartitionId partition, const BlobName& name) {
  return BlobsKey(partition, name.account).Text(std::string(1, static_cast<char>(name.use))).U64(name.id);
}

bool IsBlobRow(std::string_view key, std::string_view value) {
  return key.size() == kBlobKeyBytes - kKindOffset &&
         IsBlobUse(static_cast<std::uint8_t>(key[kBlobUseOffset - kKindOffset])) && BlobRow().DecodeFrom(value);
}

base::Result<std::vector<ListedBlob>> ListBlobs(rocksdb::Iterator* rows, const RowKey& prefix) {
  std::vector<ListedBlob> blobs;
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
    const std::string_view key = rows->key().ToStringView();
    ListedBlob& blob = blobs.emplace_back();
    if (key.size() != kBlobKeyBytes || !blob.row.DecodeFrom(rows->value().ToStringView()))
      return ReadView::UnreadableRow();
    blob.name = {KeyU32(key, kFieldsOffset), static_cast<BlobUse>(key[kBlobUseOffset]),
                 KeyU64(key, kBlobUseOffset + 1)};
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return blobs;
}

void PutBlobEntry::Write(base::Encoder& out) const {
  name.Write(out);
  out.I64(time_us);
  out.Varint(count_max);
  out.Varint(bytes_max);
}

bool PutBlobEntry::Read(base::Decoder& in) {
  if (!name.Read(in)) return false;
  time_us = in.I64();
  if (!ReadU32(in, count_max)) return false;
  bytes_max = in.Varint();
  return in.ok();
}

void RemoveBlobsEntry::Write(base::Encoder& out) const {
  out.Varint(names.size());
  for (const BlobName& name : names) name.Write(out);
}

bool RemoveBlobsEntry::Read(base::Decoder& in) {
  const std::uint64_t count = in.Varint();
  if (!in.ok() || count > kBlobsMax) return false;
  names.resize(count);
  if (!std::ranges::all_of(names, [&in](BlobName& name) { return name.Read(in); })) return false;
  // A name that came twice would drop two references to its body.
  return std::ranges::adjacent_find(names, std::greater_equal()) == names.end();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const PutBlobEntry& entry,
                                const replog::BodyRef& body) {
  RETURN_IF_ERROR(changes.Flush());
  const auto release = [&](base::Result<std::string> outcome) {
    changes.AddBody(body, partition, 0);
    return outcome;
  };
  const RowKey key = BlobKey(partition, entry.name);
  if (!changes.Get(RowKey(partition, RowKind::kAccount).U32(entry.name.account))) return release(NoAccount());
  if (changes.Get(key)) return release(std::string());
  if (!MakeRoomForBlob(changes, partition, entry, body.size_bytes))
    return release(base::Error(base::Errc::kLimit, "the account has no room for this blob"));
  changes.PutRow(key, BlobRow{.created = base::WallTimeOf(entry.time_us),
                              .size_bytes = body.size_bytes,
                              .body = body.empty() ? 0 : body.id.value()});
  changes.AddBody(body, partition, 1);
  return std::string();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const RemoveBlobsEntry& entry) {
  for (const BlobName& name : entry.names) {
    if (const auto row = changes.GetRow<BlobRow>(BlobKey(partition, name))) DropBlob(changes, partition, {name, *row});
  }
  return std::string();
}

void DropBlobs(Changeset& changes, replog::PartitionId partition, std::uint32_t account) {
  for (const ListedBlob& blob : BlobsOfAccount(changes, partition, account)) DropBlob(changes, partition, blob);
}

}  // namespace store
