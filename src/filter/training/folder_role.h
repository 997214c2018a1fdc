// FolderRole: what it says about a mail that its user keeps it in a certain folder. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "store/types.h"

namespace filter {

enum class FolderRole : std::uint8_t {
  kOrdinary,
  kJunk,
  // "Junk/Checked", "Spam/Not spam", "Projects/Spam": users keep either kind of mail in such folders.
  kNearJunk,
  kTrash,
  kOutgoing,  // The user's own mail: sent, or not sent yet.
};

// By the folder's special use (RFC 6154), else by its name and the names of its parents. Many mail clients ignore
// special use and create folders of their own.
FolderRole RoleOf(std::string_view name, store::SpecialUse use);

// The same, but it also recognises a subfolder of a special-use folder that has an unusual name. `all` are the folders
// of the account.
FolderRole RoleOf(const store::Mailbox& folder, std::span<const store::Mailbox> all);

}  // namespace filter
