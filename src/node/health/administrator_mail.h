// Mail from a node to the people who run the site.
#pragma once

#include <functional>
#include <string>

#include "accounts/site.h"
#include "async/asio.h"
#include "base/result.h"

namespace node {

// Queues one mail for all accounts with the role `admin`, or for the postmaster if there is none. Nobody has it after
// an error, so another try gives nobody a second copy.
async::Task<base::Result<>> MailAdministrators(const accounts::Site* site, std::string postmaster, std::string subject,
                                               std::string text);

// This is MailAdministrators(), bound to one site.
using AdministratorMail = std::function<async::Task<base::Result<>>(std::string subject, std::string text)>;

}  // namespace node
