#include "imap/server/session.h"

#include <exception>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "auth/login_gate.h"
#include "auth/sasl_login.h"
#include "base/log.h"
#include "imap/proto/response.h"
#include "imap/server/acl_commands.h"
#include "imap/server/fetch_command.h"
#include "imap/server/list_command.h"
#include "imap/server/mailbox_commands.h"
#include "imap/server/message_commands.h"
#include "imap/server/metadata_commands.h"
#include "imap/server/quota_commands.h"
#include "imap/server/search_command.h"
#include "imap/server/small_commands.h"
#include "imap/server/sort_commands.h"

namespace imap {
namespace {

// Empty when the command may run now.
std::string_view WhyNotNow(Rule::State needed, const Conversation& c) {
  if (needed == Rule::kNoLogin && c.logged_in()) return "you are logged in already";
  if (needed >= Rule::kLogin && !c.logged_in()) return "log in first";
  if (needed == Rule::kMailbox && !c.selected.has_value()) return "select a mailbox first";
  return {};
}

// RFC 3501 §7.4.1: no EXPUNGE while a command that names messages by their numbers is answered.
template <class T>
MailboxView::Expunges ExpungesAfter(const T& command) {
  if constexpr (T::kRule.telling == Rule::kTellByNumber) {
    if (!command.uid) return MailboxView::Expunges::kHeldBack;
  }
  return MailboxView::Expunges::kAllowed;
}

// Clients look for new mail with these, and each can be answered from the session's own view of the mailbox.
bool PollsMailbox(const Command& command) {
  return std::holds_alternative<Noop>(command) || std::holds_alternative<Check>(command) ||
         std::holds_alternative<Search>(command) || std::holds_alternative<Fetch>(command) ||
         std::holds_alternative<Sort>(command) || std::holds_alternative<Thread>(command);
}

bool RemovesMessages(const Command& command) {
  const auto* const copy = std::get_if<Copy>(&command);
  return std::holds_alternative<Expunge>(command) || (copy != nullptr && copy->move);
}

bool LeavesMailbox(const Command& command) {
  return std::holds_alternative<Select>(command) || std::holds_alternative<Close>(command) ||
         std::holds_alternative<Unselect>(command);
}

// A client resynchronises from the highest MODSEQ that it has seen. While expunges may be untold that is too high, and
// it would never learn of them, unless it is given a lower one (RFC 7162 §3.2, §3.2.7, RFC 6851 §4.4).
void TellModseqForResync(Conversation* c, bool is_expunge, Reply* reply) {
  if (!c->qresync || !c->selected.has_value()) return;
  const MailboxView& view = c->selected->view;
  if (view.is_told_ahead()) {
    c->out.Add(StatusLine("*", Condition::kOk, CodeHighestModseq(view.told_modseq()), "later changes are pending"));
  } else if (is_expunge && reply->condition == Condition::kOk) {
    reply->code = CodeHighestModseq(view.told_modseq());
  }
}

}  // namespace

Session::Session(std::unique_ptr<net::Connection> connection, const Settings* settings, const Services* services)
    : connection_(std::move(connection)),
      settings_(settings),
      services_(services),
      conversation_(connection_.get(), settings, services),
      input_(connection_.get(), services->clock, settings->stranger,
             {.idle = settings->idle_timeout, .transfer = settings->transfer_timeout}) {}

async::Task<void> Session::Run() {
  const async::Executor executor = co_await asio::this_coro::executor;
  conversation_.feed.emplace(executor, services_->mail);
  std::exception_ptr cancelled;
  try {
    co_await Converse();
  } catch (...) {
    cancelled = std::current_exception();
  }
  // The session's tasks end before the session they refer to, also when it was cancelled.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  co_await StopIdling();
  co_await StopNotifications();
  co_await conversation_.feed->Stop();
  if (cancelled) end_reason_ = "shutdown";
  if (user_.is_ended()) end_reason_ = user_.reason();
  if (conversation_.logged_in()) {
    base::LogInfo("imap_logout", {{"account", conversation_.mail->actor().address},
                                  {"client", connection_->peer().ip},
                                  {"reason", end_reason_},
                                  {"commands", commands_}});
  }
  if (cancelled) {
    conversation_.out.SendLastWords(StatusLine("*", Condition::kBye, kCodeUnavailable, "the server is shutting down"));
    connection_->Close();
    std::rethrow_exception(cancelled);
  }
}

async::Task<void> Session::Converse() {
  input_.SetEnd(services_->clock->SteadyNow() + settings_->login_timeout);
  conversation_.out.Add(
      StatusLine("*", Condition::kOk, "CAPABILITY " + Capabilities(), settings_->hostname + " Posthorn ready"));
  co_await conversation_.out.Flush();
  while (!closing_ && !lost_ && !conversation_.out.failed()) {
    conversation_.out.Release();
    is_between_responses_ = true;
    auto event = co_await (conversation_.notify == nullptr ? input_.Next() : ReadNext());
    if (user_.is_ended()) {
      Disconnect();
      break;
    }
    is_between_responses_ = false;
    if (!event.has_value()) {
      if (!closing_) Lost(event.error());
      break;
    }
    co_await Handle(*std::move(event));
    co_await conversation_.out.Flush();
    conversation_.memory.Release();
    if (starting_tls_) co_await UpgradeToTls();
    if (std::exchange(starting_compression_, false)) {
      input_.StartDecompressing();
      conversation_.out.StartCompressing();
    }
  }
  co_await Leave();
}

async::Task<base::Result<ReadEvent>> Session::ReadNext() {
  const bool delays = conversation_.notify->delays_expunges;
  auto event = co_await TellUntilInput(delays ? MailboxView::Expunges::kHeldBack : MailboxView::Expunges::kAllowed);
  if (event.has_value()) co_return *std::move(event);
  EndWhenGone();
  co_return base::Error(base::Errc::kClosed, "client gone");
}

async::Task<void> Session::Leave() {
  if (lost_ || conversation_.out.failed()) {
    if (!lost_) end_reason_ = "client gone";
    connection_->Close();
    co_return;
  }
  co_await conversation_.out.Flush();
  co_await connection_->Shutdown();
}

async::Task<void> Session::Handle(ReadEvent event) {
  if (std::holds_alternative<SendContinuation>(event)) {
    conversation_.out.Add(ContinuationLine("go on"));
  } else if (const auto* command = std::get_if<CommandReady>(&event)) {
    co_await HandleCommand(ParseCommand(command->text, settings_->parser, conversation_.names));
  } else if (auto* append = std::get_if<AppendBegins>(&event)) {
    co_await HandleAppend(std::move(*append));
  } else if (const auto* refused = std::get_if<Refused>(&event)) {
    SayRefused(*refused);
  }
}

async::Task<void> Session::HandleCommand(TaggedCommand command) {
  ++commands_;
  if (services_->metrics.commands != nullptr) services_->metrics.commands->Add();
  const Rule rule = std::visit([]<class T>(const T&) { return T::kRule; }, command.command);
  const auto expunges = std::visit([](const auto& c) { return ExpungesAfter(c); }, command.command);
  const bool polls = PollsMailbox(command.command);
  const bool is_expunge = RemovesMessages(command.command);
  conversation_.tag = command.tag;
  conversation_.BeginCommand();
  if (rule.telling != Rule::kTellNothing && !LeavesMailbox(command.command)) AskAlongForSelected(&conversation_);
  Reply reply;
  if (const std::string_view why_not = WhyNotNow(rule.state, conversation_); !why_not.empty()) {
    reply = Bad(std::string(why_not));
  } else if (rule.state == Rule::kMailbox && !conversation_.selected->mail.is_owner()) {
    const base::Result<> confirmed = co_await ConfirmRightToRead(&conversation_);
    reply = confirmed.has_value() ? co_await Execute(std::move(command.command)) : ReplyTo(confirmed.error());
  } else {
    reply = co_await Execute(std::move(command.command));
  }
  // RFC 5465 §5: a client that has asked for no events keeps a snapshot, until it changes that itself.
  const bool tells = is_expunge || conversation_.Wants(Notify::kMessages);
  if (tells && polls && reply.condition == Condition::kOk) {
    const base::Result<> told = co_await TellChangesOrFail(&conversation_, expunges, rule.telling == Rule::kTellInTime);
    if (!told.has_value()) reply = ReplyTo(told.error());
  } else if (tells && rule.telling == Rule::kTellInTime) {
    co_await TellChangesInTime(&conversation_, expunges);
  } else if (tells && rule.telling != Rule::kTellNothing && !lost_) {
    co_await TellChanges(&conversation_, expunges);
  }
  TellModseqForResync(&conversation_, is_expunge, &reply);
  co_await Finish(std::move(command.tag), std::move(reply));
}

async::Task<void> Session::Finish(std::string tag, Reply reply) {
  conversation_.out.Add(StatusLine(tag, reply.condition, reply.code, reply.text));
  if (reply.condition == Condition::kBad) {
    if (++bad_commands_ >= settings_->bad_commands_max) SayBye("too many bad commands");
  } else {
    bad_commands_ = 0;
  }
  EndWhenGone();
  co_await conversation_.out.Flush();
}

// By Do() where the session knows the command, else by the Run() of its file.
async::Task<Reply> Session::Execute(Command command) {
  co_return co_await std::visit(
      [this]<class T>(T&& c) -> async::Task<Reply> {
        if constexpr (requires(Session* self) { self->Do(std::forward<T>(c)); }) {
          return Do(std::forward<T>(c));
        } else {
          return imap::Run(&conversation_, std::forward<T>(c));
        }
      },
      std::move(command));
}

void Session::SayRefused(const Refused& refused) {
  conversation_.out.Add(StatusLine(refused.tag, Condition::kBad, "", refused.text));
  if (refused.close) {
    SayBye("the command stream is out of sync");
  } else if (++bad_commands_ >= settings_->bad_commands_max) {
    SayBye("too many bad commands");
  }
}

void Session::SayBye(std::string_view text) {
  conversation_.out.Add(StatusLine("*", Condition::kBye, "", text));
  end_reason_ = text;
  closing_ = true;
}

// The client is gone or has been silent for too long (RFC 3501 §5.4), or there is no memory for the rest of its
// command.
void Session::Lost(const base::Error& error) {
  lost_ = true;
  end_reason_ = error.message();
  const bool is_busy = error.code() == base::Errc::kBusy;
  if (error.code() != base::Errc::kTimeout && !is_busy) return;
  const Reply why = is_busy ? ReplyTo(error) : No("", "idle for too long; closing");
  if (!is_busy) end_reason_ = "timeout";
  connection_->SetDeadline(std::chrono::seconds(1));  // The expired one would refuse the last words.
  conversation_.out.SendLastWords(StatusLine("*", Condition::kBye, why.code, why.text));
}

// The operator has ended the session. This may be called at any of its waits: in the middle of a response a BYE could
// be taken for a part of a literal, so the connection is closed without one.
void Session::Disconnect() {
  if (is_between_responses_) conversation_.out.SendLastWords(StatusLine("*", Condition::kBye, "", user_.reason()));
  conversation_.out.Break();
  connection_->Close();
}

void Session::EndWhenGone() {
  if (!conversation_.selected.has_value() || !conversation_.selected->gone || closing_) return;
  const bool was_own = conversation_.selected->mail.is_owner();
  conversation_.selected.reset();
  SayBye(was_own ? "the selected mailbox was deleted"
                 : "the selected mailbox was deleted, or is no longer shared with you");
}

std::string Session::Capabilities() const {
  std::string out = "IMAP4rev1 IMAP4rev2 " + std::string(kExtensions) +
                    " APPENDLIMIT=" + std::to_string(settings_->message_bytes_max) + " OBJECTID";
  if (conversation_.logged_in()) return out;
  if (services_->tls != nullptr && !connection_->is_tls()) out += " STARTTLS";
  out += may_log_in()
             ? fmt::format(" AUTH={}", fmt::join(auth::SaslLogin::Mechanisms(*services_->authenticator), " AUTH="))
             : " LOGINDISABLED";
  return out;
}

bool Session::may_log_in() const {
  return auth::MayLogIn(*connection_, settings_->plaintext_auth_on_loopback);
}

async::Task<Reply> Session::Do(Capability) {
  conversation_.out.Add(CapabilityLine(Capabilities()));
  co_return Ok("CAPABILITY completed");
}

async::Task<Reply> Session::Do(Compress) {
  if (conversation_.out.is_compressing()) co_return No(kCodeCompressionActive, "DEFLATE is already active");
  starting_compression_ = true;
  co_return Ok("DEFLATE is active");
}

async::Task<Reply> Session::Do(Logout) {
  SayBye("logging out");
  end_reason_ = "logout";
  co_return Ok("LOGOUT completed");
}

}  // namespace imap
