// Whether the node has time for a client and its mail, and what it is told if not.
#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "base/log.h"
#include "queue/scheduler.h"
#include "smtp/server/session.h"

namespace smtp {
namespace {

constexpr std::string_view kBusy = "4.3.2 The server is overloaded, try again later";
// Places may begin to lack while a client is silent.
constexpr std::chrono::seconds kLookAgainAfter{10};

}  // namespace

// Users who log in are known then only: at the greeting of their own ports nobody is refused.
bool Session::IsRefusedAtGreeting() {
  if (services_->admission == nullptr || settings_->submission) return false;
  const std::string& ip = connection_->peer().ip;
  if (services_->admission->TakesConnection(ip, may_relay()) && IsWithinRateLimit(true)) return false;
  TurnAway();
  return true;
}

// Not 454: the client would go on in plain text (RFC 3207 §4).
bool Session::IsRefusedAtStartTls() {
  if (services_->admission == nullptr || settings_->submission) return false;
  if (services_->admission->TakesHandshake(connection_->peer().ip, may_relay())) return false;
  TurnAway();
  return true;
}

void Session::TurnAway() {
  if (MayLog()) base::LogInfo("client_put_off", {{"client", connection_->peer().ip}});
  Reply(421, fmt::format("4.3.2 {} is overloaded, try again later", settings_->hostname));
}

bool Session::IsWithinRateLimit(bool is_connection) const {
  const std::string& ip = connection_->peer().ip;
  return services_->admission->IsWithinRateLimit(ip, may_relay() || services_->judge->KnowsClient(ip), is_connection);
}

// The rate limit has counted the first mail with its connection.
bool Session::IsPutOff(const MailFrom& from) {
  if (services_->admission == nullptr) return false;
  const bool follows_handshake = !has_begun_mail_ && connection_->is_tls() && !settings_->submission;
  if (services_->admission->TakesSender(connection_->peer().ip, may_relay(), follows_handshake) &&
      (!has_begun_mail_ || IsWithinRateLimit(false))) {
    has_begun_mail_ = true;
    return false;
  }
  RefuseSender(from, 450, kBusy);
  return true;
}

std::chrono::seconds Session::PatienceFor(std::chrono::seconds usual) const {
  if (services_->admission == nullptr || !services_->admission->lacks_places() || may_relay()) return usual;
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
  if (receiving_->Keeps(body_->writer().buffer_bytes(), connection_->peer().ip)) return true;
  body_->Abandon({451, std::string(kBusy)});
  receiving_.reset();
  return false;
}

std::span<char> Session::SpaceForMail() {
  const std::span<char> space = body_->Space();
  return KeepBuffers() ? space : body_->Space();
}

MailToStore Session::ToStore(const replog::Body& body) const {
  std::uint64_t unwritten_bytes = 0;
  for (const std::string_view piece : body.in_memory()) unwritten_bytes += piece.size();
  return ToStore(body.size_bytes(), unwritten_bytes);
}

MailToStore Session::ToStore(std::uint64_t size_bytes, std::uint64_t unwritten_bytes) const {
  MailToStore mail{.cls = transaction_->cls(),
                   .bytes = unwritten_bytes,
                   .is_for_queue = !takes_direct_path() || !body_->is_for_mailbox()};
  if (!mail.is_for_queue) return mail;
  const auto recipients = static_cast<std::uint32_t>(transaction_->recipients().size());
  mail.copies_bytes = size_bytes * recipients;
  mail.is_to_many = queue::Scheduler::IsLarge(recipients, size_bytes) && !may_relay();
  return mail;
}

// The parts of a large spam would take the disk from good mail before anybody knows what it is.
void Session::HoldUntilJudged(replog::BodyWriter* writer) const {
  if (services_->admission == nullptr || inspection_ == nullptr || may_relay()) return;
  writer->HoldWhile([holding = Admission::Holding(services_->admission)](std::uint64_t size_bytes) mutable {
    return holding.GrowTo(size_bytes);
  });
}

// Of a mail that may wait, and whose parts are held. Its last part is left to write.
async::Task<void> Session::WriteInSpareTime() {
  replog::BodyWriter& writer = body_->writer();
  // It asks as its first part would. Places that it kept for all of them would be missing for many small mails.
  const MailToStore mail = ToStore(writer.size_bytes(), replog::BodyWriter::kPartBytes);
  if (!BeginStoring(mail)) co_await AwaitStoring(mail);
  storing_.reset();
  while (!body_->refusal() && writer.holds_parts()) {
    const base::Result<> written = co_await writer.WriteHeldPart();
    if (!written) co_return body_->Refuse(RefuseFor(written.error()));
    co_await services_->admission->AwaitSpareTime();
  }
}

// A disk that is slow gathers mail by itself, and the sessions of what may wait would count as company that never
// comes.
bool Session::WaitsForCompany() {
  if (services_->company == nullptr || (services_->admission != nullptr && services_->admission->is_contended()))
    return false;
  const bool is_in_cluster = services_->is_in_cluster != nullptr && services_->is_in_cluster->load();
  return services_->company->MustWait(is_in_cluster ? Company::Writes::kCopies : Company::Writes::kOneCopy);
}

bool Session::GathersReplies() const {
  return !out_.empty() && services_->company != nullptr && services_->company->GathersReplies();
}

// False: the mail has to wait for that, or is refused.
bool Session::BeginStoring(const MailToStore& mail) {
  if (services_->admission == nullptr) return true;
  services_->admission->Learn(connection_->peer().ip, may_relay() ? mail::Class::kKnown : mail.cls);
  storing_ = services_->admission->BeginStoring(mail);
  return storing_.has_value();
}

async::Task<void> Session::AwaitStoring(MailToStore mail) {
  mail.name = std::hash<std::string>()(answer_->EncodedMark());
  storing_ = co_await services_->admission->AwaitStoring(mail);
  if (!storing_) body_->Refuse({451, std::string(kBusy)});
}

}  // namespace smtp
