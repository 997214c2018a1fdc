#include "managesieve/server/session.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "auth/login_gate.h"
#include "auth/sasl_login.h"
#include "auth/sasl_messages.h"
#include "base/base64.h"
#include "base/log.h"
#include "managesieve/server/script_commands.h"
#include "sieve/script.h"

namespace managesieve {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kProtocol = "managesieve";
constexpr RequestLimits kLimitsBeforeLogin{.line_bytes_max = auth::kSaslLineBytesMax,
                                           .literal_bytes_max = auth::kSaslLineBytesMax};
// A script and its name may both be literals.
constexpr RequestLimits kLimitsAfterLogin{.literal_bytes_max = sieve::kScriptBytesMax + 1024,
                                          .dropped_bytes_max = 16u << 20};
// A command reads all scripts of the account, and copies one on its way to the store or into the response.
constexpr std::uint64_t kScriptWorkBytes = sieve::kScriptBytesPerAccountMax + (4 * sieve::kScriptBytesMax);

}  // namespace

Session::Session(std::unique_ptr<net::Connection> connection, const Settings* settings, const Services* services)
    : connection_(std::move(connection)), settings_(settings), services_(services) {}

Task<void> Session::Run() {
  SayCapabilities();
  while (end_.empty()) {
    Result<Request> request = co_await NextRequest();
    if (login_.is_ended()) end_ = "ended_by_operator";
    if (request && end_.empty()) co_await Handle(*std::move(request));
  }
  if (co_await Flush()) co_await connection_->Shutdown();
  if (!account_) co_return;
  base::LogInfo(
      "logout",
      {{"protocol", kProtocol}, {"account", account_->address}, {"client", connection_->peer().ip}, {"end", end_}});
}

// After an error the session has ended.
Task<Result<Request>> Session::NextRequest() {
  const Result<> flushed = co_await Flush();
  memory_.Release();
  std::uint64_t received = 0;
  for (bool has_part = false; flushed; has_part = true) {
    if (auto request = reader_.Read(&input_, account_ ? kLimitsAfterLogin : kLimitsBeforeLogin)) {
      if (request->fault != Request::Fault::kFatal) co_return *std::move(request);
      Dismiss("bad_commands", "the command is too long");
      break;
    }
    if (!co_await memory_.Hold(2 * std::min(received, kLimitsAfterLogin.literal_bytes_max))) {
      Respond("BYE", "TRYLATER", "the server is busy, try again later");
      end_ = "busy";
      break;
    }
    // A client may write a command and its literal separately, and wait with the second for our acknowledgement.
    if (has_part) connection_->AcknowledgeAtOnce();
    const Result<std::size_t> size = co_await connection_->Read(input_.Space());
    if (!size && size.error().code() == Errc::kTimeout) Dismiss("timeout", "idle for too long");
    if (!size) break;
    input_.Commit(*size);
    received += *size;
  }
  if (end_.empty()) end_ = "connection_lost";
  co_return Error(Errc::kClosed, "the session has ended");
}

// The deadline also holds for the request that follows.
Task<Result<>> Session::Flush() {
  connection_->SetDeadline(account_ ? settings_->idle_max : settings_->idle_before_login_max);
  const std::string out = std::exchange(out_, {});
  if (out.empty()) co_return Result<>();
  co_return co_await connection_->Write(out);
}

Task<void> Session::Handle(Request request) {
  if (request.fault == Request::Fault::kTooLarge) {
    RefuseBadCommand("QUOTA/MAXSIZE", sieve::CheckScriptSize(UINT64_MAX).error().message());
  } else if (request.fault == Request::Fault::kSyntax) {
    RefuseBadCommand("", "syntax error");
  } else {
    co_await Handle(ParseCommand(std::move(request.words)));
  }
}

Task<void> Session::Handle(Command command) {
  switch (command.verb) {
    case Verb::kBad:
      co_return RefuseBadCommand("", command.strings.front());
    case Verb::kCapability:
      co_return SayCapabilities();
    case Verb::kNoop:
      co_return Respond("OK", command.strings.empty() ? "" : "TAG " + FormatString(command.strings.front()), "done");
    case Verb::kLogout:
      end_ = "logout";
      co_return Respond("OK", "", "bye");
    case Verb::kStartTls:
      co_return co_await StartTls();
    case Verb::kAuthenticate:
      co_return co_await Authenticate(std::move(command));
    default:
      co_return co_await WorkOnScripts(std::move(command));
  }
}

Task<void> Session::StartTls() {
  if (!offers_tls()) co_return RefuseBadCommand("", "STARTTLS is not available now");
  Respond("OK", "", "begin the TLS handshake");
  Result<> upgraded = co_await Flush();
  // Nothing that was sent in plaintext after STARTTLS may be read as if it had come through TLS (CVE-2011-0411).
  input_.Clear();
  if (upgraded) upgraded = co_await connection_->StartTls(services_->tls);
  if (upgraded) co_return SayCapabilities();  // RFC 5804 §2.2.
  base::LogInfo("tls_failed",
                {{"protocol", kProtocol}, {"client", connection_->peer().ip}, {"error", upgraded.error().message()}});
  end_ = "connection_lost";
  connection_->Close();
}

Task<void> Session::WorkOnScripts(Command command) {
  if (!account_) co_return RefuseBadCommand("", "log in first");
  if (!co_await memory_.Hold(kScriptWorkBytes))
    co_return Respond("NO", "TRYLATER", "the server is busy, try again later");
  sieve::AccountScripts scripts(services_->mail, account_->id,
                                services_->guard_of ? services_->guard_of(*account_, connection_->peer().ip) : nullptr);
  const Result<std::string> response = co_await RunScriptCommand(services_, std::move(scripts), std::move(command));
  if (response) {
    out_ += *response;
    memory_.ShrinkTo(out_.size());
    co_return;
  }
  base::LogWarning("scripts_unavailable", {{"protocol", kProtocol},
                                           {"account", account_->address},
                                           {"client", connection_->peer().ip},
                                           {"error", response.error().message()}});
  Respond("NO", "TRYLATER", "the mail store cannot answer now, try again later");
}

// RFC 5804 §1.7.
void Session::SayCapabilities() {
  const auto say = [this](std::string_view name, std::string_view value) {
    out_ += fmt::format("\"{}\" {}\r\n", name, FormatString(value));
  };
  const std::string mechanisms =
      fmt::format("{}", fmt::join(auth::SaslLogin::Mechanisms(*services_->authenticator), " "));
  say("IMPLEMENTATION", "Posthorn");
  say("SIEVE", sieve::ExtensionNames());
  say("NOTIFY", "mailto");
  say("MAXREDIRECTS", std::to_string(settings_->redirects_max));
  say("SASL", may_log_in() ? mechanisms : "");
  if (offers_tls()) out_ += "\"STARTTLS\"\r\n";
  if (account_) say("OWNER", account_->address);
  say("VERSION", "1.0");
  Respond("OK", "", "ready");
}

void Session::Respond(std::string_view status, std::string_view code, std::string_view text) {
  out_ += FormatResponse(status, code, text);
}

void Session::RefuseBadCommand(std::string_view code, std::string_view text) {
  if (++bad_commands_ < settings_->bad_commands_max) return Respond("NO", code, text);
  Dismiss("bad_commands", "too many bad commands");
}

void Session::Dismiss(std::string_view end, std::string_view text) {
  Respond("BYE", "", text);
  end_ = end;
}

// RFC 5804 §2.1.
Task<void> Session::Authenticate(Command command) {
  if (account_) co_return RefuseBadCommand("", "you are logged in already");
  if (!may_log_in()) co_return RefuseBadCommand("ENCRYPT-NEEDED", "use STARTTLS first");
  const std::string& mechanism = command.strings.front();
  if (!auth::SaslLogin::IsOffered(*services_->authenticator, mechanism))
    co_return RefuseBadCommand("", "this mechanism is not offered");
  Result<std::string> message;
  if (command.strings.size() > 1) {
    message = base::DecodeBase64(command.strings.back());
  } else {
    message = co_await Challenge("");
  }
  auth::SaslLogin login(services_->authenticator, mechanism, {connection_->peer().ip, auth::Service::kSieve, &login_},
                        auth::SaslLogin::LastMessage::kWithSuccess);
  while (message) {
    message = co_await login.Step(*std::move(message));
    if (!message || login.is_done()) break;
    message = co_await Challenge(*std::move(message));
  }
  if (!message) co_return RefuseLogin(login.username(), message.error());
  const Result<> opened = co_await OpenAccount(login.account());
  if (!opened) co_return RefuseLogin(login.account(), opened.error());
  Respond("OK", message->empty() ? "" : "SASL " + FormatString(base::EncodeBase64(*message)), "logged in");
}

Task<Result<std::string>> Session::Challenge(std::string challenge) {
  out_ += FormatString(base::EncodeBase64(challenge)) + "\r\n";
  ASSIGN_OR_CO_RETURN(const Request answer, co_await NextRequest());
  if (answer.fault != Request::Fault::kNone || answer.words.size() != 1 || !answer.words.front().is_string) {
    co_return Error(Errc::kInvalid, "the answer to a challenge is one string");
  }
  if (answer.words.front().text == "*") co_return Error(Errc::kInvalid, "authentication cancelled");
  co_return base::DecodeBase64(answer.words.front().text);
}

Task<Result<>> Session::OpenAccount(std::string address) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await services_->mail->FindAccount(std::move(address)));
  const async::Executor executor = co_await asio::this_coro::executor;
  CO_RETURN_IF_ERROR(login_.Open(executor, kProtocol, *connection_, [this] { connection_->Close(); }));
  memory_ = budget::CommandLease(services_->memory, account.id.value());
  account_ = std::move(account);
  services_->metrics.logins->Add();
  auth::LogLogin(kProtocol, account_->address, *connection_);
  co_return Result<>();
}

void Session::RefuseLogin(std::string_view name, const Error& error) {
  if (!end_.empty()) return;
  if (error.code() == Errc::kInvalid) return RefuseBadCommand("", error.message());
  const auth::LoginRefusal refusal = auth::LogRefusal(*services_->authenticator, kProtocol, name, *connection_, error);
  if (refusal == auth::LoginRefusal::kForbidden) return Respond("NO", "", error.message());
  if (refusal != auth::LoginRefusal::kWrong) {
    return Respond("NO", "TRYLATER", "logging in is not possible now, try again later");
  }
  services_->metrics.login_failures->Add();
  if (++login_failures_ < settings_->login_failures_max)
    return Respond("NO", "", "the address or the password is wrong");
  Dismiss("login_failures", "too many failed logins");
}

bool Session::may_log_in() const {
  return auth::MayLogIn(*connection_, settings_->plaintext_auth_on_loopback);
}

bool Session::offers_tls() const {
  return services_->tls != nullptr && !connection_->is_tls() && !account_;
}

}  // namespace managesieve
