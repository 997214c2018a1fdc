// The folder names that IMAP's shared namespaces (RFC 2342) reserve. docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <array>
#include <string>
#include <string_view>

namespace mail {

// The owner's address comes next, and then the mailbox's own name.
inline constexpr std::string_view kOtherUsersPrefix = "Other Users/";
inline constexpr std::string_view kTeamsPrefix = "Shared/";
inline constexpr std::array kSharedPrefixes{kOtherUsersPrefix, kTeamsPrefix};

// The second level of a name that looks shared; else empty.
inline std::string_view OwnerInSharedName(std::string_view name) {
  for (const std::string_view prefix : kSharedPrefixes) {
    if (!name.starts_with(prefix)) continue;
    const std::string_view level = name.substr(prefix.size(), name.find('/', prefix.size()) - prefix.size());
    if (level.contains('@')) return level;
  }
  return {};
}

// The store gives no mailbox such a name, because the owner's shared mailboxes would hide it.
inline bool LooksShared(std::string_view name) {
  return !OwnerInSharedName(name).empty();
}

// "Shared_info@example.org/Bills" for "Shared/info@example.org/Bills". A name that is not reserved stays as it is.
inline std::string PersonalFolderName(std::string name) {
  if (LooksShared(name)) name[name.find('/')] = '_';
  return name;
}

}  // namespace mail
