// Whether the node has time for a client and its mail, and what it is told if not.
#include <algorithm>

#include <fmt/format.h>

#include "base/log.h"
#include "smtp/server/session.h"

namespace smtp {
namespace {

// Places may begin to lack while a client is silent.
constexpr std::chrono::seconds kLookAgainAfter{10};

}  // namespace

// Users who log in are known then only: at the greeting of their own ports nobody is refused.
bool Session::IsRefusedAtGreeting() {
  if (services_->admission == nullptr || settings_->submission) return false;
  const std::string& ip = connection_->peer().ip;
  if (services_->admission->TakesConnection(ip, is_trusted()) && IsWithinRateLimit(true)) return false;
  TurnAway();
  return true;
}

// Not 454: the client would go on in plain text (RFC 3207 §4).
bool Session::IsRefusedAtStartTls() {
  if (services_->admission == nullptr || settings_->submission) return false;
  if (services_->admission->TakesHandshake(connection_->peer().ip, is_trusted())) return false;
  TurnAway();
  return true;
}

void Session::TurnAway() {
  if (MayLog()) base::LogInfo("client_put_off", {{"client", connection_->peer().ip}});
  Reply(421, fmt::format("4.3.2 {} is overloaded, try again later", settings_->hostname));
}

bool Session::IsWithinRateLimit(bool is_connection) const {
  const std::string& ip = connection_->peer().ip;
  return services_->admission->IsWithinRateLimit(ip, is_trusted() || services_->judge->KnowsClient(ip), is_connection);
}

// The rate limit has counted the first mail with its connection.
bool Session::IsPutOff() {
  if (services_->admission == nullptr) return false;
  const bool follows_handshake = !has_begun_mail_ && connection_->is_tls() && !settings_->submission;
  if (services_->admission->TakesSender(connection_->peer().ip, is_trusted(), follows_handshake) &&
      (!has_begun_mail_ || IsWithinRateLimit(false))) {
    has_begun_mail_ = true;
    return false;
  }
  return true;
}

std::chrono::seconds Session::PatienceFor(std::chrono::seconds usual) const {
  if (services_->admission == nullptr || !services_->admission->lacks_places() || is_trusted()) return usual;
  return services_->admission->PatienceWith(connection_->peer().ip, usual);
}

async::Task<base::Result<std::size_t>> Session::ReadPatiently(std::span<char> into, std::chrono::seconds usual) {
  const base::SteadyTime began = services_->clock->SteadyNow();
  Patience::Duration silent{0};
  for (;;) {
    const Patience::Duration left = patience_.Left(usual, PatienceFor(usual), silent);
    if (left <= Patience::Duration::zero()) co_return base::Error(base::Errc::kTimeout, "the client took too long");
    connection_->SetDeadline(std::min(std::chrono::ceil<std::chrono::seconds>(left), kLookAgainAfter));
    base::Result<std::size_t> bytes = co_await connection_->Read(into);
    silent = std::chrono::duration_cast<Patience::Duration>(services_->clock->SteadyNow() - began);
    if (!bytes && bytes.error().code() == base::Errc::kTimeout) continue;
    if (PatienceFor(usual) < usual) patience_.NotePause(silent);
    if (bytes) NoteArrival();
    co_return bytes;
  }
}

// Before the client is waited for. False: the mail has lost them, and is refused.
bool Session::KeepBuffers() {
  if (!receiving_ || body_->refusal()) return true;
  if (services_->admission->MayReceive(&*receiving_, body_->buffer_bytes(), connection_->peer().ip)) return true;
  body_->Abandon({451, std::string(kOverloaded)});
  receiving_.reset();
  return false;
}

std::span<char> Session::SpaceForMail() {
  const std::span<char> space = body_->Space();
  return KeepBuffers() ? space : body_->Space();
}

bool Session::BatchesReplies() const {
  return !out_.empty() && services_->batcher != nullptr && services_->batcher->BatchesReplies();
}

}  // namespace smtp
