#include "smtp/intake/recipient_replies.h"

#include <algorithm>
#include <utility>

#include "smtp/intake/route.h"

namespace smtp {

void RecipientReplies::AddRcpt(mail::Address recipient, std::vector<std::string> addresses) {
  Rcpt rcpt{.recipient = std::move(recipient), .destinations = {}};
  for (std::string& address : addresses) rcpt.destinations.push_back(&destinations_[std::move(address)]);
  rcpts_.push_back(std::move(rcpt));
}

async::Task<void> RecipientReplies::RemoveUndeliverable(const IntakeContext* context, std::uint64_t size_bytes,
                                                        MailSource* source, MailMark::Digest digest) {
  co_await CheckMailboxes(context, size_bytes);
  ChooseRemoved();
  MailMark removed{.digest = digest, .recipients = {}};
  for (const auto& [address, destination] : destinations_) {
    if (destination.is_removed) removed.recipients.push_back(MailMark::ChecksumOf(address));
  }
  if (removed.recipients.empty()) co_return;
  removed.SortRecipients();
  context->transaction->RemoveRecipients([this](const Accepted& accepted) {
    const auto destination = destinations_.find(accepted.recipient.address);
    return destination != destinations_.end() && destination->second.is_removed;
  });
  // The client will send the mail again, and then it is archived.
  if (std::ranges::all_of(context->transaction->recipients(), &Accepted::is_archive)) {
    context->transaction->RemoveRecipients([](const Accepted&) { return true; });
  }
  co_await FindRepeated(source, std::move(removed));
}

async::Task<void> RecipientReplies::CheckMailboxes(const IntakeContext* context, std::uint64_t size_bytes) {
  gateway::Client* const mailboxes = context->services->mail;
  for (const Accepted& accepted : context->transaction->recipients()) {
    if (!accepted.is_local() || accepted.is_archive) continue;
    std::optional<Refusal>& refusal = destinations_[accepted.recipient.address].refusal;
    if (!mailboxes->IsKnownRecipient(accepted.account)) {
      const auto found = co_await mailboxes->FindRecipient(accepted.account);
      if (!found) {
        // The account may only have been renamed since RCPT. The RCPT of the next attempt finds out.
        const bool is_gone = found.error().code() == base::Errc::kNotFound;
        refusal =
            is_gone ? Refusal{451, "4.3.0 The account has just changed, try again later"} : RefusalOf(found.error());
        continue;
      }
    }
    const std::uint64_t bytes = size_bytes + DirectPrefix(*context->transaction, accepted).size();
    if (mailboxes->HasRoom(accepted.account, bytes)) continue;
    refusal = RefusalOfFullMailbox(context->settings->when_full, mailboxes->IsTooLarge(accepted.account, bytes));
  }
}

// An alias has only one reply. If any of its members can take the mail, that reply is 250, so the other members stay in
// the transaction too, and our queue keeps their copies.
void RecipientReplies::ChooseRemoved() {
  for (auto& [address, destination] : destinations_) destination.is_removed = destination.refusal.has_value();
  const auto is_refused = [](const Destination* destination) { return destination->refusal.has_value(); };
  for (const Rcpt& rcpt : rcpts_) {
    if (std::ranges::all_of(rcpt.destinations, is_refused)) continue;
    for (Destination* const destination : rcpt.destinations) destination->is_removed = false;
  }
}

// The mailbox may be full because it got this very mail from an attempt whose reply was lost. Nothing is ever stored
// under this mark: it only serves to ask.
async::Task<void> RecipientReplies::FindRepeated(MailSource* source, MailMark mark) {
  std::unique_ptr<Answer> answer = source->BeginAnswer(std::move(mark));
  if (answer->IsFirst()) co_return;
  const base::Result<std::vector<std::uint32_t>> repeated = co_await answer->TakeRepeated();
  for (auto& [address, destination] : destinations_) {
    if (!destination.is_removed) continue;
    if (!repeated) {
      destination.refusal = RefusalOf(repeated.error());
    } else if (std::ranges::binary_search(*repeated, MailMark::ChecksumOf(address))) {
      destination.refusal.reset();
    }
  }
  if (repeated && !repeated->empty()) answer_ = std::move(answer);
}

std::optional<Refusal> RecipientReplies::FirstRefusal() const {
  for (const Rcpt& rcpt : rcpts_) {
    if (auto refusal = RefusalOfRcpt(rcpt, std::nullopt)) return refusal;
  }
  return std::nullopt;
}

std::vector<RecipientReplies::Reply> RecipientReplies::Replies(const std::optional<Refusal>& of_mail) const {
  std::vector<Reply> replies;
  for (const Rcpt& rcpt : rcpts_) replies.push_back({rcpt.recipient, RefusalOfRcpt(rcpt, of_mail)});
  return replies;
}

// A temporary refusal of one destination wins over a permanent one of another, because a retry may still succeed.
std::optional<Refusal> RecipientReplies::RefusalOfRcpt(const Rcpt& rcpt, const std::optional<Refusal>& of_mail) {
  if (rcpt.destinations.empty()) return of_mail;
  std::optional<Refusal> chosen;
  for (const Destination* const destination : rcpt.destinations) {
    const std::optional<Refusal>& refusal = destination->is_removed ? destination->refusal : of_mail;
    if (refusal && (!chosen || refusal->code < chosen->code)) chosen = refusal;
  }
  return chosen;
}

}  // namespace smtp
