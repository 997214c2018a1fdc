// Passwords and confirmations, asked for on the terminal. Never from arguments: those are visible to every user of the
// machine.
#pragma once

#include <string>

#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Asks twice on the controlling terminal, without echo. Errors: kInvalid (no terminal, the two differ, empty).
base::Result<std::string> AskForPassword(const std::string& address);

// Asks once: for a password that somebody else checks. Errors: kInvalid (no terminal, empty).
base::Result<std::string> AskForPasswordOnce(const std::string& user);

// Says so if a new password begins or ends with white space.
void WarnOfBlanks(const Invocation& invocation, const std::string& password);

// Asks on the controlling terminal; only "yes" confirms. Errors: kInvalid (no terminal), kDenied (another answer).
base::Result<> AskToConfirm(const std::string& question);

}  // namespace app
