// The login gate: what the sessions of all protocols do alike when a client logs in, so that the log and its readers
// (packaging/fail2ban) know one form of it.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "auth/authenticator.h"
#include "base/log.h"
#include "base/result.h"
#include "net/connection.h"

namespace auth {

// Whether a password may travel over the connection: under TLS, or, where the node allows it, within this machine.
bool MayLogIn(const net::Connection& connection, bool plaintext_on_loopback);

// `login protocol=... account=... client=... tls=...`, and what the protocol has to add.
void LogLogin(std::string_view protocol, std::string_view account, const net::Connection& connection,
              const std::optional<base::LogField>& more = std::nullopt);

// What a client is told that was not let in.
enum class LoginRefusal : std::uint8_t {
  kWrong,      // The name or the password: counts as a failed login.
  kForbidden,  // They are right, but the account may not log in this way. The error's message says why.
  kMalformed,  // What it sent is no message of the mechanism.
  kNotNow,     // Nothing was checked: it must not throw its password away.
};

// `login_failed protocol=... account=... client=... reason=...`. `name` is what the client called itself,
// and is logged as Authenticator::NameForLog() has it.
LoginRefusal LogRefusal(const Authenticator& authenticator, std::string_view protocol, std::string_view name,
                        const net::Connection& connection, const base::Error& error);

}  // namespace auth
