// Whose colleague an account is, for invitations and free/busy times. docs/reference/calendars.md, "Rooms"
#pragma once

#include <string>

#include "gateway/client.h"

namespace scheduling {

// Says whether the domain is the account's own, or the account is a room that has been granted to it.
// Thread: any. Borrows the client. Errors: those of the client.
async::Task<base::Result<bool>> ServesDomain(gateway::Client* mail, store::Account account, std::string domain);

}  // namespace scheduling
