// The log lines of deliveries: what became of one recipient in one attempt, and that it was the last.
#pragma once

#include <string_view>

#include "base/clock.h"
#include "mail/envelope/class.h"
#include "queue/mail_queue.h"

namespace queue {

// `delivery id= queue_id= from= to= relay= delay= dsn= status= answer=`; docs/reference/log-events.md says what each
// field means. `relay`: who took or refused the mail, "none" when nobody was reached. `dsn`: the outcome's status (RFC
// 3463).
void LogDelivery(const Claim& claim, const RecipientOutcome& outcome, base::WallTime now);
// The same, with `status=expired`, of a recipient for whom the queue has given up.
void LogExpiry(const Claim& claim, const Decision& decision, base::WallTime now);

// What a mailbox of this node answers to a mail of this class.
constexpr std::string_view AnswerOfMailbox(mail::Class cls) {
  return cls == mail::Class::kSuspect ? "2.0.0 delivered to the mailbox for junk" : "2.0.0 delivered to the mailbox";
}
// Returns the outcome with that answer. `account` is the mailbox's, if the recipient has another address.
RecipientOutcome OutcomeOfMailbox(std::uint32_t recipient, mail::Class cls, std::string account = {});

}  // namespace queue
