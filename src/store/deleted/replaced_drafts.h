// ReplacedDrafts: tells the autosaved versions of a draft among deleted mail. docs/design/storage.md, "Undelete"
#pragma once

#include <cstdint>
#include <deque>

#include "base/clock.h"
#include "store/deleted/deleted_item.h"

namespace store {

// Whether it was expunged as a draft, or from a folder that has the name of one for drafts.
bool IsDeletedDraft(const DeletedItem& item);

// A mail client saves a draft as a new message, and then expunges the version before. So a deleted draft counts as
// replaced if another one was saved into its folder at the time of its deletion, and was deleted later. Each draft
// replaces one other at most, and the last version never counts. This is a guess: it may shorten a list, but must
// never remove mail.
class ReplacedDrafts {
 public:
  // For each item of one account, the newest first.
  bool IsReplaced(const DeletedItem& item);

 private:
  struct Version {
    MailboxId mailbox;
    std::uint32_t uid = 0;
    base::WallTime saved_at;
    base::WallTime deleted_at;
  };
  std::deque<Version> successors_;  // Drafts that have not replaced any so far, the one seen last in front.
};

}  // namespace store
