// The rows of blobs, and the log entries that change them. docs/format/store.md, "Blobs"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "base/result.h"
#include "store/blobs/blob.h"
#include "store/index/keys.h"

namespace rocksdb {
class Iterator;
}

namespace store {

class Changeset;

// Within its partition.
struct BlobName {
  std::uint32_t account = 0;
  BlobUse use = BlobUse::kUpload;
  std::uint64_t id = 0;

  friend auto operator<=>(const BlobName&, const BlobName&) = default;
  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct BlobRow {
  base::WallTime created;
  std::uint64_t size_bytes = 0;
  std::uint64_t body = 0;  // The row holds a reference to it. 0: the blob is empty.

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
};

// The prefix of an account's rows, and the key of one.
RowKey BlobsKey(replog::PartitionId partition, std::uint32_t account);
RowKey BlobKey(replog::PartitionId partition, const BlobName& name);

// Whether it is a valid row of this kind. The key has no partition in front.
bool IsBlobRow(std::string_view key, std::string_view value);

struct ListedBlob {
  BlobName name;
  BlobRow row;
};
// All whose keys begin so. Errors: kCorrupt, kIo.
base::Result<std::vector<ListedBlob>> ListBlobs(rocksdb::Iterator* rows, const RowKey& prefix);

// Its body is the blob's. The limits travel in the entry, so that every program decides the same.
struct PutBlobEntry {
  BlobName name;
  std::int64_t time_us = 0;
  std::uint32_t count_max = 0;
  std::uint64_t bytes_max = 0;

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

struct RemoveBlobsEntry {
  std::vector<BlobName> names;  // Ascending, none twice; at most kBlobsMax.

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
};

// As in log/apply.h.
base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const PutBlobEntry& entry,
                                const replog::BodyRef& body);
base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const RemoveBlobsEntry& entry);
// For the removal of their account.
void DropBlobs(Changeset& changes, replog::PartitionId partition, std::uint32_t account);

}  // namespace store
