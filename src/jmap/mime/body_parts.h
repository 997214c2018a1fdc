// The parts of a message as flat lists: textBody, htmlBody and attachments (RFC 8621 §4.1.4). Pure functions.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "mail/mime/mime.h"
#include "mail/mime/transfer_decoder.h"

namespace jmap {

// A part that is no multipart. An enclosed message is one part.
struct LeafPart {
  const mail::MimePart* part = nullptr;
  const mail::MimePart* parent = nullptr;  // Null for the root.
  // Ends its blob id. The stored parts count from 1, depth first, and unpacked ones follow them.
  std::size_t number = 0;
  bool is_in_text_body = false;
  bool is_in_html_body = false;

  bool IsInAttachments() const;
  // Whether a client should offer it as a file: not a signature, an unpacked wrapper, or a picture that is shown within
  // the text.
  bool IsDownloadable() const;
};

// Depth first. They borrow `root`.
std::vector<LeafPart> LeafPartsOf(const mail::MimePart& root);

bool HasAttachment(const mail::MimePart& root);

// Gives the bytes of the part's blob.
inline mail::TransferDecoder DecoderOf(const mail::MimePart& part) {
  return mail::TransferDecoder(part.transfer_encoding, mail::TransferDecoder::AtPadding::kContinue);
}

}  // namespace jmap
