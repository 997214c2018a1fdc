// Uploads: the bytes that a user has sent ahead, to attach or import them. docs/design/jmap.md, "Uploads"
#pragma once

#include <cstdint>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/blob_access.h"
#include "mailboxes/mailboxes.h"

namespace mailboxes {

// They lie in the user's own account, whichever account they are meant for, so nobody else can reach them.
//
// A value. Thread: that of the Mailboxes, which it borrows. Errors: those of store::Blobs.
class Uploads {
 public:
  explicit Uploads(Mailboxes* user)
      : user_(user), blobs_(&user->client_, user->actor().account, store::BlobUse::kUpload) {}

  // Whether it can be stored, as far as is known before the bytes are sent.
  base::Result<> Admit(std::uint64_t size_bytes) const;
  replog::BodyWriter NewBody() const { return blobs_.NewBody(); }
  // Returns its id.
  async::Task<base::Result<std::uint64_t>> Add(replog::Body body) const;

  // Returns its size.
  async::Task<base::Result<std::uint64_t>> Find(std::uint64_t id) const { return blobs_.SizeOf(id); }
  async::Task<base::Result<std::string>> Read(std::uint64_t id, std::uint64_t offset, std::uint64_t size) const {
    return blobs_.Read(id, offset, size);
  }

 private:
  Mailboxes* user_;
  gateway::BlobAccess blobs_;
};

}  // namespace mailboxes
