// The ids of blobs (RFC 8620 §6): a message, an upload, or a part of either. docs/design/jmap.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "store/emails/email_ids.h"

namespace jmap {

// Each level is decoded anew for the next one, so a read costs this many times the message's size at most.
inline constexpr std::size_t kBlobNestingMax = 8;

struct BlobId {
  std::variant<store::EmailId, std::uint64_t> root;  // A message, or the number of an upload.
  // Each is the number of a part of what precedes it, read as a message. In the text each follows a '-'.
  std::vector<std::uint32_t> parts{};
};

std::string FormatBlobId(const BlobId& id);
// Nothing: FormatBlobId() never gives this text, or it has more than kBlobNestingMax parts.
std::optional<BlobId> ParseBlobId(std::string_view text);

}  // namespace jmap
