// DATA and BDAT: receives the bytes of a mail, hands it to its Submission, and turns the outcome into a reply.
#include <algorithm>
#include <cstring>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "filter/client_address.h"
#include "mail/header/trace.h"
#include "smtp/server/session.h"

namespace smtp {

async::Task<base::Result<>> Session::ReceiveData() {
  co_await BeginBody(DataScanner::Framing::kDots);
  if (body_->refusal()) {
    // Better said before the client has sent its bytes.
    RefuseMail(*body_->refusal());
    co_return base::Result<>();
  }
  Reply(354, "End data with <CR><LF>.<CR><LF>");
  if (input_.buffered().empty()) {
    if (BatchesReplies()) co_await asio::post(co_await asio::this_coro::executor, async::use_task);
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
  const bool in_order = !chunk_.malformed && submission_ && !transaction().recipients().empty();
  if (in_order && !body_) co_await BeginBody(DataScanner::Framing::kChunk);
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
    // RFC 2033 §4.3: the last chunk has a reply for each accepted recipient, and there is none.
    if (!settings_->lmtp || !chunk_.last) Reply(503, "5.5.1 Say MAIL and RCPT first");
  } else if (chunk_.last) {
    co_await Complete();
  } else if (body_->refusal() && settings_->lmtp) {
    // The transaction stays, because a client that has pipelined the last chunk waits for all its replies.
    Reply(body_->refusal()->code, body_->refusal()->text);
  } else if (body_->refusal()) {
    RefuseMail(*body_->refusal());
  } else {
    Reply(250, fmt::format("2.0.0 {} bytes received", chunk_.size_bytes));
  }
  co_return base::Result<>();
}

// If the mail cannot be taken, the body has a refusal afterwards.
async::Task<void> Session::BeginBody(DataScanner::Framing framing) {
  MailSource* const source = this;
  std::optional<Refusal> refusal = co_await submission_->BeginMessage(DescribeClient(), source);
  const MailIntake* const intake = submission_->intake();
  if (!digest_) digest_.emplace();
  if (services_->admission != nullptr && !is_trusted()) receiving_.emplace();
  // A user may forward a mail together with the verdict fields that we gave it.
  const bool removes_our_fields = intake->inspection() != nullptr && account_.empty();
  body_.emplace(intake->NewBody(),
                IncomingBody::Options{.framing = framing,
                                      .bytes_max = settings_->message_bytes_max,
                                      .mends_line_ends = MendsLineEnds(framing),
                                      .digest = &*digest_,
                                      .submission = submission_->FieldsToAdd(),
                                      .takes_long_header = account_.empty(),
                                      .inspection = intake->inspection(),
                                      .forged_server = removes_our_fields ? &settings_->hostname : nullptr,
                                      .find_node_names = services_->find_node_names,
                                      .spam_fields = SpamFieldsOfClient(),
                                      .removes_delivery_fields = settings_->lmtp});
  if (refusal) co_return body_->Refuse(*std::move(refusal));
  const base::Result<> written = co_await body_->WriteTrace(TraceHeader());
  if (!written) body_->Refuse(RefusalOf(written.error()));
}

// Nothing can be smuggled behind a line end of a chunk, whose size is known, and Exchange Online sends mail with bare
// ones to servers that offer BDAT. Clients who may send everywhere need not smuggle.
bool Session::MendsLineEnds(DataScanner::Framing framing) const {
  return framing == DataScanner::Framing::kChunk || settings_->line_ends == LineEnds::kNormalize || is_trusted() ||
         settings_->normalize_clients.contains(connection_->peer().ip);
}

// A filter in front of us, which sends from this machine or its network, has written them.
filter::SpamFields Session::SpamFieldsOfClient() const {
  const bool is_stranger = !is_trusted() && filter::IsPublicAddress(connection_->peer().ip);
  if (!is_stranger) return filter::SpamFields::kHonest;
  const bool is_forwarded = std::ranges::any_of(transaction().recipients(), [](const Accepted& accepted) {
    return !accepted.is_local() && !accepted.alias.empty();
  });
  return is_forwarded ? filter::SpamFields::kForgedUnlessSigned : filter::SpamFields::kForged;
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

// All bytes are here.
async::Task<void> Session::Complete() {
  const base::SteadyTime began = services_->clock->SteadyNow();
  receiving_.reset();
  if (body_->has_bare_line_end()) body_->Refuse({550, "5.6.11 Lines must end in CRLF; this mail has a bare CR or LF"});
  if (!body_->refusal() && body_->needs_end()) {
    if (const auto ended = co_await body_->End(); !ended) body_->Refuse(RefusalOf(ended.error()));
  }
  IntakeOutcome outcome;
  if (body_->refusal()) {
    outcome.refusal = *body_->refusal();
  } else {
    ReceivedMail received = body_->TakeMail();
    if (replies_) received.replies = &*replies_;
    outcome = co_await submission_->Send(std::move(received), body_->submission());
  }
  if (outcome.is_accepted()) {
    ReplyAccepted(std::move(outcome), began);
  } else {
    ReplyRefused(outcome.refusal, outcome.head);
  }
  // When the node stops, the session ends at its next wait: a client that is not told by then sends the mail again.
  const auto cancellation = co_await asio::this_coro::cancellation_state;
  if (cancellation.cancelled() == asio::cancellation_type::none) co_return;
  connection_->SetDeadline(std::chrono::seconds(1));  // That of the last read may have passed.
  out_.erase(0, connection_->TryWrite(out_));
}

void Session::ReplyAccepted(IntakeOutcome outcome, base::SteadyTime began) {
  base::Counter* const mails =
      outcome.disposition == Disposition::kDelivered ? metrics().mails_direct : metrics().mails_queued;
  if (mails != nullptr && outcome.disposition != Disposition::kDuplicate) mails->Add();
  if (services_->on_accepted && outcome.disposition != Disposition::kDuplicate)
    services_->on_accepted(account_, transaction().recipients());
  if (metrics().bytes != nullptr) metrics().bytes->Add(body_->received_bytes());
  if (metrics().commit_seconds != nullptr) {
    metrics().commit_seconds->Observe(std::chrono::duration<double>(services_->clock->SteadyNow() - began).count());
  }
  if (replies_) {
    ReplyToEachRcpt(std::nullopt);
  } else {
    ReplyOk();
  }
  for (std::unique_ptr<Answer>& answer : outcome.answers) answers_.push_back(std::move(answer));
  patience_.NoteMailAccepted();
  ResetTransaction();
}

void Session::ReplyRefused(const Refusal& refusal, std::string_view head) {
  const std::string reply = fmt::format("{} {}", refusal.code, refusal.text);
  const std::vector<Accepted>& recipients = transaction().recipients();
  base::LogInfo("mail_refused", {{"id", transaction().id()},
                                 {"from", transaction().sender()},
                                 {"client", connection_->peer().ip},
                                 {"reply", reply},
                                 {"to", recipients.empty() ? "" : recipients.front().recipient.address}});
  for (const Accepted& accepted : recipients) {
    // LMTP refuses each recipient below.
    if (replies_ || !services_->on_refused || !accepted.is_local() || accepted.is_archive) continue;
    services_->on_refused(
        {.account = accepted.account, .sender = transaction().sender(), .header = head, .reply = reply});
  }
  if (!replies_) return RefuseMail(refusal);
  ReplyToEachRcpt(refusal);
  ResetTransaction();
}

void Session::ReplyOk() {
  Reply(250, fmt::format("2.0.0 Ok: {}", transaction().id()));
}

// RFC 2033 §4.2.
void Session::ReplyToEachRcpt(const std::optional<Refusal>& of_mail) {
  for (RecipientReplies::Reply& reply : replies_->Replies(of_mail)) {
    if (!reply.refusal) {
      ReplyOk();
      continue;
    }
    RefuseRecipient(RcptTo{.recipient = std::move(reply.recipient)}, *reply.refusal);
  }
  if (std::unique_ptr<Answer> answer = replies_->TakeAnswer()) answers_.push_back(std::move(answer));
}

ClientFacts Session::DescribeClient() const {
  const mail::Origin by_smtp = account_.empty() ? mail::Origin::kSmtp : mail::Origin::kSubmission;
  return {.ip = connection_->peer().ip,
          .helo = helo_,
          .account = account_,
          .is_trusted = is_trusted(),
          .protocol = std::string(protocol()),
          .origin = settings_->lmtp ? mail::Origin::kLmtp : by_smtp,
          .account_id = account_id_,
          .era = era_,
          .marks_spam = settings_->lmtp};
}

std::string Session::TraceHeader() const {
  return submission_->TraceFields({.helo = helo_,
                                   .client_ip = connection_->peer().ip,
                                   .protocol = protocol(),
                                   .tls_version = connection_->tls().version,
                                   .tls_cipher = connection_->tls().cipher});
}

// RFC 3848, RFC 6531 §4.3.
std::string_view Session::protocol() const {
  if (!extended_) return "SMTP";
  const bool utf8 = submission_ && transaction().from().smtputf8;
  const bool tls = connection_->is_tls();
  if (settings_->lmtp) return utf8 ? (tls ? "UTF8LMTPS" : "UTF8LMTP") : (tls ? "LMTPS" : "LMTP");
  if (!account_.empty()) return utf8 ? (tls ? "UTF8SMTPSA" : "UTF8SMTPA") : (tls ? "ESMTPSA" : "ESMTPA");
  return utf8 ? (tls ? "UTF8SMTPS" : "UTF8SMTP") : (tls ? "ESMTPS" : "ESMTP");
}

}  // namespace smtp
