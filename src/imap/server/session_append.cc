// APPEND: its messages are read from the socket into the log's buffers.
#include <optional>
#include <utility>

#include "imap/server/append_target.h"
#include "imap/server/session.h"
#include "imap/server/small_commands.h"
#include "store/incoming_message.h"

namespace imap {
namespace {

// Stored mail has no NUL, and only CRLF between its lines.
bool WouldChange(const base::Result<replog::Body>& body, std::uint64_t size_bytes) {
  return body.has_value() ? body->size_bytes() != size_bytes : body.error().code() == base::Errc::kInvalid;
}

async::Task<std::expected<AppendTarget, Reply>> OpenTarget(Conversation* c, const Command* command) {
  const auto* const append = std::get_if<Append>(command);
  if (append == nullptr) co_return std::unexpected(ReplyTo(std::get<BadCommand>(*command)));
  if (!c->logged_in()) co_return std::unexpected(Bad("log in first"));
  auto destination = co_await OpenDestination(c, append->mailbox);
  if (!destination.has_value()) co_return std::unexpected(destination.error());
  co_return AppendTarget(c, *std::move(destination));
}

// Without this, clients that stop in the middle of their messages could keep all buffers from new mail.
async::Task<std::optional<Reply>> HoldForMessage(Conversation* c, std::uint64_t size_bytes) {
  c->memory.Release();
  const base::Result<> held = co_await c->memory.Hold(budget::MemoryOfWriter(size_bytes), budget::Taking::kAsBuffers);
  co_return held.has_value() ? std::nullopt : std::optional(ReplyTo(held.error()));
}

}  // namespace

// A complete command is never an APPEND: the parser answers BadCommand to one without a literal.
async::Task<Reply> Session::Do(Append) {
  co_return Bad("APPEND needs its message as a literal");
}

async::Task<void> Session::HandleAppend(AppendBegins begins) {
  ++commands_;
  conversation_.BeginCommand();
  TaggedCommand command = ParseAppendHead(begins.head, settings_->parser, conversation_.names);
  auto target = co_await OpenTarget(&conversation_, &command.command);
  AskAlongForSelected(&conversation_);  // Not before: an APPEND that is refused at once tells no changes.
  std::optional<Reply> reply;
  if (!target.has_value()) reply = target.error();
  std::optional<AppendBegins> next = std::move(begins);
  while (!reply.has_value()) {
    reply = target->Admit(next->size_bytes);
    if (!reply.has_value()) reply = co_await HoldForMessage(&conversation_, next->size_bytes);
    if (reply.has_value()) break;
    auto& append = std::get<Append>(command.command);
    reply = co_await AppendOne(&*target, &append, &next);
    if (lost_ || closing_ || user_.is_ended()) co_return;
  }
  if (next.has_value()) {
    input_.reader().RefuseAppend();
  } else if (reply->condition != Condition::kBad) {
    co_await TellChanges(&conversation_, MailboxView::Expunges::kAllowed);
  }
  co_await Finish(std::move(command.tag), *std::move(reply));
}

// Takes the message that `literal` announces, and leaves there the one that follows, if any. Nothing: the command goes
// on, and `append` describes that next message.
async::Task<std::optional<Reply>> Session::AppendOne(AppendTarget* target, Append* append,
                                                     std::optional<AppendBegins>* literal) {
  const AppendBegins begins = *std::exchange(*literal, std::nullopt);
  input_.reader().AcceptAppend(append->literal == Append::Literal::kUtf8 ? ")" : "");
  if (begins.synchronising) {
    conversation_.out.Add(ContinuationLine("send the message"));
    co_await conversation_.out.Flush();
  }
  AppendEnds end;
  base::Result<replog::Body> body = co_await ReceiveMessage(target->NewBody(), begins.size_bytes, &end);
  if (lost_ || closing_ || user_.is_ended()) co_return std::nullopt;
  *literal = std::move(end.next);
  if (append->literal == Append::Literal::kBinary && WouldChange(body, begins.size_bytes)) {
    co_return No(kCodeUnknownCte, "binary content cannot be stored; encode it in base64");
  }
  if (!body.has_value()) co_return target->Refuse(body.error());
  if (!end.complete) co_return Bad("only another message may follow a message of APPEND");
  if (!literal->has_value()) co_return co_await target->Finish(std::move(*append), *std::move(body));
  base::Result<Append> following = ParseNextAppendHead((*literal)->head, settings_->parser);
  if (!following.has_value()) co_return Bad(following.error().message());
  co_return co_await target->Add(std::exchange(*append, *std::move(following)), *std::move(body));
}

// Whatever goes wrong in the store, the message is read to its end: only then does the client listen.
async::Task<base::Result<replog::Body>> Session::ReceiveMessage(replog::BodyWriter writer, std::uint64_t size_bytes,
                                                                AppendEnds* end) {
  store::IncomingMessage message(std::move(writer), size_bytes);
  base::Result<> kept;
  while (input_.reader().append_left() > 0) {
    kept = conversation_.memory.CheckInTime();
    if (kept.has_value()) kept = co_await message.Reserve();
    if (kept.has_value()) {
      const auto bytes = co_await input_.ReadMessage(message.Space());
      if (!bytes.has_value()) {
        Lost(bytes.error());
        co_return base::Error(bytes.error());
      }
      kept = co_await message.Take(*bytes);
    }
    if (!kept.has_value()) input_.reader().DropRestOfAppend();
  }
  auto event = co_await input_.Next();
  if (!event.has_value()) {
    Lost(event.error());
    co_return base::Error(event.error());
  }
  if (const auto* refused = std::get_if<Refused>(&*event)) {
    SayRefused(*refused);
    co_return base::Error(base::Errc::kClosed, refused->text);
  }
  *end = std::get<AppendEnds>(*std::move(event));
  CO_RETURN_IF_ERROR(kept);
  co_return co_await message.Finish();
}

}  // namespace imap
