#include "mailboxes/read/decoded_part.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "mail/mime/section.h"
#include "mailboxes/read/message_reader.h"

namespace mailboxes {

using base::Result;

async::Task<Result<std::optional<DecodedPart>>> DecodedPart::Open(MessageReader* reader,
                                                                  std::optional<DecodedPart>* last, Wanted wanted) {
  // Clients fetch a large attachment in pieces. Each command continues from where the one before it began.
  std::optional<DecodedPart> part = *last;
  if (!part || !part->LeadsTo(wanted)) {
    ASSIGN_OR_CO_RETURN(part, co_await Find(reader, &wanted.path));
  }
  if (!part) co_return part;
  part->wanted_ = std::move(wanted);
  for (DecodedPart ahead = *part; !ahead.done() && ahead.decoded_ < ahead.wanted_.offset;) {
    CO_RETURN_IF_ERROR(co_await ahead.Next(reader));
    if (ahead.decoded_ <= ahead.wanted_.offset) part = ahead;
    if (reader->turn()->IsOver()) co_await reader->turn()->Pass();
  }
  *last = part;
  co_return part;
}

async::Task<Result<std::string>> DecodedPart::Next(MessageReader* reader) {
  ASSIGN_OR_CO_RETURN(const std::string stored, co_await reader->Piece(rest_.offset, rest_.size));
  rest_ = {.offset = rest_.offset + stored.size(), .size = rest_.size - stored.size()};
  const std::string bytes = decoder_.Add(stored);
  const std::uint64_t start = std::exchange(decoded_, decoded_ + bytes.size());
  const std::uint64_t begin = std::clamp(wanted_.offset, start, decoded_);
  const std::uint64_t end = std::clamp(wanted_.offset + wanted_.size, start, decoded_);
  co_return bytes.substr(begin - start, end - begin);
}

async::Task<Result<std::optional<DecodedPart>>> DecodedPart::Find(MessageReader* reader,
                                                                  const std::vector<std::uint32_t>* path) {
  if (path->empty()) co_return DecodedPart({.offset = 0, .size = reader->size_bytes()}, "binary");
  ASSIGN_OR_CO_RETURN(const mail::MimePart* root, co_await reader->Structure());
  const mail::MimePart* const part = mail::FindPart(*root, *path);
  if (part == nullptr) co_return std::optional<DecodedPart>();
  if (!part->children.empty()) co_return DecodedPart(part->body, "binary");
  if (!mail::IsKnownTransferEncoding(part->transfer_encoding)) {
    co_return base::Error(base::Errc::kUnsupported,
                          "the transfer encoding of this part is not known; fetch it with BODY");
  }
  co_return DecodedPart(part->body, part->transfer_encoding);
}

}  // namespace mailboxes
