#include "mailboxes/uploads.h"

#include <utility>

#include "base/random.h"
#include "gateway/email_log.h"

namespace mailboxes {

base::Result<> Uploads::Admit(std::uint64_t size_bytes) const {
  return user_->AdmitUpload(store::kBlobStream, size_bytes);
}

async::Task<base::Result<std::uint64_t>> Uploads::Add(replog::Body body) const {
  const std::uint64_t id = base::SecureRandom64();
  CO_RETURN_IF_ERROR(co_await blobs_.Put(id, std::move(body)));
  co_return id;
}

}  // namespace mailboxes
