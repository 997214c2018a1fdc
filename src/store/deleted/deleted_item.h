// What the store keeps of mail that was deleted, so that it can be undeleted. docs/design/storage.md, "Undelete"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"
#include "store/types.h"

namespace store {

// In the index and between nodes: never renumber.
enum class DeletedKind : std::uint8_t {
  kExpunged = 0,
  kWithMailbox = 1,  // It was in a mailbox that was deleted.
  kDiscarded = 2,    // By the owner's Sieve script. It was never in a mailbox.
  kExpired = 3,      // By a retention rule.
  kStaged = 4,       // Not deleted: it waits for the end of a MULTIAPPEND, or of a copy from another account.
  // These are not messages.
  kMailbox = 5,  // A mailbox was deleted.
  kMove = 6,     // Messages were moved to another mailbox, or undeleted.
  kCopy = 7,     // Messages were copied. It has the fields of a move.
};
constexpr auto LastOf(DeletedKind /*any*/) {
  return DeletedKind::kCopy;
}
constexpr bool IsMessage(DeletedKind kind) {
  return kind < DeletedKind::kMailbox;
}

struct DeletedItem {
  std::uint32_t number = 0;  // Counts up within the account, from 1.
  DeletedKind kind = DeletedKind::kExpunged;
  base::WallTime deleted_at;
  MailboxId mailbox;  // Where it was, and the name of that mailbox at the time.
  std::string mailbox_name;
  // ---- Of a message ----
  std::uint32_t uid = 0;
  Flags flags{};
  base::WallTime internal_date{};
  std::uint64_t size_bytes = 0;
  // ---- Of a move: these UIDs became `uid`, `uid` + 1 and so on in another mailbox ----
  std::vector<std::uint32_t> moved_uids{};
  MailboxId moved_to{};

  friend auto Fields(base::Of<DeletedItem> auto& v) {
    return std::tie(v.number, v.kind, v.deleted_at, v.mailbox, v.mailbox_name, v.uid, v.flags, v.internal_date,
                    v.size_bytes, v.moved_uids, v.moved_to);
  }
};

struct DeletedQuery {
  std::uint32_t below = UINT32_MAX;  // Only items with a smaller number.
  base::WallTime since{};            // Only those deleted at this time or later.
  std::string mailbox_name{};        // Only those of this mailbox and of mailboxes below it. Empty: of all.
  bool with_moves = false;           // And copies.
  std::uint32_t limit = 1000;

  friend auto Fields(base::Of<DeletedQuery> auto& v) {
    return std::tie(v.below, v.since, v.mailbox_name, v.with_moves, v.limit);
  }
};

struct DeletedPage {
  std::vector<DeletedItem> items;  // The newest first. It may be empty although more follow.
  std::uint32_t next = 0;          // DeletedQuery::below of the next page. 0: this is the last.
  bool is_incomplete = false;      // The messages of a mailbox that was just deleted are still being added.
  Usage total;                     // Of all deleted messages of the account.

  friend auto Fields(base::Of<DeletedPage> auto& v) {
    return std::tie(v.items, v.next, v.is_incomplete, v.total.bytes, v.total.mails);
  }
};

// The deleted mail of one partition.
struct DeletedSurvey {
  Usage total;
  std::optional<base::WallTime> oldest;  // Nothing: the partition has no items.
};

// One of several messages that enter a mailbox together.
struct StagedMessage {
  Flags flags;
  base::WallTime internal_date;
  Usage earlier{};  // What was staged before it. That counts for the quota too.

  friend auto Fields(base::Of<StagedMessage> auto& v) {
    return std::tie(v.flags, v.internal_date, v.earlier.bytes, v.earlier.mails);
  }
};

}  // namespace store
