// MailboxNews: what applied entries have changed in mailboxes, on its way from the apply worker to the shard, for those
// that are in memory there (MailboxMemory).
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "store/index/rows.h"
#include "store/types.h"

namespace store {

// In the order of the log within each kind. All of a group of entries becomes visible at once, so the order between the
// kinds does not matter.
struct MailboxNews {
  // A message is new, has other flags, or is gone.
  struct Message {
    MailboxId mailbox;
    std::uint64_t modseq = 0;  // That the change has given the mailbox.
    std::uint32_t uid = 0;
    bool is_gone = false;
    std::uint8_t system = 0;              // From here on as in MessageRow; nothing of one that is gone.
    std::vector<std::uint16_t> keywords;  // Positions in the mailbox's keywords.
    std::int64_t date_us = 0;
    std::uint64_t size_bytes = 0;
  };
  // A mailbox has more keywords. It never has fewer.
  struct Keywords {
    MailboxId mailbox;
    std::vector<std::string> keywords;
  };
  struct Row {
    MailboxId mailbox;
    MailboxRow row;
    std::uint64_t index = 0;  // Of the partition's last entry that it includes.
  };

  void Add(Message change) { messages.push_back(std::move(change)); }
  void Add(Keywords change) { keywords.push_back(std::move(change)); }
  void Add(Row change) { rows.push_back(std::move(change)); }

  std::vector<Message> messages;
  std::vector<Keywords> keywords;
  std::vector<Row> rows;
  std::vector<AccountId> names;  // Accounts whose mailboxes have other names, subscriptions or uses.
};

}  // namespace store
