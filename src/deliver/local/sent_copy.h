// Where the copy of a mail goes that a member has sent as a team. docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"

namespace deliver {

// Into the team's Sent folder, which is made if it is missing, and as read for the member. No script runs on it. The
// result has no delivery yet. Errors: kNotFound (the team is gone), and those that pass.
async::Task<base::Result<store::Filing>> FilingOfSentCopy(gateway::Client* mail, std::string team, std::string member);

}  // namespace deliver
