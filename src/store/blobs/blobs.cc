#include "store/blobs/blobs.h"

#include <utility>
#include <vector>

#include "base/checked_clock.h"
#include "store/blobs/blob_rows.h"
#include "store/engine/engine.h"
#include "store/engine/stored_bytes.h"

namespace store {
namespace {

async::Task<base::Result<std::vector<ListedBlob>>> ListBlobsOf(MailStore::Engine* engine,
                                                               replog::PartitionId partition) {
  return engine->Scan(partition, [partition](const ReadView& view) {
    return ListBlobs(view.Iterate().get(), RowKey(partition, RowKind::kBlob));
  });
}

}  // namespace

async::Task<base::Result<>> Blobs::Put(AccountId account, NewBlob blob, replog::Body body) {
  const PutBlobEntry entry{.name = {NumberOf(account), blob.use, blob.id},
                           .time_us = base::MicrosOf(engine_->clock().WallNow()),
                           .count_max = kBlobsMax,
                           .bytes_max = blob.use == BlobUse::kUpload ? kUploadBytesMax : kOutgoingBytesMax};
  replog::Draft draft{.type = static_cast<std::uint8_t>(EntryType::kPutBlob),
                      .stream = kBlobStream,
                      .meta = EncodeEntry(entry),
                      .body = std::move(body)};
  CO_RETURN_IF_ERROR(co_await engine_->ProposeDraft(PartitionOf(account), std::move(draft)));
  co_return base::Result<>();
}

async::Task<base::Result<std::uint64_t>> Blobs::SizeOf(AccountId account, BlobUse use, std::uint64_t id) {
  const RowKey key = BlobKey(PartitionOf(account), {NumberOf(account), use, id});
  return engine_->Read(PartitionOf(account), [key](const ReadView& view) -> base::Result<std::uint64_t> {
    ASSIGN_OR_RETURN(const BlobRow row, view.GetRow<BlobRow>(key));
    return row.size_bytes;
  });
}

async::Task<base::Result<std::string>> Blobs::Read(AccountId account, BlobUse use, std::uint64_t id,
                                                   std::uint64_t offset, std::uint64_t size) {
  const replog::PartitionId partition = PartitionOf(account);
  const RowKey key = BlobKey(partition, {NumberOf(account), use, id});
  const auto find = [partition, key](const ReadView& view) -> base::Result<StoredBytes> {
    ASSIGN_OR_RETURN(const BlobRow row, view.GetRow<BlobRow>(key));
    if (row.body == 0) return StoredBytes();
    ASSIGN_OR_RETURN(BodyRow body, view.GetRow<BodyRow>(RowKey(partition, RowKind::kBody).U64(row.body)));
    return StoredBytes{.prefix = {}, .body = std::move(body.body)};
  };
  return ReadStoredBytes(engine_, partition, find, offset, size);
}

async::Task<base::Result<>> Blobs::Remove(AccountId account, BlobUse use, std::uint64_t id) {
  const RemoveBlobsEntry entry{.names = {{NumberOf(account), use, id}}};
  CO_RETURN_IF_ERROR(co_await engine_->Propose(PartitionOf(account), EntryType::kRemoveBlobs, entry));
  co_return base::Result<>();
}

async::Task<base::Result<std::uint64_t>> Blobs::CountBytes(replog::PartitionId partition) {
  ASSIGN_OR_CO_RETURN(const std::vector<ListedBlob> blobs, co_await ListBlobsOf(engine_, partition));
  std::uint64_t bytes = 0;
  for (const ListedBlob& blob : blobs) bytes += blob.row.size_bytes;
  co_return bytes;
}

async::Task<base::Result<>> Blobs::ExpireUploads(replog::PartitionId partition, std::chrono::hours age) {
  ASSIGN_OR_CO_RETURN(const std::vector<ListedBlob> blobs, co_await ListBlobsOf(engine_, partition));
  std::vector<RemoveBlobsEntry> entries;
  for (const ListedBlob& blob : blobs) {
    if (blob.name.use != BlobUse::kUpload || base::AgeOf(engine_->clock(), blob.row.created) <= age) continue;
    if (entries.empty() || entries.back().names.size() == kBlobsMax) entries.emplace_back();
    entries.back().names.push_back(blob.name);
  }
  for (const RemoveBlobsEntry& entry : entries)
    CO_RETURN_IF_ERROR(co_await engine_->Propose(partition, EntryType::kRemoveBlobs, entry));
  co_return base::Result<>();
}

}  // namespace store
