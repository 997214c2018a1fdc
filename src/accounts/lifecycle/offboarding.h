// The state of a leaver: an account that `user offboard` has locked, and that nobody has unlocked since.
// docs/design/access.md, "Leavers"
//
// Thread: the engine's.
#pragma once

#include "accounts/site.h"

namespace accounts {

// Returns whether the account is a leaver. The profile is read only if the account is locked.
async::Task<base::Result<bool>> IsOffboarded(gateway::Client* mail, store::ListedAccount listed);
async::Task<base::Result<bool>> IsOffboarded(gateway::Client* mail, store::Account account);

// Makes a locked account a leaver, whose settings are still its user's. One that is a leaver already stays as
// it is.
async::Task<base::Result<>> MarkAsOffboarded(gateway::Client* mail, store::AccountId account);

}  // namespace accounts
