// What a program of this machine writes to `sendmail`, made fit for SMTP. Pure.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "app/sendmail/sendmail_options.h"
#include "base/clock.h"
#include "base/result.h"
#include "mail/envelope/spool_file.h"

namespace app {

// Who sends, and where and when.
struct LocalWriter {
  std::string login;      // "alice"
  std::string full_name;  // $NAME, or of the user database; -F goes before it.
  std::uint32_t user_id = 0;
  std::string domain;    // Completes addresses without one.
  std::string hostname;  // For the Message-ID.
  base::WallTime now{};
  std::chrono::minutes zone{0};
  std::string unique;  // Makes the Message-ID unique.
};

// Recipients are those of `options.recipients` and with -t those of To, Cc and Bcc (of Resent-To, -Cc and -Bcc when
// there is one of these). Bcc fields are taken out, From, Date and Message-ID are added where they are missing, and
// addresses are completed. Errors: kInvalid (an address is none), kNotFound (nobody is to get it).
base::Result<mail::LocalMail> MakeLocalMail(std::string_view text, const SendmailOptions& options,
                                            const LocalWriter& writer);

// The trace field that stands before the mail: it tells the user id. The same each time that the mail is sent.
std::string TraceOf(const mail::LocalMail& mail, std::string_view hostname);

}  // namespace app
