// The order of a SORT (RFC 5256 §3). A pure function.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace imap {

struct SortKeys {
  std::vector<std::string_view> keys;  // One for each message, in the order of the mailbox.
  bool reverse = false;
};

// The indexes of the messages, sorted by the first criterion, then by the next. There is at least one criterion.
// Messages that are equal in all of them keep their order, even with `reverse`.
std::vector<std::uint32_t> SortOrder(std::span<const SortKeys> criteria);

}  // namespace imap
