// Which mail is from outside the site, and who has it marked. docs/design/policies.md, "Mail from outside"
#pragma once

#include <string>
#include <string_view>

#include "gateway/client.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

// How a mail has come in, as its envelope keeps it. The sender can choose none of these.
struct Entrance {
  std::string_view client_ip;  // Empty: the server has written the mail.
  std::string_view account;    // Empty: the client has not logged in.
  mail::Origin origin = mail::Origin::kSmtp;
};

bool IsFromOutside(const SubmissionSettings& settings, const routing::AddressBook& book, const Entrance& entrance);

// False: the account's policy marks nothing. It answers at once and on any thread, by what is cached.
bool MayMarkOutsideMail(const gateway::Client* mail, const std::string& account);

}  // namespace smtp
