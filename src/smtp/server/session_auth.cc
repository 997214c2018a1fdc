// STARTTLS (RFC 3207) and AUTH (RFC 4954).
#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "auth/login_gate.h"
#include "auth/sasl_login.h"
#include "auth/sasl_messages.h"
#include "base/base64.h"
#include "base/log.h"
#include "smtp/server/session.h"

namespace smtp {

async::Task<bool> Session::UpgradeToTls() {
  Reply(220, "2.0.0 Ready to start TLS");
  const auto flushed = co_await Flush();
  if (!flushed) co_return false;
  // RFC 3207 §4.2: nothing said in plaintext counts, and nothing that was sent behind STARTTLS may be read as if it had
  // come through TLS (CVE-2011-0411).
  input_.Clear();
  user_.Leave();
  connection_->SetDeadline(PatienceFor(settings_->command_timeout));
  // Users' passwords come over the one; other servers would send their mail without TLS.
  const auto upgraded =
      co_await connection_->StartTls(settings_->submission ? services_->tls : services_->tls->opportunistic());
  if (!upgraded) {
    base::LogInfo("tls_failed", {{"client", connection_->peer().ip}, {"reason", upgraded.error().message()}});
    connection_->Close();
    co_return false;
  }
  ResetTransaction();
  helo_.clear();
  extended_ = false;
  account_.clear();
  account_id_ = {};
  co_return true;
}

async::Task<base::Result<>> Session::Authenticate() {
  return auth_.mechanism == "LOGIN" ? AuthenticateLogin() : RunSasl();
}

// SCRAM stands first for the clients that take the first one that they know.
std::string Session::Mechanisms() const {
  std::vector<std::string_view> names = auth::SaslLogin::Mechanisms(*services_->authenticator);
  std::ranges::rotate(names,
                      std::ranges::find_if(names, [](std::string_view name) { return name.starts_with("SCRAM"); }));
  names.insert(std::ranges::find(names, "PLAIN") + 1, "LOGIN");
  return fmt::format("{}", fmt::join(names, " "));
}

bool Session::OffersMechanism(std::string_view mechanism) const {
  return mechanism == "LOGIN" || auth::SaslLogin::IsOffered(*services_->authenticator, mechanism);
}

// Sends a challenge and returns the client's decoded answer; nothing when it cancelled or sent no base64: the reply is
// said then.
async::Task<base::Result<std::optional<std::string>>> Session::AskClient(std::string challenge) {
  Reply(334, base::EncodeBase64(challenge));
  CO_RETURN_IF_ERROR(co_await Flush());
  for (;;) {
    if (const auto line = input_.TakeLine(auth::kSaslLineBytesMax)) {
      if (line->is_too_long) {
        Reply(500, "5.5.6 The authentication exchange line is too long");
        co_return std::nullopt;
      }
      if (line->text == "*") {
        Reply(501, "5.7.0 Authentication cancelled");
        co_return std::nullopt;
      }
      auto decoded = base::DecodeBase64(line->text);
      if (decoded) co_return std::optional<std::string>(*std::move(decoded));
      Reply(501, "5.5.2 That was no base64");
      co_return std::nullopt;
    }
    CO_RETURN_IF_ERROR(co_await Fill());
  }
}

// What came with AUTH, or the answer to the first challenge. Nothing: a reply was said.
async::Task<base::Result<std::optional<std::string>>> Session::InitialResponse(std::string challenge) {
  if (!auth_.has_initial) co_return co_await AskClient(std::move(challenge));
  auto decoded = base::DecodeBase64(auth_.initial == "=" ? "" : auth_.initial);
  if (decoded) co_return std::optional<std::string>(*std::move(decoded));
  Reply(501, "5.5.2 That was no base64");
  co_return std::nullopt;
}

// The LOGIN mechanism has no RFC; clients expect these two words.
async::Task<base::Result<>> Session::AuthenticateLogin() {
  ASSIGN_OR_CO_RETURN(std::optional<std::string> address, co_await InitialResponse("Username:"));
  if (!address) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(std::optional<std::string> password, co_await AskClient("Password:"));
  if (!password) co_return base::Result<>();
  auto verified = co_await services_->authenticator->Verify(*address, *std::move(password),
                                                            {connection_->peer().ip, auth::Service::kSmtp, &user_});
  if (verified) {
    co_await LoggedIn(*std::move(verified));
  } else {
    RefuseLogin(*address, verified.error());
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> Session::RunSasl() {
  auth::SaslLogin login(services_->authenticator, auth_.mechanism,
                        {connection_->peer().ip, auth::Service::kSmtp, &user_});
  ASSIGN_OR_CO_RETURN(std::optional<std::string> message, co_await InitialResponse(""));
  while (message) {
    auto answer = co_await login.Step(*std::move(message));
    if (!answer) RefuseLogin(login.username(), answer.error());
    if (login.is_done()) co_await LoggedIn(login.account());
    if (!answer || login.is_done()) break;
    ASSIGN_OR_CO_RETURN(message, co_await AskClient(*std::move(answer)));
  }
  co_return base::Result<>();
}

async::Task<void> Session::LoggedIn(std::string account) {
  const auto opened = user_.Open(co_await asio::this_coro::executor, settings_->submission ? "submission" : "smtp",
                                 *connection_, [this] { Disconnect(); });
  if (!opened) co_return RefuseLogin(account, opened.error());
  account_ = std::move(account);
  account_id_ = store::AccountId(user_.login().user.account_id);
  if (services_->metrics.logins != nullptr) services_->metrics.logins->Add();
  auth::LogLogin("smtp", account_, *connection_, base::LogField("mechanism", auth_.mechanism));
  Reply(235, "2.7.0 Authentication successful");
}

// The operator has ended the session. This may be called at any of its waits.
void Session::Disconnect() {
  // A mail that is being stored gets its reply first, or its client would send it again. The session ends after that.
  if (body_ && submission_->intake()->may_store()) return;
  NoteArrival();
  // Otherwise a write may be under way, and have sent half a reply.
  if (out_.empty()) {
    ReplyEnded();
    TryFlush();
  }
  connection_->Close();
}

void Session::ReplyEnded() {
  Reply(421, "4.7.0 Closing: " + std::string(user_.reason()));
}

void Session::RefuseLogin(std::string_view name, const base::Error& error) {
  switch (auth::LogRefusal(*services_->authenticator, "smtp", name, *connection_, error)) {
    case auth::LoginRefusal::kMalformed:
      bad_commands_ += 1;
      Reply(501, "5.5.2 " + error.message());
      break;
    case auth::LoginRefusal::kWrong:
      bad_commands_ += 1;
      if (services_->metrics.login_failures != nullptr) services_->metrics.login_failures->Add();
      Reply(535, "5.7.8 The name or the password is wrong");
      break;
    case auth::LoginRefusal::kForbidden:
      bad_commands_ += 1;
      Reply(535, "5.7.8 " + error.message());
      break;
    case auth::LoginRefusal::kNotNow:
      Reply(454, "4.7.0 Temporary authentication failure, try again later");
      break;
  }
}

std::optional<Refusal> Session::CheckPermission() {
  if (!user_.is_ended()) return std::nullopt;
  return Refusal{451, "4.7.0 Not sent: " + std::string(user_.reason())};
}

}  // namespace smtp
