// RecipientReplies: a separate reply to a mail for each of its RCPT commands, as LMTP gives them (RFC 2033 §4.2).
// docs/design/mail-flow.md, "LMTP"
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "mail/address/address.h"
#include "smtp/intake/answer.h"
#include "smtp/intake/intake_context.h"
#include "smtp/intake/mail_mark.h"
#include "smtp/intake/mail_source.h"
#include "smtp/intake/refusal.h"

namespace smtp {

// MailIntake stores a mail for all recipients of its transaction or for none. This class takes the recipients whose
// mailboxes are full or gone out of the transaction beforehand, and keeps their refusals. One object handles one mail.
//
// Thread: that of the MailIntake. It must be destroyed before the connection, like any Answer.
class RecipientReplies {
 public:
  struct Reply {
    mail::Address recipient;         // As the RCPT named it.
    std::optional<Refusal> refusal;  // Nothing: the recipient has the mail.
  };

  // For each RCPT that got 250, also for a repeated one. `addresses` are those that it has resolved to, as the
  // transaction has them.
  void AddRcpt(mail::Address recipient, std::vector<std::string> addresses);

  // Called by MailIntake before it makes the mail's mark. Removes the recipients that cannot take the mail from the
  // transaction. If the mark had them, their retry after a lost reply would be discarded as a duplicate.
  async::Task<void> RemoveUndeliverable(const IntakeContext* context, std::uint64_t size_bytes, MailSource* source,
                                        MailMark::Digest digest);
  // The first refusal of a removed recipient, if there is one.
  std::optional<Refusal> FirstRefusal() const;

  // In the order of the RCPT commands. `of_mail` is the refusal of the mail for the recipients that were not removed.
  std::vector<Reply> Replies(const std::optional<Refusal>& of_mail) const;
  // The answer to removed recipients who got the mail from an earlier attempt; see IntakeOutcome::answer. May be null.
  std::unique_ptr<Answer> TakeAnswer() { return std::move(answer_); }

 private:
  struct Destination {
    std::optional<Refusal> refusal;
    bool is_removed = false;  // Without a refusal: it has the mail already.
  };
  struct Rcpt {
    mail::Address recipient;
    std::vector<Destination*> destinations;
  };

  async::Task<void> CheckMailboxes(const IntakeContext* context, std::uint64_t size_bytes);
  void ChooseRemoved();
  async::Task<void> FindRepeated(MailSource* source, MailMark mark);
  static std::optional<Refusal> RefusalOfRcpt(const Rcpt& rcpt, const std::optional<Refusal>& of_mail);

  std::map<std::string, Destination, std::less<>> destinations_;  // By address.
  std::vector<Rcpt> rcpts_;
  std::unique_ptr<Answer> answer_;
};

}  // namespace smtp
