// AppendTarget: the replies to the messages of one APPEND (RFC 3501 §6.3.11, RFC 3502, RFC 4315 §3).
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <utility>

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/reply.h"
#include "mailboxes/destination.h"
#include "replog/body.h"

namespace imap {

// For APPEND, COPY and MOVE.
async::Task<std::expected<mailboxes::Destination, Reply>> OpenDestination(Conversation* c, std::string name);
// For an error of a destination that has been opened.
Reply ReplyToAdding(const base::Error& error);

// Thread: the session's. Borrows the conversation.
class AppendTarget {
 public:
  AppendTarget(Conversation* c, mailboxes::Destination destination) : c_(c), destination_(std::move(destination)) {}

  // Why the next message need not be sent. Nothing: it is welcome, as far as is known now.
  std::optional<Reply> Admit(std::uint64_t size_bytes) const;
  replog::BodyWriter NewBody() const { return destination_.NewBody(); }
  // For a message that others follow. Nothing: it is staged.
  async::Task<std::optional<Reply>> Add(Append append, replog::Body body);
  // For the last message.
  async::Task<Reply> Finish(Append append, replog::Body body);
  // Counts a message that the store or the volume has refused.
  Reply Refuse(const base::Error& error) const;

 private:
  mailboxes::Destination::Upload UploadOf(const Append& append, replog::Body body) const;

  Conversation* c_;
  mailboxes::Destination destination_;
};

}  // namespace imap
