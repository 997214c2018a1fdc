// For a node that may have missed a change of accounts. docs/design/mail-flow.md, "Ending sessions"
#pragma once

#include "async/asio.h"
#include "auth/authenticator.h"
#include "auth/session_registry.h"

namespace auth {

// All borrowed. `methods` may be null if nobody has logged in by one.
struct RecheckParts {
  SessionRegistry* sessions = nullptr;
  Directory* directory = nullptr;
  LoginMethods* methods = nullptr;
};

// Ends the sessions whose account is gone or locked, or no longer has the password that they logged in with. Returns
// false if some accounts could not be read; their sessions stay. Thread: the engine's.
async::Task<bool> EndStaleSessions(RecheckParts parts, AccountChoice is_chosen = nullptr);

}  // namespace auth
