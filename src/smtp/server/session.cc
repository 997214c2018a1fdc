#include "smtp/server/session.h"

#include <utility>

#include <fmt/format.h>

#include "async/turn.h"
#include "auth/login_gate.h"
#include "auth/sasl_messages.h"
#include "base/log.h"
#include "mail/ascii.h"
#include "smtp/proto/reply.h"

namespace smtp {
namespace {

constexpr std::size_t kRepliesBytesMax = 16u
                                         << 10;  // Replies gathered for a client that pipelines; then they are sent.

}  // namespace

Session::Session(std::unique_ptr<net::Connection> connection, const Settings* settings, const Services* services)
    : connection_(std::move(connection)),
      settings_(settings),
      services_(services),
      era_(services->mail->era()),
      open_answers_(AnswersOf(*services)) {
  if (services_->batcher != nullptr) services_->batcher->SessionBegins();
}

// A session that is cancelled has had no time to ask.
Session::~Session() {
  NoteArrival();
  if (services_->batcher != nullptr) services_->batcher->SessionEnds();
}

async::Task<void> Session::Run() {
  if (MustTurnAway()) {
    base::Ignore(co_await Flush());  // Whoever has left needs no answer.
    co_await connection_->Shutdown();
    co_return;
  }
  Reply(220, settings_->hostname + (settings_->lmtp ? " LMTP Posthorn" : " ESMTP Posthorn"));
  for (;;) {
    if (BatchesReplies()) co_await asio::post(co_await asio::this_coro::executor, async::use_task);
    base::Result<> flushed;
    if (!TryFlush()) flushed = co_await Flush();
    if (flushed) flushed = co_await Fill();
    if (!flushed) {
      co_await SayGoodbye(std::move(flushed).error());
      co_return;
    }
    const bool goes_on = co_await HandleBufferedLines();
    if (!goes_on) break;
  }
  // Last words wait in the socket for its end: not if it is still to be seen whether they arrive.
  if (answers_.empty()) out_.erase(0, connection_->TryWriteLast(out_));
  if (!out_.empty()) base::Ignore(co_await Flush());  // The client that does not read its 221 has left already.
  if (!answers_.empty()) co_await AwaitArrival();
  co_await connection_->Shutdown();
}

// Better at the beginning than at each mail: the client tries the next of our servers at once (RFC 5321 §3.8, §4.2.1).
bool Session::MustTurnAway() {
  const auto admitted = services_->mail->Admit(mffs::Stream::kTransit, 0);
  if (admitted || admitted.error().code() != base::Errc::kReadOnly) return IsRefusedAtGreeting();
  CountStoreRefusal(RefusalOf(admitted.error()));
  Reply(421, fmt::format("4.3.2 {} cannot accept mail now, try again later", settings_->hostname));
  return true;
}

// Handles all whole lines that are there; their replies go out together (RFC 2920). False: the session ends.
async::Task<bool> Session::HandleBufferedLines() {
  async::Turn turn;
  for (;;) {
    // Thousands of lines may lie behind a mail, and each may name a large alias.
    if (!input_.buffered().empty() && turn.IsOver()) co_await turn.Pass();
    if (user_.is_ended()) {
      ReplyEnded();
      co_return false;
    }
    const auto line = input_.TakeLine(auth::kSaslLineBytesMax);
    if (!line) co_return true;
    if (line->is_too_long ||
        (line->text.size() > kCommandBytesMax && !mail::StartsWithIgnoreCase(line->text, "AUTH "))) {
      if (Handle(BadCommand{500, "5.5.2 The line is too long"}) == Next::kClose) co_return false;
      continue;
    }
    const Next next = HandleLine(line->text);
    if (next != Next::kNothing) {
      const bool goes_on = co_await Await(next);
      if (!goes_on) co_return false;
    }
    if (out_.size() > kRepliesBytesMax) {
      const auto flushed = co_await Flush();
      if (!flushed) co_return false;
    }
  }
}

async::Task<base::Result<>> Session::Fill() {
  ASSIGN_OR_CO_RETURN(const std::size_t bytes, co_await ReadPatiently(input_.Space(), settings_->command_timeout));
  input_.Commit(bytes);
  co_return base::Result<>();
}

// Needs no coroutine. False: Flush() has to wait for the client.
bool Session::TryFlush() {
  if (!out_.empty()) out_.erase(0, connection_->TryWrite(out_));
  return out_.empty();
}

async::Task<base::Result<>> Session::Flush() {
  if (TryFlush()) co_return base::Result<>();
  connection_->SetDeadline(PatienceFor(settings_->command_timeout));
  CO_RETURN_IF_ERROR(co_await connection_->Write(out_));
  out_.clear();
  co_return base::Result<>();
}

async::Task<void> Session::SayGoodbye(base::Error error) {
  if (error.code() != base::Errc::kTimeout) {
    co_await AwaitArrival();
  } else {
    NoteArrival();
    std::string goodbye;
    AppendReply(goodbye, 421, "4.4.2 " + settings_->hostname + " waited too long, closing");
    connection_->SetDeadline(std::chrono::seconds(1));  // The old one has passed, and nothing is written past it.
    connection_->TryWrite(goodbye);
  }
  answers_.clear();
  connection_->Close();
}

Session::Next Session::HandleLine(std::string_view line) {
  return std::visit([this](auto&& command) { return Handle(std::forward<decltype(command)>(command)); },
                    settings_->lmtp ? ParseLmtpCommand(line) : ParseCommand(line));
}

async::Task<bool> Session::Await(Next next) {
  switch (next) {
    case Next::kNothing:
      co_return true;
    case Next::kClose:
      co_return false;
    case Next::kCheckSender:
      co_await CheckSender();
      co_return true;
    case Next::kAskOfAddress:
      co_await AskOfAddress();
      co_return true;
    case Next::kStartTls:
      co_return co_await UpgradeToTls();
    case Next::kAuth: {
      const auto done = co_await Authenticate();
      if (!done) co_await SayGoodbye(done.error());
      if (done && MustShowOut()) co_return false;
      co_return done.has_value();
    }
    case Next::kData: {
      const auto done = co_await ReceiveData();
      if (!done) co_await SayGoodbye(done.error());
      co_return done.has_value();
    }
    case Next::kBdat: {
      const auto done = co_await ReceiveChunk();
      if (!done) co_await SayGoodbye(done.error());
      if (done && MustShowOut()) co_return false;
      co_return done.has_value();
    }
  }
  co_return false;
}

Session::Next Session::Handle(Helo&& helo) {
  helo_ = std::move(helo.name);
  extended_ = helo.extended;
  ResetTransaction();  // RFC 5321 §4.1.4.
  if (!extended_) {
    Reply(250, settings_->hostname);
    return Next::kNothing;
  }
  std::vector<std::string> lines = {settings_->hostname,
                                    "PIPELINING",
                                    fmt::format("SIZE {}", settings_->message_bytes_max),
                                    "8BITMIME",
                                    "SMTPUTF8",
                                    "CHUNKING",
                                    "DSN",
                                    "ENHANCEDSTATUSCODES"};
  // An LMTP client has the queue, so it sends the notifications itself.
  if (settings_->lmtp) std::erase(lines, "DSN");
  if (services_->tls != nullptr && !connection_->is_tls()) lines.emplace_back("STARTTLS");
  if (may_authenticate()) lines.emplace_back("AUTH " + Mechanisms());
  lines.emplace_back("HELP");
  AppendReply(out_, 250, lines);
  return Next::kNothing;
}

Session::Next Session::Handle(MailFrom&& from) {
  // Door phones and scripts say none; what strangers are is still asked.
  if (helo_.empty() && (settings_->lmtp || !services_->addresses->IsTrusted(connection_->peer().ip))) {
    Reply(503, settings_->lmtp ? "5.5.1 Say LHLO first" : "5.5.1 Say EHLO first");
  } else if (submission_) {
    Reply(503, "5.5.1 A transaction is already in progress; use RSET to start over");
  } else if (settings_->submission && account_.empty()) {
    RefuseSender(from, 530, "5.7.0 Authentication required");
  } else {
    if (!from.null_path && from.sender.domain.empty()) from.sender.domain = settings_->hostname;
    submission_.emplace(context(), std::move(from));
    if (submission_->NeedsSenderCheck()) return Next::kCheckSender;
    AnswerMail(std::nullopt);
  }
  return Next::kNothing;
}

async::Task<void> Session::CheckSender() {
  AnswerMail(co_await submission_->CheckSender());
}

void Session::AnswerMail(std::optional<Refusal> refusal) {
  if (!refusal) refusal = submission_->CheckSize();
  if (!refusal && IsPutOff()) refusal = Refusal{450, std::string(kOverloaded)};
  if (refusal) {
    CountStoreRefusal(*refusal);
    RefuseSender(transaction().from(), refusal->code, refusal->text);
    return ResetTransaction();
  }
  if (settings_->lmtp) replies_.emplace();
  Reply(250, "2.1.0 Ok");
}

Session::Next Session::Handle(Data&&) {
  if (!submission_ || body_) {  // RFC 3030 §2: DATA and BDAT do not mix.
    Reply(503, body_ ? "5.5.1 BDAT has begun; end it with LAST" : "5.5.1 Say MAIL first");
  } else if (transaction().recipients().empty()) {
    Reply(settings_->lmtp ? 503 : 554, "5.5.1 No valid recipients");  // RFC 2033 §4.2.
  } else {
    return Next::kData;
  }
  return Next::kNothing;
}

Session::Next Session::Handle(Bdat&& bdat) {
  chunk_ = bdat;
  return Next::kBdat;  // Whatever the state: the bytes of the chunk come at once and have to be read.
}

Session::Next Session::Handle(Rset&&) {
  ResetTransaction();
  Reply(250, "2.0.0 Ok");
  return Next::kNothing;
}

Session::Next Session::Handle(Noop&&) {
  Reply(250, "2.0.0 Ok");
  return Next::kNothing;
}

Session::Next Session::Handle(Quit&&) {
  Reply(221, "2.0.0 Bye");
  return Next::kClose;
}

Session::Next Session::Handle(Vrfy&&) {
  // RFC 5321 §3.5.3, §7.3: addresses are not told to strangers.
  Reply(252, "2.5.0 Cannot verify, but will accept mail for our users");
  return Next::kNothing;
}

Session::Next Session::Handle(Expn&&) {
  Reply(502, "5.5.1 EXPN is not offered");
  return Next::kNothing;
}

Session::Next Session::Handle(Help&&) {
  Reply(214, "2.0.0 RFC 5321; ask postmaster for help");
  return Next::kNothing;
}

Session::Next Session::Handle(StartTls&&) {
  if (services_->tls == nullptr || connection_->is_tls()) {
    Reply(503, "5.5.1 TLS is not available or already on");
    return Next::kNothing;
  }
  return IsRefusedAtStartTls() ? Next::kClose : Next::kStartTls;
}

Session::Next Session::Handle(Auth&& auth) {
  if (!extended_) {
    Reply(503, "5.5.1 Say EHLO first");
  } else if (!account_.empty() || submission_) {
    Reply(503, "5.5.1 Not now");
  } else if (!may_authenticate()) {
    Reply(538, "5.7.11 Say STARTTLS first");
  } else if (!OffersMechanism(auth.mechanism)) {
    Reply(504, "5.5.4 Use one of " + Mechanisms());
  } else {
    auth_ = std::move(auth);
    return Next::kAuth;
  }
  return Next::kNothing;
}

Session::Next Session::Handle(BadCommand&& bad) {
  bad_commands_ += 1;
  if (MustShowOut()) return Next::kClose;
  Reply(bad.code, bad.text);
  if (!bad.ends_session) return Next::kNothing;
  // RFC 5321 §3.8: nobody is left without a 421.
  Reply(421, "4.7.0 What follows cannot be told from commands, closing");
  return Next::kClose;
}

// After too many bad commands or wrong passwords: says so.
bool Session::MustShowOut() {
  if (bad_commands_ < settings_->bad_commands_max) return false;
  Reply(421, "4.7.0 Too many bad commands, closing");
  return true;
}

void Session::Reply(int code, std::string_view text) {
  AppendReply(out_, code, text);
}

void Session::RefuseSender(const MailFrom& from, int code, std::string_view text) {
  CountRefusal(code);
  if (MayLog()) {
    base::LogInfo("sender_refused", {{"client", connection_->peer().ip},
                                     {"helo", helo_},
                                     {"from", from.null_path ? "" : from.sender.ToString()},
                                     {"reply", fmt::format("{} {}", code, text)}});
  }
  Reply(code, text);
}

// Of a mail, or of one of its recipients.
void Session::CountRefusal(int code) const {
  base::Counter* const counter = code < 500 ? metrics().refused_temporary : metrics().refused_permanent;
  if (counter != nullptr) counter->Add();
}

void Session::CountStoreRefusal(const Refusal& refusal) const {
  if (!refusal.store_error) return;
  base::Counter* counter = metrics().refused_failed;
  if (refusal.store_error == base::Errc::kNoSpace) counter = metrics().refused_no_space;
  if (refusal.store_error == base::Errc::kReadOnly) counter = metrics().refused_read_only;
  if (refusal.store_error == base::Errc::kBusy) counter = metrics().refused_busy;
  if (refusal.store_error == base::Errc::kOverQuota) counter = metrics().refused_over_quota;
  if (counter != nullptr) counter->Add();
}

// Ends the transaction.
void Session::RefuseMail(const Refusal& refusal) {
  CountRefusal(refusal.code);
  CountStoreRefusal(refusal);
  Reply(refusal.code, refusal.text);
  ResetTransaction();
}

void Session::ResetTransaction() {
  body_.reset();
  submission_.reset();
  replies_.reset();
  receiving_.reset();
  pending_recipient_.reset();
}

bool Session::may_authenticate() const {
  return !settings_->lmtp && auth::MayLogIn(*connection_, settings_->plaintext_auth_on_loopback);
}

}  // namespace smtp
