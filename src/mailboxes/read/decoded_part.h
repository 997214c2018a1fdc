// DecodedPart: reads a part of a stored message without its transfer encoding (RFC 3516).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mail/mime/mime.h"
#include "mail/mime/transfer_decoder.h"

namespace mailboxes {

class MessageReader;

// A value: a copy reads the same bytes again. A literal begins with its size, so each part is read twice, and only one
// piece of it is ever in memory. Errors of each call: those of the reader, which is that of the same message.
class DecodedPart {
 public:
  // Reads `size` decoded bytes from `offset` on. Nothing if the message has no such part. A part that has parts of its
  // own is read as it is stored. Errors: also kUnsupported (an unknown transfer encoding). `last` is the caller's cache
  // for this folder.
  struct Wanted {
    std::uint32_t uid = 0;
    std::vector<std::uint32_t> path;
    std::uint64_t offset = 0;
    std::uint64_t size = UINT32_MAX;
  };
  static async::Task<base::Result<std::optional<DecodedPart>>> Open(MessageReader* reader,
                                                                    std::optional<DecodedPart>* last, Wanted wanted);

  // The same for all of a part, without reading its body.
  static async::Task<base::Result<std::optional<DecodedPart>>> Find(MessageReader* reader,
                                                                    const std::vector<std::uint32_t>* path);

  // Whether Open() can go on from this one, and so needs no structure.
  bool LeadsTo(const Wanted& wanted) const {
    return wanted_.uid == wanted.uid && wanted_.path == wanted.path && decoded_ <= wanted.offset;
  }

  bool done() const { return rest_.size == 0 || decoded_ >= wanted_.offset + wanted_.size; }
  // The next bytes, which may be none.
  async::Task<base::Result<std::string>> Next(MessageReader* reader);

 private:
  DecodedPart(mail::Range body, std::string_view transfer_encoding)
      : rest_(body), decoder_(transfer_encoding, mail::TransferDecoder::AtPadding::kContinue) {}

  Wanted wanted_;
  mail::Range rest_;  // Of the stored bytes.
  mail::TransferDecoder decoder_;
  std::uint64_t decoded_ = 0;
};

}  // namespace mailboxes
