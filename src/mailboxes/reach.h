// For the parts of this module that know an account by its id.
#pragma once

#include <cstdint>

#include "async/asio.h"
#include "gateway/mail_access.h"
#include "mailboxes/mailboxes.h"

namespace mailboxes {

// The account as the user reaches it, who owns it or may have been granted rights. The result borrows the user.
gateway::AccountAccess Reach(Mailboxes* user, store::AccountId account);

// Of a folder that has been deleted. If this fails, the metadata only takes space: no folder gets that UIDVALIDITY
// again.
async::Task<void> DropMetadata(gateway::AccountAccess account, std::uint32_t uid_validity);

}  // namespace mailboxes
