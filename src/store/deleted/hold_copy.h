// How the store recognises a copy that was made only for a legal hold. docs/design/legal-hold.md, "Holds"
#pragma once

#include <string_view>

#include "store/deleted/deleted_item.h"

namespace store {

// The copy is stored as discarded mail whose prefix begins with this. That of delivered mail begins with Return-Path.
inline constexpr std::string_view kHoldCopyField = "X-Legal-Hold: ";
// Listings of deleted mail name this as its mailbox. The name is reserved, and IsHiddenFolder() keeps it from users.
inline constexpr std::string_view kHoldCopyFolder = ".withdrawn-00000000000000000000000000000000";

inline bool IsHoldCopy(const DeletedItem& item, std::string_view prefix) {
  return item.kind == DeletedKind::kDiscarded && prefix.starts_with(kHoldCopyField);
}

}  // namespace store
