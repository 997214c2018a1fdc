// MailSource: the three things that MailIntake has to ask of the protocol that received a mail.
#pragma once

#include <memory>
#include <optional>

#include "async/asio.h"
#include "mail/address/address.h"
#include "smtp/intake/answer.h"
#include "smtp/intake/mail_mark.h"
#include "smtp/intake/refusal.h"

namespace smtp {

// Thread: that of the MailIntake, which it outlives.
class MailSource {
 public:
  virtual ~MailSource() = default;

  // Enters the mail into the deduplication table, as Answers::Begin() does. Only the protocol can tell that table
  // whether its client has received a reply.
  virtual std::unique_ptr<Answer> BeginAnswer(MailMark mark) = 0;
  // Resolves an address that a milter has added, as if the client had named it, and adds the result to the
  // transaction. The client is not told.
  virtual async::Task<std::optional<Refusal>> AddRecipient(mail::Address address) = 0;
  // Asked immediately before the mail is stored: the client's login may have been revoked while the mail waited.
  virtual std::optional<Refusal> CheckPermission() = 0;
  // Asked after that if the client has a ticket. The mail is stored in this many entries, unless this refuses it.
  virtual async::Task<std::optional<Refusal>> CommitTo(std::uint32_t /*entries*/) { co_return std::nullopt; }
};

}  // namespace smtp
