// COPY and MOVE between the mailboxes of two accounts, which may lie on different nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/mail_access.h"

namespace gateway {

// Reads the messages, stages them in the target's account and commits them there together. A move expunges its sources
// only after that, so a crash can leave a message in both mailboxes, but never in neither. As within an account, a
// copy is all or nothing for 20,000 messages at a time, and a move for 1,000. `uids` ascend.
async::Task<base::Result<store::Copied>> CopyBetweenAccounts(MailboxAccess from, MailboxAccess to,
                                                             std::vector<std::uint32_t> uids, bool is_move);

// Copies the bytes of one message into `writer`. Nothing: it has been expunged meanwhile. The pointers outlive the
// task.
async::Task<base::Result<std::optional<replog::Body>>> CopyBody(const MailboxAccess* from,
                                                                const store::MessageState* message,
                                                                replog::BodyWriter writer);

}  // namespace gateway
