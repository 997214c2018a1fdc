#include "gateway/blob_access.h"

#include <utility>

#include "gateway/client_ask.h"

namespace gateway {

async::Task<base::Result<>> BlobAccess::Put(std::uint64_t id, replog::Body body) const {
  return client_->Ask<call::PutBlob>(account_, store::NewBlob{.id = id, .use = use_}, std::move(body));
}

async::Task<base::Result<std::uint64_t>> BlobAccess::SizeOf(std::uint64_t id) const {
  return client_->Ask<call::SizeOfBlob>(account_, use_, id);
}

async::Task<base::Result<std::string>> BlobAccess::Read(std::uint64_t id, std::uint64_t offset,
                                                        std::uint64_t size) const {
  return client_->Ask<call::ReadBlob>(account_, use_, id, offset, size);
}

async::Task<base::Result<>> BlobAccess::Remove(std::uint64_t id) const {
  return client_->Ask<call::RemoveBlob>(account_, use_, id);
}

}  // namespace gateway
