// BlobReader: reads any blob that a user may read in an account: a message, an upload, or a decoded part of either.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "jmap/api/context.h"
#include "jmap/email/blob_id.h"
#include "jmap/email/email_bytes.h"
#include "mailboxes/read/message_reader.h"

namespace jmap {

// Parts of the same message that are opened one after the other share one scan of it.
//
// Thread: the context's, in its turns. Borrows the context and the account. Memory: that of a MessageReader for each
// level of the open blob.
class BlobReader {
 public:
  BlobReader(Context* context, const Account* account) : context_(context), account_(account), memory_(context) {}
  BlobReader(const BlobReader&) = delete;
  BlobReader& operator=(const BlobReader&) = delete;

  // The result is valid until the next call. Its Piece() and Bytes() read any blob, whether that is a message or not.
  // Errors: one for which IsMissingBlob() holds, and those of the context and of the store.
  async::Task<Outcome<mailboxes::MessageReader*>> Open(std::string blob_id);
  // What it takes at most while the open blob is read.
  std::uint64_t memory_bytes() const;

 private:
  async::Task<Outcome<>> OpenRoot();
  async::Task<base::Result<>> OpenPart(std::uint32_t part_id);

  Context* context_;
  const Account* account_;
  Context::Share memory_;
  BlobId open_;
  std::optional<EmailBytes> email_;
  std::deque<mailboxes::MessageReader> levels_;  // The root of open_, and one for each of its parts.
};

// Whether there is no such blob, or none that the user may read. Also for errors of the reader: it is gone meanwhile.
bool IsMissingBlob(const base::Error& error);
bool IsMissingBlob(const Failure& failure);

}  // namespace jmap
