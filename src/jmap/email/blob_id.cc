#include "jmap/email/blob_id.h"

#include <charconv>

#include <fmt/format.h>

#include "base/text.h"

namespace jmap {

std::string FormatBlobId(const BlobId& id) {
  const auto* const email = std::get_if<store::EmailId>(&id.root);
  std::string text = email != nullptr ? store::FormatId(*email) : fmt::format("U{:016x}", std::get<1>(id.root));
  for (const std::uint32_t part : id.parts) text += "-" + std::to_string(part);
  return text;
}

std::optional<BlobId> ParseBlobId(std::string_view text) {
  std::string_view rest = text;
  std::string_view root = base::TakeUntil(&rest, '-');
  BlobId id;
  if (base::TakePrefix(&root, "U")) {
    std::from_chars(root.data(), root.data() + root.size(), id.root.emplace<std::uint64_t>(), 16);
  } else {
    id.root = store::ParseEmailId(root).value_or(store::EmailId());
  }
  while (!rest.empty() && id.parts.size() < kBlobNestingMax) {
    id.parts.push_back(base::ParseNumber<std::uint32_t>(base::TakeUntil(&rest, '-')).value_or(0));
  }
  // Whatever was not understood above is missing from the text now.
  if (FormatBlobId(id) != text) return std::nullopt;
  return id;
}

}  // namespace jmap
