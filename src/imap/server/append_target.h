// AppendTarget: the mailbox that the messages of one APPEND go to (RFC 3501 §6.3.11, RFC 3502, RFC 4315 §3).
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "imap/proto/command.h"
#include "imap/server/conversation.h"
#include "imap/server/namespaces.h"
#include "imap/server/reply.h"
#include "replog/body.h"

namespace imap {

// All messages of the command enter the mailbox, or none. A single one for the user's own mailbox takes one log entry;
// others are staged one by one and committed together.
//
// Thread: the session's. Borrows the conversation.
class AppendTarget {
 public:
  static async::Task<std::expected<AppendTarget, Reply>> Open(Conversation* c, std::string name);

  // Why the next message need not be sent. Nothing: it is welcome, as far as is known now.
  std::optional<Reply> Admit(std::uint64_t size_bytes) const;
  replog::BodyWriter NewBody() const;
  // For a message that others follow. Nothing: it is staged.
  async::Task<std::optional<Reply>> Add(Append append, replog::Body body);
  // For the last message.
  async::Task<Reply> Finish(Append append, replog::Body body);
  // Counts a message that the store or the volume has refused.
  Reply Refuse(const base::Error& error) const;

 private:
  AppendTarget(Conversation* c, FoundMailbox mailbox) : c_(c), mailbox_(std::move(mailbox)) {}

  // After a wrong guess of a follower, which has stored nothing. False: it was none, or the name stands for no mailbox.
  async::Task<bool> FindAgain();
  store::StagedMessage Describe(const Append& append, const replog::Body& body);
  Reply Completed(std::uint32_t uid_validity, const std::vector<std::uint32_t>& uids) const;

  Conversation* c_;
  FoundMailbox mailbox_;
  std::vector<std::uint32_t> staged_;
  std::vector<std::optional<filter::Label>> labels_;  // Of each message so far.
  store::Usage usage_;                                // Of the messages so far.
};

}  // namespace imap
