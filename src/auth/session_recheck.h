// For a node that may have missed a change of accounts. docs/design/mail-flow.md, "Ending sessions"
#pragma once

#include "async/asio.h"
#include "auth/authenticator.h"
#include "auth/session_registry.h"

namespace auth {

// Ends the sessions whose account is gone, or has another password hash than they logged in with. Returns false if some
// accounts could not be read; their sessions stay. Thread: the engine's. Both arguments outlive the task.
async::Task<bool> EndStaleSessions(SessionRegistry* sessions, Directory* directory);

}  // namespace auth
