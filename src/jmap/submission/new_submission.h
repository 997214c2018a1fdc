// NewSubmission: checks what a client asks to send, and puts it into the user's outbox. RFC 8621 §7.5
#pragma once

#include <optional>
#include <string>

#include "accounts/outbox.h"
#include "jmap/api/context.h"
#include "jmap/submission/envelope.h"
#include "jmap/submission/identities.h"

namespace mailboxes {
class Email;
class MessageReader;
}  // namespace mailboxes
namespace smtp {
class Submission;
}

namespace jmap {

// Thread: the call's. Borrows all that it is given.
class NewSubmission {
 public:
  // `on_success` is the patch that the Email gets afterwards, or null.
  NewSubmission(const SendingWorld* world, Call* call, const accounts::Outbox* outbox, const json::object* on_success)
      : world_(world), call_(call), outbox_(outbox), on_success_(on_success) {}

  // Once. Errors: the SetErrors of a creation.
  async::Task<Outcome<accounts::OutboxEntry>> Create(const json::object* record);

 private:
  async::Task<Outcome<Identity>> ReadRecord(const json::object* record);
  Outcome<> ReadHeader(std::string_view header, const Identity& identity);
  Outcome<> CheckLimits() const;
  async::Task<Outcome<>> CheckEnvelope(smtp::Submission* trial);
  async::Task<Outcome<replog::Body>> CopyBytes(mailboxes::MessageReader* reader);
  bool GoesToSent(const mailboxes::AccountView& view, const mailboxes::Email& email) const;

  const SendingWorld* const world_;
  Call* const call_;
  const accounts::Outbox* const outbox_;
  const json::object* const on_success_;
  std::optional<Envelope> envelope_;
  accounts::SubmittedMail mail_;
};

}  // namespace jmap
