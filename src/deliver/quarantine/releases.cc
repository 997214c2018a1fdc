#include "deliver/quarantine/releases.h"

#include <optional>
#include <utility>

#include "base/log.h"
#include "mail/ascii.h"

namespace deliver::held {

using base::Errc;
using base::Error;

base::Result<> Releases::Check(const mail::Address& address) const {
  RETURN_IF_ERROR(Find(address));
  return {};
}

base::Result<Releases::Held> Releases::Find(const mail::Address& address) const {
  const Error never_made(Errc::kDenied,
                         "This is not a valid release address; copy the whole address from the quarantine digest");
  const Error is_gone(Errc::kNotFound, "That mail is not in quarantine any more: it was delivered or removed");
  const auto name = ReleaseName::Parse(address.local);
  if (!name || world_.key->bytes().empty()) return Error(never_made);
  const std::optional<queue::QueuedMail> mail = world_.queue->Show(name->mail);
  if (!mail) return Error(is_gone);
  if (name->recipient >= mail->recipients.size() || !IsForUsers(*mail)) return Error(never_made);
  Held held{.mail = name->mail, .account = world_.account_of(mail->recipients[name->recipient].address)};
  const std::string proof = ProofOf(world_.key->bytes(), *name, mail->envelope.id, held.account);
  if (held.account.empty() || !IsSameProof(proof, name->proof)) return Error(never_made);
  for (std::uint32_t i = 0; i < mail->recipients.size(); ++i) {
    const queue::RecipientStatus& recipient = mail->recipients[i];
    const bool is_his = IsHeldFor(*mail, recipient) && world_.account_of(recipient.address) == held.account;
    if (is_his) held.recipients.push_back(i);
  }
  if (held.recipients.empty()) return Error(is_gone);
  return held;
}

async::Task<base::Result<>> Releases::Release(mail::Address address) {
  ASSIGN_OR_CO_RETURN(const Held held, Find(address));
  if (world_.before_release) co_await world_.before_release(held.mail, held.account);
  // Still of class held: others may wait for it, and whoever has it released finds it in the INBOX.
  CO_RETURN_IF_ERROR(co_await world_.queue->Release(held.mail, held.recipients, mail::Class::kHeld));
  if (world_.released != nullptr) world_.released->Add();
  base::LogInfo("held_mail_released", {{"queue_id", held.mail.ToString()}, {"to", held.account}});
  co_return base::Result<>();
}

}  // namespace deliver::held
