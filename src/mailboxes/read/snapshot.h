// Snapshot: the messages that a folder had at one moment, numbered from 1 in the order of their UIDs.
#pragma once

#include <cstdint>
#include <optional>

#include "async/turn.h"
#include "imap/proto/flags.h"
#include "mailboxes/folder.h"

namespace mailboxes {

inline std::optional<std::uint32_t> NumberOf(const store::UidList& uids, std::uint32_t uid) {
  if (uids.Find(uid) == nullptr) return std::nullopt;
  return static_cast<std::uint32_t>(uids.CountBefore(uid)) + 1;
}

// The flags that a user sees: without the marks that tell what others have read.
inline imap::FlagSet ToFlagSet(const store::Flags& flags) {
  imap::FlagSet shown{.system = flags.system, .keywords = flags.keywords};
  std::erase_if(shown.keywords, store::IsSeenMark);
  return shown;
}

// A value that borrows all three. The UIDs do not change while it is used.
struct Snapshot {
  const Folder* folder = nullptr;
  const store::UidList* uids = nullptr;
  async::Turn* turn = nullptr;  // Long work passes it on.

  std::uint32_t size() const { return static_cast<std::uint32_t>(uids->size()); }
  std::uint32_t uid(std::uint32_t number) const { return (*uids)[number - 1]; }
  std::optional<std::uint32_t> NumberOf(std::uint32_t uid) const { return mailboxes::NumberOf(*uids, uid); }
};

}  // namespace mailboxes
