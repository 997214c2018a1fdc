// The mail that scripts cause: vacation replies, notifications, and reports of failures. Pure.
#pragma once

#include <string>

#include "base/clock.h"
#include "mail/address/address.h"
#include "sieve/message.h"
#include "sieve/plan.h"

namespace sieve {

struct Letterhead {
  Mailbox from;
  std::string id;  // Unique: for the Message-ID.
  base::WallTime now;
};

// Each is a whole message with CRLF. `original` is the message that the script ran on.

// RFC 5230 §5.
std::string ComposeVacation(const Letterhead& head, const Vacation& vacation, const mail::Address& to,
                            Message* original);
// RFC 5436 §2.7.
std::string ComposeNotification(const Letterhead& head, const Notify& notify, const std::string& account,
                                Message* original);
std::string ComposeFailureReport(const Letterhead& head, const Failure& failure, const std::string& account,
                                 Message* original);

// The beginning of a script's text, with a space for each line break.
std::string OneLine(std::string_view text);

}  // namespace sieve
