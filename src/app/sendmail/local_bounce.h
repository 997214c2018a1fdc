// What the sender of a local mail is told when the node refused some of its recipients: programs of the machine are
// not there to hear it. Pure.
#pragma once

#include <string_view>

#include "app/sendmail/local_smtp.h"
#include "base/clock.h"
#include "mail/envelope/spool_file.h"

namespace app {

// Of a mail that has a sender and was refused for somebody. It returns the mail whole, of which the program has kept no
// copy, unless that is very large.
mail::LocalMail MakeRefusalNotice(const mail::LocalMail& mail, const Submission& submission, std::string_view hostname,
                                  base::WallTime now);

// Whether the sender wants to hear of it (RFC 3461 §4.1), and can.
bool WantsNotice(const mail::LocalMail& mail);

}  // namespace app
