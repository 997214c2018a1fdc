// What other filters change of a mail before it is stored (docs/reference/filter-rules.md, "External filters").
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "mail/ascii.h"
#include "smtp/intake/body_bytes.h"
#include "smtp/server/session.h"

namespace smtp {

using filter::guests::Changes;

// Errors: those of the store, and kBusy; the mail must not be taken as it is then.
async::Task<base::Result<>> Session::Apply(Changes changes, replog::Body* body) {
  if (changes.empty()) co_return base::Result<>();
  if (changes.sender) ChangeSender(*changes.sender);
  bool is_any_taken = false;
  for (const std::string& address : changes.added) {
    ASSIGN_OR_CO_RETURN(const bool is_taken, co_await AddRecipient(address));
    is_any_taken = is_any_taken || is_taken;
  }
  const bool leads_nowhere = !changes.added.empty() && !is_any_taken && !changes.removed.empty();
  RemoveRecipients(changes.removed, leads_nowhere);
  if (changes.header) CO_RETURN_IF_ERROR(co_await Rewrite(&changes, body));
  co_return base::Result<>();
}

void Session::ChangeSender(const std::string& sender) {
  const auto address = mail::Address::Parse(sender, mail::kStoredAddress);
  if (sender.empty() || address) return transaction_->set_sender(sender.empty() ? sender : address->ToString());
  base::LogWarning("milter_sender_ignored", {{"id", transaction_->id()},
                                             {"sender", sender},
                                             {"reason", address.error().message()},
                                             {"do", "look at the milter that changes senders"}});
}

// As if the client had named it, whose ears the answer is not for. False: there is no such recipient. Errors: kBusy
// (it cannot be taken now).
async::Task<base::Result<bool>> Session::AddRecipient(std::string address) {
  const std::size_t said_bytes = out_.size();
  auto recipient = mail::Address::Parse(address, mail::kStoredAddress);
  if (recipient) {
    routing::Expansion expansion = services_->addresses->Resolve(*recipient);
    RcptTo rcpt{.recipient = *std::move(recipient)};
    if (!RefusesTable(rcpt, expansion)) {
      pending_recipient_ = {std::move(rcpt), std::move(expansion), services_->addresses};
      co_await FindAccounts();
    }
  }
  const std::string reply = out_.substr(said_bytes);
  out_.resize(said_bytes);
  if (reply.starts_with("250")) co_return true;
  if (reply.starts_with('4')) {
    co_return base::Error(base::Errc::kBusy, fmt::format("a milter adds {}: {}", address, mail::Trim(reply)));
  }
  base::LogWarning("milter_recipient_ignored", {{"id", transaction_->id()},
                                                {"to", address},
                                                {"reason", reply.empty() ? "this is no address" : mail::Trim(reply)},
                                                {"do", "look at the milter that adds recipients"}});
  co_return false;
}

// Somebody must get the mail: without anybody it waits for an operator. So it does if none of those is there who were
// to get it in their place.
void Session::RemoveRecipients(const std::vector<std::string>& addresses, bool leads_nowhere) {
  const auto is_removed = [&addresses](const Accepted& accepted) {
    return std::ranges::any_of(addresses, [&accepted](const std::string& address) {
      return mail::EqualsIgnoreCase(address, accepted.recipient.address);
    });
  };
  if (leads_nowhere || std::ranges::all_of(transaction_->recipients(), is_removed)) {
    transaction_->set_cls(mail::Class::kHeld);
    transaction_->set_verdict_fields(std::move(judged_->fields_if_left));
  } else {
    transaction_->RemoveRecipients(is_removed);
  }
}

// Writes the mail anew where it lies, with what we have put before it.
async::Task<base::Result<>> Session::Rewrite(const Changes* changes, replog::Body* body) {
  const std::size_t trace_bytes = body_->trace_bytes();
  BodyBytes old_body(services_->mail, body, trace_bytes + changes->header_bytes);
  const std::uint64_t body_bytes = changes->body ? changes->body->size() : old_body.size_bytes();
  replog::BodyWriter writer = body_->is_for_mailbox() ? services_->mail->NewBody(mffs::Need::kNew, StreamOfMail())
                                                      : services_->mail->NewQueuedBody(transaction_->cls());
  writer.Expect(trace_bytes + changes->header->size() + body_bytes);
  const std::string trace = body->CopyHead().substr(0, trace_bytes);
  CO_RETURN_IF_ERROR(co_await writer.Write(trace));
  CO_RETURN_IF_ERROR(co_await writer.Write(*changes->header));
  if (changes->body) CO_RETURN_IF_ERROR(co_await writer.Write(*changes->body));
  for (std::uint64_t offset = 0; !changes->body && offset < old_body.size_bytes();) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await old_body.Read(offset));
    if (piece.empty()) co_return base::Error(base::Errc::kCorrupt, "the mail is shorter than it should be");
    CO_RETURN_IF_ERROR(co_await writer.Write(piece));
    offset += piece.size();
  }
  ASSIGN_OR_CO_RETURN(*body, co_await writer.Finish());
  co_return base::Result<>();
}

}  // namespace smtp
