// BlobAccess: the blobs of one use in one account, wherever its partition is.
#pragma once

#include <cstdint>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/blobs/blob.h"

namespace gateway {

// A value. Thread: any. Borrows the client. Its calls do what those of store::Blobs do, and all can be repeated.
class BlobAccess {
 public:
  BlobAccess(Client* client, store::AccountId account, store::BlobUse use)
      : client_(client), account_(account), use_(use) {}

  replog::BodyWriter NewBody() const { return client_->NewBodyFor(store::PartitionOf(account_), store::kBlobStream); }
  async::Task<base::Result<>> Put(std::uint64_t id, replog::Body body) const;
  async::Task<base::Result<std::uint64_t>> SizeOf(std::uint64_t id) const;
  async::Task<base::Result<std::string>> Read(std::uint64_t id, std::uint64_t offset, std::uint64_t size) const;
  async::Task<base::Result<>> Remove(std::uint64_t id) const;

 private:
  Client* client_;
  store::AccountId account_;
  store::BlobUse use_;
};

}  // namespace gateway
