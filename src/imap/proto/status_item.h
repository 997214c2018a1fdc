// What STATUS can tell of a mailbox: one table for the command and its response.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace imap {

enum class StatusItem {
  kMessages,
  kRecent,
  kUidNext,
  kUidValidity,
  kUnseen,
  kSize,
  kHighestModseq,
  kDeleted,
  kDeletedStorage,
  kAppendLimit,
  kMailboxId,
};

struct MailboxCounts {
  std::uint64_t messages = 0;
  std::uint64_t recent = 0;
  std::uint64_t uid_next = 0;
  std::uint64_t uid_validity = 0;
  std::uint64_t unseen = 0;
  std::uint64_t size_bytes = 0;
  std::uint64_t highest_modseq = 0;
  std::uint64_t deleted = 0;
  std::uint64_t deleted_bytes = 0;
  std::uint64_t append_bytes_max = 0;
  std::string mailbox_id{};
};

struct StatusItemRow {
  StatusItem item;
  std::string_view name;
  std::uint64_t MailboxCounts::* count;  // Null: the item is no number.
};
// RFC 3501 §6.3.10, RFC 8438, RFC 7162, RFC 9051, RFC 9208, RFC 7889 and RFC 8474.
inline constexpr std::array kStatusItems{
    StatusItemRow{StatusItem::kMessages, "MESSAGES", &MailboxCounts::messages},
    StatusItemRow{StatusItem::kRecent, "RECENT", &MailboxCounts::recent},
    StatusItemRow{StatusItem::kUidNext, "UIDNEXT", &MailboxCounts::uid_next},
    StatusItemRow{StatusItem::kUidValidity, "UIDVALIDITY", &MailboxCounts::uid_validity},
    StatusItemRow{StatusItem::kUnseen, "UNSEEN", &MailboxCounts::unseen},
    StatusItemRow{StatusItem::kSize, "SIZE", &MailboxCounts::size_bytes},
    StatusItemRow{StatusItem::kHighestModseq, "HIGHESTMODSEQ", &MailboxCounts::highest_modseq},
    StatusItemRow{StatusItem::kDeleted, "DELETED", &MailboxCounts::deleted},
    StatusItemRow{StatusItem::kDeletedStorage, "DELETED-STORAGE", &MailboxCounts::deleted_bytes},
    StatusItemRow{StatusItem::kAppendLimit, "APPENDLIMIT", &MailboxCounts::append_bytes_max},
    StatusItemRow{StatusItem::kMailboxId, "MAILBOXID", nullptr},
};
// A row is found by its item's number.
static_assert([] {
  for (std::size_t i = 0; i < kStatusItems.size(); ++i) {
    if (static_cast<std::size_t>(kStatusItems[i].item) != i) return false;
  }
  return true;
}());

}  // namespace imap
