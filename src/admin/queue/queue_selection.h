// QueueSelection: which mails of the queue are meant: criteria that must all hold. docs/reference/cli.md, "The queue".
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/operations/queue.h"
#include "base/clock.h"
#include "base/result.h"
#include "mail/envelope/class.h"
#include "queue/mail_queue.h"

namespace admin {

// A value. A mail matches when its own criteria hold (sender, account, class, age) and those of recipients (address,
// destination, state, hold) hold together for one at least of those that do not have it yet.
//
// Texts are compared without regard to the case of ASCII letters; '*' in one stands for any bytes. "@x.test" is every
// address of that domain, "<>" the empty sender. Of a destination the kind may be left out: "x.test" is "mx:x.test"
// too, and wherever else mail for the domain x.test goes.
struct QueueSelection {
  std::string sender;
  std::string account;  // Has submitted it, with whichever sender. This is no pattern.
  std::string recipient;
  std::string destination;
  std::optional<queue::RecipientState> state;
  std::optional<queue::Hold> hold;
  std::optional<mail::Class>
      cls;  // Class::kHeld also matches a recipient in quarantine, whatever the class of its mail.
  std::optional<std::chrono::seconds> older_than;
  std::optional<std::chrono::seconds> newer_than;

  // Errors: kInvalid.
  static base::Result<QueueSelection> Of(const op::Criteria& request);
  static base::Result<QueueSelection> Parse(const Arguments& arguments);

  // There is no criterion: everything matches.
  bool IsEverything() const;
  bool Matches(const queue::QueuedMail& mail, base::WallTime now) const;
  // The criteria of recipients; one for whom it is over (delivered, bounced) never matches.
  bool MatchesRecipient(const queue::QueuedMail& mail, const queue::RecipientStatus& recipient) const;
  // Only the criteria `hold` and `cls`.
  bool MatchesHold(const queue::QueuedMail& mail, const queue::RecipientStatus& recipient) const;
  // No recipient that still waits for the mail is outside of the selection.
  bool MatchesAllRecipients(const queue::QueuedMail& mail) const;
  // For the log: "sender=@x.test older_than=3600s"; "all" when it is everything.
  std::string ToText() const;
};

// Whether `text` is what `pattern` says: see above.
bool MatchesPattern(std::string_view pattern, std::string_view text);

// What the arguments "state" and "class" may say, in the order of lists for people.
std::vector<std::string> StateNames();
std::vector<std::string> ClassNames();

}  // namespace admin
