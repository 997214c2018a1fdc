// APPEND (RFC 3501 §6.3.11, RFC 4315 §3): the message is read from the socket into the log's buffers.
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "imap/server/session.h"
#include "imap/server/small_commands.h"
#include "imap/server/told_labels.h"
#include "store/incoming_message.h"

namespace imap {

// A complete command is never an APPEND: the parser answers BadCommand to one without a literal.
async::Task<Reply> Session::Do(Append) {
  co_return Bad("APPEND needs its message as a literal");
}

async::Task<void> Session::HandleAppend(AppendBegins begins) {
  ++commands_;
  TaggedCommand command = ParseAppendHead(begins.head, settings_->parser, conversation_.names);
  const auto mailbox = co_await AdmitAppend(&command.command, begins.size_bytes);
  if (!mailbox.has_value()) {
    input_.reader().RefuseAppend();
    co_await Finish(std::move(command.tag), mailbox.error());
    co_return;
  }
  const Append::Literal literal = std::get<Append>(command.command).literal;
  input_.reader().AcceptAppend(literal == Append::Literal::kUtf8 ? ")" : "");
  if (begins.synchronising) {
    conversation_.out.Add(ContinuationLine("send the message"));
    co_await conversation_.out.Flush();
  }
  auto body = co_await ReceiveMessage(mailbox->id, begins.size_bytes);
  if (lost_ || closing_ || user_.is_ended()) co_return;
  Reply reply;
  // Stored mail has no NUL, and only CRLF between its lines.
  const bool would_change =
      body.has_value() ? body->size_bytes() != begins.size_bytes : body.error().code() == base::Errc::kInvalid;
  if (literal == Append::Literal::kBinary && would_change) {
    reply = No(kCodeUnknownCte, "binary content cannot be stored; encode it in base64");
  } else if (!body.has_value()) {
    reply = RefuseAppend(body.error());
  } else if (bad_message_end_) {
    reply = Bad("APPEND takes one message and nothing after it");
  } else {
    reply = co_await StoreMessage(*mailbox, std::get<Append>(std::move(command.command)), *std::move(body));
  }
  if (reply.condition != Condition::kBad) co_await TellChanges(&conversation_, MailboxView::Expunges::kAllowed);
  co_await Finish(std::move(command.tag), std::move(reply));
}

async::Task<std::expected<store::Mailbox, Reply>> Session::AdmitAppend(const Command* command,
                                                                       std::uint64_t size_bytes) {
  const auto* append = std::get_if<Append>(command);
  if (append == nullptr) co_return std::unexpected(ReplyTo(std::get<BadCommand>(*command)));
  if (!conversation_.logged_in()) co_return std::unexpected(Bad("log in first"));
  if (size_bytes == 0) co_return std::unexpected(No("", "an empty message cannot be appended"));
  if (size_bytes > settings_->message_bytes_max) {
    co_return std::unexpected(
        No(kCodeTooBig, fmt::format("a message may have at most {} bytes", settings_->message_bytes_max)));
  }
  auto found = co_await services_->mail->FindMailbox(conversation_.account, append->mailbox);
  const bool missing = found.has_value() ? !found->exists : found.error().code() == base::Errc::kNotFound;
  if (missing) co_return std::unexpected(No(kCodeTryCreate, "there is no such mailbox"));
  if (!found.has_value()) co_return std::unexpected(ReplyTo(found.error()));
  const auto admitted = services_->mail->Admit(mffs::Stream::kMailbox, size_bytes);
  // During a failover a node takes no mail, but the mailbox's next leader will, and the APPEND waits for it.
  const bool leader_decides =
      !admitted.has_value() && admitted.error().code() == base::Errc::kReadOnly && services_->mail->MayBeInCluster();
  if (!admitted.has_value() && !leader_decides) co_return std::unexpected(RefuseAppend(admitted.error()));
  // Better said before the message is sent; the store decides when it is here.
  if (!services_->mail->HasRoom(conversation_.address, size_bytes)) {
    co_return std::unexpected(RefuseAppend(base::Error(base::Errc::kDenied, "no space for the message")));
  }
  co_return *std::move(found);
}

// Whatever goes wrong in the store, the message is read to its end: only then does the client listen.
async::Task<base::Result<replog::Body>> Session::ReceiveMessage(store::MailboxId mailbox, std::uint64_t size_bytes) {
  store::IncomingMessage message(
      services_->mail->NewBodyFor(store::PartitionOf(mailbox), services_->mail->StreamOf(mailbox)), size_bytes);
  base::Result<> kept;
  while (input_.reader().append_left() > 0) {
    kept = co_await message.Reserve();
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
  const auto end = co_await input_.Next();
  if (!end.has_value()) {
    Lost(end.error());
    co_return base::Error(end.error());
  }
  if (const auto* refused = std::get_if<Refused>(&*end)) {
    SayRefused(*refused);
    co_return base::Error(base::Errc::kClosed, refused->text);
  }
  bad_message_end_ = !std::get<AppendEnds>(*end).complete;
  CO_RETURN_IF_ERROR(kept);
  co_return co_await message.Finish();
}

Reply Session::RefuseAppend(const base::Error& error) {
  services_->metrics.refused_appends.Count(error);
  return ReplyToStoring(error);
}

async::Task<Reply> Session::StoreMessage(store::Mailbox mailbox, Append append, replog::Body body) {
  const base::WallTime date = append.date.has_value() ? base::WallTime(*append.date) : services_->clock->WallNow();
  const store::Flags flags = ToStoreFlags(append.flags);
  const auto appended = co_await services_->mail->Append(mailbox.id, flags, date, std::move(body));
  if (!appended.has_value()) {
    const bool deleted = appended.error().code() == base::Errc::kNotFound;
    co_return deleted ? No(kCodeTryCreate, "the mailbox was deleted meanwhile") : RefuseAppend(appended.error());
  }
  if (services_->metrics.appended != nullptr) services_->metrics.appended->Add();
  const filter::FolderRole role = filter::RoleOf(mailbox.name, mailbox.use);
  auto label = filter::LabelOfMove(filter::FolderRole::kOutgoing, role);
  if (!label) label = filter::LabelOfFlags(flags, role);
  TellLabel(&conversation_, mailbox.id, label, [&appended] { return std::vector{appended->uid}; });
  co_return Reply{.condition = Condition::kOk,
                  .code = CodeAppendUid(appended->uid_validity, appended->uid),
                  .text = "APPEND completed"};
}

}  // namespace imap
