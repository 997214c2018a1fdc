// NewMessage: the message that an Email object describes (RFC 8621 §4.6), written piece by piece.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "jmap/api/context.h"
#include "jmap/email/blob_reader.h"
#include "jmap/mime/draft.h"
#include "jmap/mime/draft_content.h"

namespace jmap {

// Thread: the context's, in its turns. Borrows the context, the account and the Email object. Memory: the header
// fields, a BlobReader and one piece.
class NewMessage {
 public:
  // Reads the header and body properties of `email`, and finishes the reader: the caller has read mailboxIds, keywords
  // and its other properties from it before. Errors, for a SetError: invalidProperties, blobNotFound, tooLarge, and
  // those of the store.
  static async::Task<Outcome<std::unique_ptr<NewMessage>>> Prepare(Context* context, const Account* account,
                                                                   ObjectReader* email, std::uint64_t size_bytes_max);

  // Exact.
  std::uint64_t size_bytes() const { return size_bytes_; }

  bool done() const { return next_ == segments_.size(); }
  // The next bytes, which may be none. Lines end with CRLF. Errors: blobNotFound, and those of the store.
  async::Task<Outcome<std::string>> Next();

  // For Prepare().
  NewMessage(Context* context, const Account* account, DraftPart draft);

 private:
  async::Task<Outcome<>> Measure(std::uint64_t size_bytes_max);
  // Makes it the content that ReadContent() reads, from its start.
  async::Task<Outcome<>> OpenContent(const DraftPart* part);
  async::Task<Outcome<std::string>> ReadContent();

  Context* context_;
  BlobReader blobs_;
  DraftPart draft_;
  std::uint64_t size_bytes_ = 0;
  std::vector<DraftSegment> segments_;
  std::size_t next_ = 0;
  std::optional<ContentEncoder> encoder_;  // While the content of segments_[next_] is written.

  const DraftPart* content_ = nullptr;
  mailboxes::MessageReader* blob_ = nullptr;  // Null: the content is a body value.
  mail::Range unread_;
};

}  // namespace jmap
