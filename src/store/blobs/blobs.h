// Blobs: the part of the store that keeps uploads, and messages that wait to be sent. docs/design/jmap.md, "Uploads"
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "store/blobs/blob.h"
#include "store/mail_store.h"

namespace store {

// A blob is a row with a reference to a body. It counts for no quota, and goes with its account.
//
// Thread: the store's shard. Owned by the store (MailStore::blobs). Durability and errors: as MailStore; kNotFound if
// there is no such account, or no blob with this id and use.
class Blobs {
 public:
  explicit Blobs(MailStore::Engine* engine) : engine_(engine) {}

  // Does nothing if the account has a blob with this id. Errors: kLimit (a limit of blob.h).
  async::Task<base::Result<>> Put(AccountId account, NewBlob blob, replog::Body body);
  async::Task<base::Result<std::uint64_t>> SizeOf(AccountId account, BlobUse use, std::uint64_t id);
  // As MailStore::ReadMessage.
  async::Task<base::Result<std::string>> Read(AccountId account, BlobUse use, std::uint64_t id, std::uint64_t offset,
                                              std::uint64_t size);
  // Succeeds if there is no such blob, too.
  async::Task<base::Result<>> Remove(AccountId account, BlobUse use, std::uint64_t id);

  // Of all blobs in this node's replica.
  async::Task<base::Result<std::uint64_t>> CountBytes(replog::PartitionId partition);
  // Removes the partition's uploads that are older than this, by base::AgeOf.
  async::Task<base::Result<>> ExpireUploads(replog::PartitionId partition, std::chrono::hours age);

 private:
  MailStore::Engine* engine_;
};

}  // namespace store
