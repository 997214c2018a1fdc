// Marks the message that a sent mail answers or forwards. docs/design/jmap.md, "Marking what was answered"
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "accounts/outbox.h"
#include "jmap/submission/sending_world.h"

namespace jmap {

struct ReplyMark {
  std::string message_id;  // Of the original, with its angle brackets.
  store::Flags flags;      // \Answered or $Forwarded.

  friend bool operator==(const ReplyMark&, const ReplyMark&) = default;
};

// Returns nothing if the mail with this header is neither a reply nor a forward.
std::optional<ReplyMark> ReplyMarkOf(std::string_view header);

// For a mail of that account that is queued and still has its blob. The mark is set with the user's rights, and setting
// it can be repeated. An original that is gone, or that the user may not change, is no error.
//
// Thread: a session's. The pointers outlive the task. Errors: temporary ones.
async::Task<base::Result<>> MarkOriginal(const SendingWorld* world, store::AccountId account,
                                         const accounts::OutboxEntry* entry);

}  // namespace jmap
