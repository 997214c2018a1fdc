#include "auth/login_gate.h"

#include <string>

namespace auth {
namespace {

using base::Errc;

LoginRefusal RefusalOf(const base::Error& error) {
  switch (error.code()) {
    case Errc::kDenied:
    case Errc::kNotFound:  // The account went away between the password and the mailbox.
      return LoginRefusal::kWrong;
    case Errc::kLimit:
      return LoginRefusal::kForbidden;
    case Errc::kInvalid:
      return LoginRefusal::kMalformed;
    default:
      return LoginRefusal::kNotNow;
  }
}

}  // namespace

bool MayLogIn(const net::Connection& connection, bool plaintext_on_loopback) {
  return connection.is_tls() || (plaintext_on_loopback && connection.peer().is_loopback);
}

void LogLogin(std::string_view protocol, std::string_view account, const net::Connection& connection,
              const std::optional<base::LogField>& more) {
  const base::LogField who[] = {{"protocol", protocol},
                                {"account", account},
                                {"client", connection.peer().ip},
                                {"tls", connection.is_tls() ? connection.tls().version : "none"}};
  if (more.has_value()) {
    base::LogInfo("login", {who[0], who[1], who[2], who[3], *more});
  } else {
    base::LogInfo("login", {who[0], who[1], who[2], who[3]});
  }
}

LoginRefusal LogRefusal(const Authenticator& authenticator, std::string_view protocol, std::string_view name,
                        const net::Connection& connection, const base::Error& error) {
  const LoginRefusal refusal = RefusalOf(error);
  // These words are what filters look for.
  const std::string reason = refusal == LoginRefusal::kWrong ? "the address or the password is wrong" : error.message();
  base::LogWarning("login_failed", {{"protocol", protocol},
                                    {"account", authenticator.NameForLog(name)},
                                    {"client", connection.peer().ip},
                                    {"reason", reason}});
  return refusal;
}

}  // namespace auth
