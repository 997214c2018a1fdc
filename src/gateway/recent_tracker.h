// RecentTracker: which messages nobody has been told of yet (\Recent, RFC 3501 §2.3.2).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>

#include "base/guarded.h"
#include "base/hash_victim.h"
#include "store/types.h"

namespace gateway {

// Remembers for each mailbox the UID from which on messages are recent for the next session that is told of them and
// has it selected for writing. In memory only: after a restart all messages are recent once, as RFC 3501 wants where it
// is not known.
//
// Owner: the node, one for all sessions. Thread: any.
class RecentTracker {
 public:
  explicit RecentTracker(std::size_t mailboxes_max = 1'000'000) : mailboxes_max_(mailboxes_max) {}

  // The first recent UID; it stays so (EXAMINE, STATUS).
  std::uint32_t Peek(store::MailboxId mailbox) const {
    return first_recent_.With([mailbox](const Known& known) {
      const auto found = known.uids.find(mailbox);
      return found == known.uids.end() ? 1 : found->second;
    });
  }

  // The first recent UID for the caller; messages below `uid_next` are recent for nobody else from now on.
  std::uint32_t Claim(store::MailboxId mailbox, std::uint32_t uid_next) {
    return first_recent_.With([this, mailbox, uid_next](Known& known) {
      Uids& uids = known.uids;
      // The messages of a mailbox that is forgotten are recent once more.
      if (uids.size() >= mailboxes_max_ && !uids.contains(mailbox)) uids.erase(known.victim.Find(uids));
      std::uint32_t& first = uids.try_emplace(mailbox, 1).first->second;
      const std::uint32_t claimed = first;
      if (uid_next > first) first = uid_next;
      return claimed;
    });
  }

  // The one or the other.
  std::uint32_t First(store::MailboxId mailbox, std::optional<std::uint32_t> claimed_below) {
    return claimed_below ? Claim(mailbox, *claimed_below) : Peek(mailbox);
  }

 private:
  std::size_t mailboxes_max_;
  using Uids = std::unordered_map<store::MailboxId, std::uint32_t>;
  struct Known {
    Uids uids;
    base::HashVictim victim;
  };
  mutable base::Guarded<Known> first_recent_;
};

}  // namespace gateway
