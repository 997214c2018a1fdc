// DATA and BDAT: the bytes of a mail on their way in, and the decision between direct delivery and the queue.
#include <algorithm>
#include <cstring>

#include <fmt/format.h>

#include "base/log.h"
#include "mail/ascii.h"
#include "mail/header.h"
#include "mail/trace.h"
#include "queue/delivery_log.h"
#include "smtp/intake/body_bytes.h"
#include "smtp/server/session.h"

namespace smtp {
namespace {

constexpr std::string_view kDeliveredTo = "Delivered-To";
constexpr std::uint64_t kTraceBytes = 512;  // About what is written before the client's bytes.

// What may only wait does so before it is stored (smtp::Admission): from the queue it would be written a second time,
// and take twice as much of the disk from other mail.
constexpr bool NeedsTheQueue(mail::Class cls) {
  return cls == mail::Class::kHeld || cls == mail::Class::kUnjudged;
}

}  // namespace

bool Session::takes_direct_path() const {
  // Who wants to hear of the delivery hears it from the queue.
  const bool asks_for_word = std::ranges::any_of(transaction_->recipients(), [](const Accepted& accepted) {
    return (accepted.recipient.notify & mail::kNotifySuccess) != 0;
  });
  return settings_->path == Path::kAuto && !NeedsTheQueue(transaction_->cls()) && !asks_for_word &&
         transaction_->CommonPartition().has_value() && transaction_->HasRoomForPrefixes();
}

mffs::Stream Session::StreamOfMail() const {
  std::vector<std::string> accounts;
  for (const Accepted& accepted : transaction_->recipients()) accounts.push_back(accepted.account);
  return services_->mail->StreamOfDelivery(accounts);
}

// Errors: there is no room for a mail of this class. BDAT has the refusal wait for the chunk's end.
base::Result<> Session::BeginBody(DataScanner::Framing framing) {
  BeginInspection();
  const bool direct = takes_direct_path() && !services_->mail->IsHeldUp(*transaction_->CommonPartition());
  if (!digest_) digest_.emplace();
  replog::BodyWriter writer = direct ? services_->mail->NewBodyFor(*transaction_->CommonPartition(), StreamOfMail())
                                     : services_->mail->NewQueuedBody(transaction_->cls());
  writer.Expect(transaction_->from().size_bytes + kTraceBytes);
  HoldUntilJudged(&writer);
  if (services_->admission != nullptr && !may_relay()) receiving_.emplace(services_->admission);
  body_.emplace(std::move(writer),
                IncomingBody::Options{.framing = framing,
                                      .bytes_max = settings_->message_bytes_max,
                                      .mends_line_ends = MendsLineEnds(framing),
                                      .digest = &*digest_,
                                      .is_for_mailbox = direct,
                                      .submission = FieldsForSubmission(),
                                      .takes_long_header = account_.empty(),
                                      .inspection = inspection_.get(),
                                      .forged_server = RefusesOurFields() ? &settings_->hostname : nullptr,
                                      .spam_fields = SpamFieldsOfClient()});
  if (!mail::IsParked(transaction_->cls())) return {};  // Asked at MAIL.
  return services_->mail->Admit(mffs::Stream::kParked, transaction_->from().size_bytes);
}

// Nothing can be smuggled behind a line end of a chunk, whose size is known, and Exchange Online sends mail with bare
// ones to servers that offer BDAT. Clients who may send everywhere need not smuggle.
bool Session::MendsLineEnds(DataScanner::Framing framing) const {
  return framing == DataScanner::Framing::kChunk || settings_->line_ends == LineEnds::kNormalize || may_relay() ||
         settings_->normalize_clients.contains(connection_->peer().ip);
}

// What the client is told, counted.
Refusal Session::RefuseFor(const base::Error& error) {
  const SessionMetrics& metrics = services_->metrics;
  base::Counter* counter = metrics.refused_failed;
  if (error.code() == base::Errc::kNoSpace) counter = metrics.refused_no_space;
  if (error.code() == base::Errc::kReadOnly) counter = metrics.refused_read_only;
  if (error.code() == base::Errc::kBusy) counter = metrics.refused_busy;
  if (error.code() == base::Errc::kDenied) counter = metrics.refused_over_quota;
  if (counter != nullptr) counter->Add();
  const bool is_final = error.code() == base::Errc::kDenied && settings_->when_full == store::WhenFull::kReject;
  return is_final ? Refusal{552, "5.2.2 The mailbox is full"} : RefusalOf(error);
}

// The same of mailboxes without room. A mail that would not fit into an empty one need not come again (RFC 3463 §3.3).
Refusal Session::RefuseFull(bool is_too_large) {
  Refusal refusal = RefuseFor(base::Error(base::Errc::kDenied, "the mailbox is full"));
  if (is_too_large) refusal = {552, "5.2.3 The mail is larger than the mailbox's whole quota"};
  return refusal;
}

async::Task<base::Result<>> Session::ReceiveData() {
  base::Result<> begun = BeginBody(DataScanner::Framing::kDots);
  if (begun) begun = co_await body_->WriteTrace(TraceHeader());
  if (!begun) {
    // Better said before the client has sent its bytes.
    const Refusal refusal = RefuseFor(begun.error());
    CountRefusal(refusal.code);
    Reply(refusal.code, refusal.text);
    ResetTransaction();
    co_return base::Result<>();
  }
  Reply(354, "End data with <CR><LF>.<CR><LF>");
  if (input_.buffered().empty()) {
    if (GathersReplies()) co_await asio::post(co_await asio::this_coro::executor, async::use_task);
    if (!TryFlush()) CO_RETURN_IF_ERROR(co_await Flush());
  }
  for (bool at_end = false; !at_end;) {
    std::span<char> space = SpaceForMail();
    if (space.empty()) {
      co_await body_->Reserve();
      continue;
    }
    ASSIGN_OR_CO_RETURN(const std::size_t bytes, co_await ReadInto(space));
    at_end = body_->CanTakeAtOnce() ? body_->TakeAtOnce(bytes).at_end : (co_await body_->Take(bytes)).at_end;
  }
  if (std::string rest = body_->TakeFollowing(); !rest.empty()) {
    rest.append(input_.buffered());
    input_.Clear();
    input_.PutBack(rest);
  }
  co_await Complete();
  co_return base::Result<>();
}

async::Task<base::Result<>> Session::ReceiveChunk() {
  const bool in_order = !chunk_.malformed && transaction_ && !transaction_->recipients().empty();
  if (in_order && !body_) {
    base::Result<> begun = BeginBody(DataScanner::Framing::kChunk);
    if (begun) begun = co_await body_->WriteTrace(TraceHeader());
    if (!begun) body_->Refuse(RefuseFor(begun.error()));
    if (auto refusal = TakeFromAllowance()) body_->Refuse(*std::move(refusal));
  }
  std::vector<char> discarded(in_order ? 0 : 16u << 10);
  for (std::uint64_t left = chunk_.size_bytes; left > 0;) {
    std::span<char> space = in_order ? SpaceForMail() : std::span<char>(discarded);
    if (space.empty()) {
      co_await body_->Reserve();
      continue;
    }
    space = space.first(static_cast<std::size_t>(std::min<std::uint64_t>(space.size(), left)));
    ASSIGN_OR_CO_RETURN(const std::size_t bytes, co_await ReadInto(space));
    left -= bytes;
    if (in_order) co_await body_->Take(bytes);
  }
  if (in_order && !chunk_.last) KeepBuffers();
  if (chunk_.malformed) {
    // Whatever of the mail came before: it must not be ended without this chunk.
    ResetTransaction();
    Reply(501, "5.5.4 Say BDAT, a size, and LAST or nothing");
    bad_commands_ += 1;
  } else if (!in_order) {
    Reply(503, "5.5.1 Say MAIL and RCPT first");
  } else if (chunk_.last) {
    co_await Complete();
  } else if (body_->refusal()) {
    CountRefusal(body_->refusal()->code);
    Reply(body_->refusal()->code, body_->refusal()->text);
    ResetTransaction();
  } else {
    Reply(250, fmt::format("2.0.0 {} bytes received", chunk_.size_bytes));
  }
  co_return base::Result<>();
}

// The next bytes: what is buffered first, then the connection.
async::Task<base::Result<std::size_t>> Session::ReadInto(std::span<char> space) {
  const std::string_view buffered = input_.buffered();
  if (!buffered.empty()) {
    const std::size_t bytes = std::min(buffered.size(), space.size());
    std::memcpy(space.data(), buffered.data(), bytes);
    input_.Consume(bytes);
    co_return bytes;
  }
  if (!out_.empty()) CO_RETURN_IF_ERROR(co_await Flush());
  ASSIGN_OR_CO_RETURN(const std::size_t bytes, co_await ReadPatiently(space, settings_->data_timeout));
  patience_.NoteBytesOfMail(bytes);
  co_return bytes;
}

// All bytes are here: store them and answer.
async::Task<void> Session::Complete() {
  const base::SteadyTime began = services_->clock->SteadyNow();
  receiving_.reset();
  if (body_->has_bare_line_end()) body_->Refuse({550, "5.6.11 Lines must end in CRLF; this mail has a bare CR or LF"});
  base::Result<replog::Body> body = replog::Body();
  if (!body_->refusal()) {
    if (body_->is_small()) {
      body = body_->FinishSmall();
    } else {
      body = co_await FinishBody();
    }
    if (body) {
      CheckHeader(*body);
    } else if (!body_->refusal()) {
      body_->Refuse(RefuseFor(body.error()));
    }
  }
  if (!body_->refusal() && answer_ == nullptr && !BeginAnswer()) co_await LeaveOutRepeated();
  const bool gathers_first = inspection_ && !judged_ && inspection_->ComputesAhead();
  if (gathers_first && !body_->refusal() && !transaction_->recipients().empty() && WaitsForCompany()) {
    inspection_->Prepare();
    co_await services_->company->Wait();
  }
  if (!body_->refusal()) {
    if (inspection_ && !transaction_->recipients().empty()) co_await AwaitJudgement(&*body);
    CheckRoom(body->size_bytes());
  }
  if (!body_->refusal() && !transaction_->recipients().empty()) {
    if (!gathers_first && WaitsForCompany()) co_await services_->company->Wait();
    const MailToStore mail = ToStore(*body);
    if (!BeginStoring(mail)) co_await AwaitStoring(mail);
  }
  // The last moment: the mail may have waited for filters and for the disk.
  if (!body_->refusal() && user_.is_ended()) body_->Refuse({451, "4.7.0 Not sent: " + std::string(user_.reason())});
  if (!body_->refusal() && !transaction_->recipients().empty()) {
    const auto stored = co_await Store(*std::move(body), began);
    if (!stored) {
      body_->Refuse(RefuseFor(stored.error()));
      NoteNotStored(stored.error());
    }
  }
  storing_.reset();
  const auto& metrics = services_->metrics;
  if (const auto& refusal = body_->refusal()) {
    CountRefusal(refusal->code);
    const std::vector<Accepted>& recipients = transaction_->recipients();
    base::LogInfo("mail_refused", {{"id", transaction_->id()},
                                   {"from", transaction_->sender()},
                                   {"client", connection_->peer().ip},
                                   {"reply", fmt::format("{} {}", refusal->code, refusal->text)},
                                   {"to", recipients.empty() ? "" : recipients.front().recipient.address}});
    Reply(refusal->code, refusal->text);
  } else {
    if (metrics.bytes != nullptr) metrics.bytes->Add(body_->received_bytes());
    if (metrics.commit_seconds != nullptr) {
      metrics.commit_seconds->Observe(std::chrono::duration<double>(services_->clock->SteadyNow() - began).count());
    }
    Reply(250, fmt::format("2.0.0 Ok: {}", transaction_->id()));
    answers_.push_back(std::move(answer_));
    patience_.NoteMailAccepted();
  }
  ResetTransaction();
  // When the node stops, the session ends at its next wait: a client that is not told by then sends the mail again.
  const auto cancellation = co_await asio::this_coro::cancellation_state;
  if (cancellation.cancelled() == asio::cancellation_type::none) co_return;
  connection_->SetDeadline(std::chrono::seconds(1));  // That of the last read may have passed.
  out_.erase(0, connection_->TryWrite(out_));
}

// Errors: of the store; or the mail has its refusal.
async::Task<base::Result<replog::Body>> Session::FinishBody() {
  CO_RETURN_IF_ERROR(co_await body_->End());
  if (body_->writer().holds_parts()) {
    if (!BeginAnswer()) co_await LeaveOutRepeated();
    HeldBytes bytes(&body_->writer(), body_->trace_bytes());
    if (!body_->refusal() && !transaction_->recipients().empty()) co_await Judge(&bytes);
    if (!body_->refusal() && judged_ && mail::IsParked(transaction_->cls())) co_await WriteInSpareTime();
    if (body_->refusal()) co_return base::Error(base::Errc::kBusy, "the mail is refused");
  }
  co_return co_await body_->writer().Finish();
}

void Session::NoteNotStored(const base::Error& error) {
  using base::Errc;
  if (error.code() == Errc::kTimeout || error.code() == Errc::kClosed) answer_->MayBeStored(attempt_);
  // Full, latched and busy volumes say so themselves, once: not once a mail.
  if (error.code() == Errc::kNoSpace || error.code() == Errc::kReadOnly || error.code() == Errc::kBusy) return;
  base::LogError("mail_not_stored", {{"id", transaction_->id()}, {"reason", error.message()}});
}

void Session::CheckHeader(const replog::Body& body) {
  const std::uint32_t hops = body_->header().received_count() + 1;  // Ours is counted too.
  if (hops > settings_->hops_max) body_->Refuse({554, "5.4.6 Too many hops: mail loop detected"});
  CheckAuthors();
  const std::string_view forwarder = transaction_->forwarded_from();
  if (forwarder.empty()) return;
  const std::string head = body.CopyHead();
  const std::string_view own = std::string_view(head).substr(body_->trace_bytes());
  // We have sent it on from this address before: it came back.
  for (const std::string_view place : mail::FindHeaders(own, kDeliveredTo)) {
    if (!mail::EqualsIgnoreCase(mail::Trim(place), forwarder)) continue;
    body_->Refuse({554, "5.4.6 The mail has been forwarded from here already: mail loop detected"});
  }
}

async::Task<base::Result<>> Session::Store(replog::Body body, base::SteadyTime began) {
  // Its client has been sent away and comes again, at a node that would not know of this.
  if (services_->mail->era() != era_) co_return base::Error(base::Errc::kBusy, "the coordinator has changed");
  const std::uint64_t size_bytes = body.size_bytes();
  std::string header;  // For the notice, which is written when the mail is stored.
  if (!transaction_->expanded().empty()) {
    header = body.CopyHead();
    header.resize(mail::HeaderSize(header));
  }
  std::vector<store::DeliveryTarget> targets = DirectTargets(size_bytes);
  const bool direct = !targets.empty();
  if (direct) {
    CO_RETURN_IF_ERROR(co_await DeliverDirectly(std::move(targets), std::move(body)));
  } else {
    CO_RETURN_IF_ERROR(co_await EnqueueMail(std::move(body)));
  }
  if (!transaction_->expanded().empty()) {
    // The mail is stored, whatever becomes of the word about it.
    if (const auto told = co_await TellExpanded(std::move(header)); !told) {
      base::LogWarning("notice_not_queued", {{"id", transaction_->id()}, {"reason", told.error().message()}});
    }
  }
  base::Counter* const counter = direct ? services_->metrics.mails_direct : services_->metrics.mails_queued;
  if (counter != nullptr) counter->Add();
  base::LogInfo("mail_accepted", {{"id", transaction_->id()},
                                  {"from", transaction_->sender()},
                                  {"to", transaction_->recipients().front().recipient.address},
                                  {"recipients", transaction_->recipients().size()},
                                  {"size_bytes", size_bytes},
                                  {"client", connection_->peer().ip},
                                  {"helo", helo_},
                                  {"path", direct ? "direct" : "queue"}});
  if (direct) LogDirectDeliveries(began);
  co_return base::Result<>();
}

// Of one recipient it can be said in the answer to the mail; of several the queue says it for each, and to those of
// ours (see RefusesFull).
void Session::CheckRoom(std::uint64_t size_bytes) {
  const auto& recipients = transaction_->recipients();
  if (body_->refusal() || recipients.size() != 1 || may_relay() || !takes_direct_path()) return;
  const std::string& account = recipients.front().account;
  const std::uint64_t stored_bytes = size_bytes + PrefixOf(recipients.front()).size();
  if (services_->mail->HasRoom(account, stored_bytes)) return;
  body_->Refuse(RefuseFull(services_->mail->IsTooLarge(account, stored_bytes)));
}

// What its copy begins with.
std::string Session::PrefixOf(const Accepted& accepted) const {
  return mail::DeliveryPrefix(transaction_->return_path(), accepted.recipient.address) + transaction_->verdict_fields();
}

std::vector<store::DeliveryTarget> Session::DirectTargets(std::uint64_t size_bytes) const {
  // A reload may have opened the direct path since the mail began: its bytes lie with those of the queue.
  if (!takes_direct_path() || !body_->is_for_mailbox()) return {};
  // Now or never: an attempt that has begun may take effect at any later time.
  if (services_->mail->IsHeldUp(*transaction_->CommonPartition())) return {};
  std::vector<store::DeliveryTarget> targets;
  for (const Accepted& accepted : transaction_->recipients()) {
    store::DeliveryTarget target;
    target.address = accepted.account;
    target.prefix = PrefixOf(accepted);
    // One answer stands for all recipients: a mailbox that may be full is left to the queue, which has one for each.
    if (!services_->mail->SurelyHasRoom(target.address, size_bytes + target.prefix.size())) return {};
    targets.push_back(std::move(target));
  }
  return targets;
}

// As queue::LogDelivery for mail that went through the queue.
void Session::LogDirectDeliveries(base::SteadyTime began) const {
  if (!base::LogEnabled(base::LogLevel::kInfo)) return;
  const std::chrono::duration<double> delay = services_->clock->SteadyNow() - began;
  for (const Accepted& accepted : transaction_->recipients()) {
    base::LogInfo("delivery", {{"id", transaction_->id()},
                               {"from", transaction_->sender()},
                               {"to", accepted.recipient.address},
                               {"relay", "local"},
                               {"delay", fmt::format("{:.2f}", delay.count())},
                               {"dsn", "2.0.0"},
                               {"status", "delivered"},
                               {"answer", queue::AnswerOfMailbox(transaction_->cls())}});
  }
}

async::Task<base::Result<>> Session::DeliverDirectly(std::vector<store::DeliveryTarget> targets, replog::Body body) {
  store::Delivery delivery;
  delivery.cls = transaction_->cls();
  BeginAttempt(*transaction_->CommonPartition());
  delivery.internal_date = attempt_.date;
  delivery.targets = std::move(targets);
  delivery.body = std::move(body);
  store::DeliveryOrigin origin{.mail_id = transaction_->id(),
                               .client_ip = connection_->peer().ip,
                               .helo = helo_,
                               .auth_account = account_,
                               .protocol = std::string(protocol()),
                               .aliases = transaction_->aliases(),
                               .mark = answer_->EncodedMark()};
  base::Result<store::Delivered> delivered =
      co_await services_->mail->DeliverDirectly(std::move(delivery), std::move(origin));
  // Whether a mailbox is full indeed, and which one, its client hears at the next attempt.
  if (!delivered && delivered.error().code() == base::Errc::kLimit) {
    co_return base::Error(base::Errc::kBusy, delivered.error().message());
  }
  CO_RETURN_IF_ERROR(delivered);
  answer_->Stored(*transaction_->CommonPartition(), delivered->entry);
  co_return base::Result<>();
}

async::Task<base::Result<>> Session::EnqueueMail(replog::Body body) {
  // What it releases lies in the site's queue.
  const replog::PartitionId queue = transaction_->is_release()
                                        ? replog::kFirstQueuePartition
                                        : services_->mail->ChooseQueue(transaction_->cls(), body);
  BeginAttempt(queue);
  ASSIGN_OR_CO_RETURN(const queue::QueueId id,
                      co_await services_->mail->EnqueueInto(queue, MakeEnvelope(), std::move(body),
                                                            answer_->EncodedMark(), attempt_.date));
  answer_->Stored(id.partition, id.index);
  co_return base::Result<>();
}

mail::Envelope Session::MakeEnvelope() const {
  mail::Envelope envelope;
  envelope.id = transaction_->id();
  envelope.cls = transaction_->cls();
  envelope.sender = transaction_->return_path();
  envelope.smtputf8 = transaction_->from().smtputf8;
  envelope.body = transaction_->from().body;
  envelope.dsn_return = transaction_->from().dsn_return;
  envelope.envelope_id = transaction_->from().envelope_id;
  envelope.client_ip = connection_->peer().ip;
  envelope.helo = helo_;
  envelope.auth_account = account_;
  envelope.protocol = protocol();
  envelope.received = services_->clock->WallNow();
  for (const Accepted& accepted : transaction_->recipients()) envelope.recipients.push_back(accepted.recipient);
  envelope.aliases = transaction_->aliases();
  envelope.fields = transaction_->verdict_fields();
  return envelope;
}

std::string Session::TraceHeader() const {
  mail::Trace trace;
  trace.helo = helo_;
  trace.client_ip = connection_->peer().ip;
  trace.by = settings_->hostname;
  trace.protocol = protocol();
  trace.id = transaction_->id();
  const std::string_view forwarder = transaction_->forwarded_from();
  const auto& recipients = transaction_->recipients();
  if (!forwarder.empty()) {
    trace.recipient = forwarder;
  } else if (recipients.size() == 1) {
    trace.recipient = recipients.front().recipient.address;
  }
  trace.tls_version = connection_->tls().version;
  trace.tls_cipher = connection_->tls().cipher;
  trace.time = services_->clock->WallNow();
  std::string header;
  // By this field it is known again when the next server sends it back.
  if (!forwarder.empty()) header = fmt::format("{}: {}\r\n", kDeliveredTo, forwarder);
  header += mail::MakeReceived(trace);
  return header;
}

// RFC 3848, RFC 6531 §4.3.
std::string_view Session::protocol() const {
  if (!extended_) return "SMTP";
  const bool utf8 = transaction_ && transaction_->from().smtputf8;
  const bool tls = connection_->is_tls();
  if (!account_.empty()) return utf8 ? (tls ? "UTF8SMTPSA" : "UTF8SMTPA") : (tls ? "ESMTPSA" : "ESMTPA");
  return utf8 ? (tls ? "UTF8SMTPS" : "UTF8SMTP") : (tls ? "ESMTPS" : "ESMTP");
}

}  // namespace smtp
