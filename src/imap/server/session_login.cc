// STARTTLS, AUTHENTICATE and LOGIN (RFC 3501 §6.2).
#include <utility>

#include "auth/login_gate.h"
#include "auth/sasl_login.h"
#include "base/base64.h"
#include "base/log.h"
#include "imap/server/session.h"

namespace imap {

async::Task<Reply> Session::Do(StartTls) {
  if (connection_->is_tls()) co_return Bad("TLS is on already");
  if (services_->tls == nullptr) co_return Bad("TLS is not configured");
  starting_tls_ = true;
  co_return Ok("begin TLS now");
}

async::Task<void> Session::UpgradeToTls() {
  starting_tls_ = false;
  input_.Clear();
  connection_->SetDeadline(settings_->login_timeout);
  const auto upgraded = co_await connection_->StartTls(services_->tls);
  if (upgraded.has_value()) co_return;
  base::LogInfo("tls_failed", {{"client", connection_->peer().ip}, {"reason", upgraded.error().message()}});
  lost_ = true;
}

async::Task<Reply> Session::Do(Authenticate authenticate) {
  if (!auth::SaslLogin::IsOffered(*services_->authenticator, authenticate.mechanism)) {
    co_return No("", "this SASL mechanism is not offered; CAPABILITY tells which are");
  }
  if (!may_log_in()) co_return No(kCodePrivacyRequired, "start TLS first");
  std::string message;
  if (authenticate.initial.has_value()) {
    auto decoded = base::DecodeBase64(*authenticate.initial);
    if (!decoded.has_value()) co_return Bad("the answer is no base64");
    message = *std::move(decoded);
  } else {
    auto answer = co_await AskForAnswer("");
    if (!answer.has_value()) co_return answer.error();
    message = *std::move(answer);
  }
  co_return co_await RunSasl(std::move(authenticate.mechanism), std::move(message));
}

async::Task<Reply> Session::RunSasl(std::string mechanism, std::string message) {
  auth::SaslLogin login(services_->authenticator, mechanism, {connection_->peer().ip, auth::Service::kImap, &user_});
  for (;;) {
    auto said = co_await login.Step(std::move(message));
    if (!said.has_value() && said.error().code() == base::Errc::kInvalid) co_return Bad(said.error().message());
    if (!said.has_value()) co_return RefuseLogin(login.username(), said.error());
    if (login.is_done()) co_return co_await OpenAccount(login.account());
    auto answer = co_await AskForAnswer(*std::move(said));
    if (!answer.has_value()) co_return answer.error();
    message = *std::move(answer);
  }
}

// Sends a challenge and returns the client's answer, both without their base64.
async::Task<std::expected<std::string, Reply>> Session::AskForAnswer(std::string challenge) {
  conversation_.out.Add(ContinuationLine(base::EncodeBase64(challenge)));
  co_await conversation_.out.Flush();
  input_.reader().ExpectLine();
  auto event = co_await input_.Next();
  if (!event.has_value()) {
    Lost(event.error());
    co_return std::unexpected(Bad("the answer did not come"));
  }
  auto* line = std::get_if<LineReady>(&*event);
  if (line == nullptr) co_return std::unexpected(Bad("the answer is too long"));
  if (line->text == "*") co_return std::unexpected(Bad("authentication cancelled"));
  auto decoded = base::DecodeBase64(line->text);
  if (!decoded.has_value()) co_return std::unexpected(Bad("the answer is no base64"));
  co_return *std::move(decoded);
}

async::Task<Reply> Session::Do(Login login) {
  if (!may_log_in()) co_return No(kCodePrivacyRequired, "start TLS first");
  auto verified = co_await services_->authenticator->Verify(login.user, std::move(login.password),
                                                            {connection_->peer().ip, auth::Service::kImap, &user_});
  if (!verified.has_value()) co_return RefuseLogin(login.user, verified.error());
  co_return co_await OpenAccount(*std::move(verified));
}

async::Task<Reply> Session::OpenAccount(std::string address) {
  auto actor = co_await mailboxes::FindActor(&services_->mail, address);
  if (!actor.has_value()) co_return RefuseLogin(address, actor.error());
  const auto opened = user_.Open(co_await asio::this_coro::executor, "imap", *connection_, [this] { Disconnect(); });
  if (!opened.has_value()) co_return RefuseLogin(address, opened.error());
  conversation_.mail =
      std::make_unique<mailboxes::Mailboxes>(&services_->mail, *std::move(actor), mailboxes::Mailboxes::Reads::kFenced);
  conversation_.memory = conversation_.NewLease();
  input_.memory() = conversation_.NewLease();
  input_.SetEnd(std::nullopt);
  input_.reader().SetLimits(settings_->reader);
  if (services_->metrics.logins != nullptr) services_->metrics.logins->Add();
  auth::LogLogin("imap", address, *connection_);
  co_return Reply{.condition = Condition::kOk, .code = "CAPABILITY " + Capabilities(), .text = "logged in"};
}

// A store or directory that fails is no wrong password: the client must not throw its password away.
Reply Session::RefuseLogin(const std::string& address, const base::Error& error) {
  const auth::LoginRefusal refusal = auth::LogRefusal(*services_->authenticator, "imap", address, *connection_, error);
  if (refusal == auth::LoginRefusal::kForbidden) return No(kCodeContactAdmin, error.message());
  if (refusal != auth::LoginRefusal::kWrong) {
    return No(kCodeUnavailable, "logging in is not possible at the moment; try again later");
  }
  if (services_->metrics.login_failures != nullptr) services_->metrics.login_failures->Add();
  if (++login_failures_ >= settings_->login_failures_max) SayBye("too many wrong passwords");
  return No(kCodeAuthenticationFailed, "the address or the password is wrong");
}

}  // namespace imap
