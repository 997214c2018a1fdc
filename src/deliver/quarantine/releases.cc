#include "deliver/quarantine/releases.h"

#include <optional>
#include <utility>

#include "base/log.h"
#include "mail/ascii.h"

namespace deliver::held {

using base::Errc;
using base::Error;

async::Task<base::Result<>> Releases::Check(mail::Address address) const {
  CO_RETURN_IF_ERROR(co_await Find(std::move(address)));
  co_return base::Result<>();
}

async::Task<base::Result<Releases::Held>> Releases::Find(mail::Address address) const {
  const Error never_made(Errc::kDenied,
                         "This is not a valid release address; copy the whole address from the quarantine digest");
  const Error is_gone(Errc::kNotFound, "That mail is not in quarantine any more: it was delivered or removed");
  const auto name = ReleaseName::Parse(address.local);
  if (!name || world_.key->bytes().empty()) co_return Error(never_made);
  const auto shown = co_await world_.show(name->mail);
  if (!shown) co_return Error(Errc::kBusy, shown.error().message());
  const std::optional<queue::QueuedMail>& mail = *shown;
  if (!mail) co_return Error(is_gone);
  if (name->recipient >= mail->recipients.size() || !IsForUsers(*mail)) co_return Error(never_made);
  Held held{.mail = name->mail, .account = world_.account_of(mail->recipients[name->recipient].address)};
  const std::string proof = ProofOf(world_.key->bytes(), *name, mail->envelope.id, held.account);
  if (held.account.empty() || !IsSameProof(proof, name->proof)) co_return Error(never_made);
  held.recipients = RecipientsOf(*mail)[held.account];
  if (held.recipients.empty()) co_return Error(is_gone);
  co_return held;
}

async::Task<base::Result<>> Releases::Release(mail::Address address) {
  ASSIGN_OR_CO_RETURN(Held held, co_await Find(std::move(address)));
  co_return co_await Let(std::move(held));
}

async::Task<base::Result<>> Releases::ReleaseFor(queue::QueueId id, std::string account) {
  ASSIGN_OR_CO_RETURN(const std::optional<queue::QueuedMail> mail, co_await world_.show(id));
  Held held{.mail = id, .account = std::move(account)};
  if (mail) held.recipients = RecipientsOf(*mail)[held.account];
  if (!mail || held.recipients.empty())
    co_return Error(Errc::kNotFound, "there is no such mail in the quarantine of " + held.account);
  if (!IsForUsers(*mail))
    co_return Error(Errc::kDenied, "this mail has a virus; only `posthorn queue release` releases it");
  co_return co_await Let(std::move(held));
}

std::map<std::string, std::vector<std::uint32_t>> Releases::RecipientsOf(const queue::QueuedMail& mail) const {
  std::map<std::string, std::vector<std::uint32_t>> recipients;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    if (IsHeldFor(mail, mail.recipients[i])) recipients[world_.account_of(mail.recipients[i].address)].push_back(i);
  }
  recipients.erase(std::string());
  return recipients;
}

async::Task<base::Result<>> Releases::Let(Held held) {
  if (world_.before_release) co_await world_.before_release(held.mail, held.account);
  // Still of class held: others may wait for it, and whoever has it released finds it in the INBOX.
  CO_RETURN_IF_ERROR(co_await world_.release(held.mail, held.recipients, mail::Class::kHeld));
  if (world_.released != nullptr) world_.released->Add();
  base::LogInfo("held_mail_released", {{"queue_id", held.mail.ToString()}, {"to", held.account}});
  co_return base::Result<>();
}

}  // namespace deliver::held
