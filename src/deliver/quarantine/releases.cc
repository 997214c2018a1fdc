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
  const std::string& recipient = mail->recipients[name->recipient].address;
  ASSIGN_OR_CO_RETURN(std::string owner, co_await world_.owner_of(recipient, mail->queued_at));
  const auto is_made_for = [&](const std::string& subject) {
    return IsSameProof(ProofOf(world_.key->bytes(), *name, mail->envelope.id, subject), name->proof);
  };
  // Earlier releases have made the proof for the account's address, which a rename changes.
  if (!is_made_for(recipient) && !is_made_for(owner)) co_return Error(never_made);
  ASSIGN_OR_CO_RETURN(Recipients recipients, co_await RecipientsOf(&*mail));
  const auto own = recipients.find(owner);
  if (own == recipients.end()) co_return Error(is_gone);
  co_return Held{.mail = *mail, .account = std::move(owner), .recipients = std::move(own->second)};
}

async::Task<base::Result<Releases::Held>> Releases::FindFor(queue::QueueId id, std::string account) const {
  const Error is_gone(Errc::kNotFound, "there is no such mail in the quarantine of " + account);
  ASSIGN_OR_CO_RETURN(std::optional<queue::QueuedMail> mail, co_await world_.show(id));
  if (!mail) co_return Error(is_gone);
  ASSIGN_OR_CO_RETURN(Recipients recipients, co_await RecipientsOf(&*mail));
  const auto own = recipients.find(account);
  if (own == recipients.end()) co_return Error(is_gone);
  co_return Held{.mail = *std::move(mail), .account = std::move(account), .recipients = std::move(own->second)};
}

async::Task<base::Result<>> Releases::Release(mail::Address address) {
  ASSIGN_OR_CO_RETURN(Held held, co_await Find(std::move(address)));
  co_return co_await Let(std::move(held));
}

async::Task<base::Result<>> Releases::ReleaseFor(queue::QueueId id, std::string account) {
  ASSIGN_OR_CO_RETURN(Held held, co_await FindFor(id, std::move(account)));
  if (!IsForUsers(held.mail))
    co_return Error(Errc::kDenied, "this mail has a virus; only `posthorn queue release` releases it");
  co_return co_await Let(std::move(held));
}

async::Task<base::Result<std::vector<std::uint32_t>>> Releases::FindDeletable(queue::QueueId id,
                                                                              std::string account) const {
  ASSIGN_OR_CO_RETURN(Held held, co_await FindFor(id, std::move(account)));
  co_return std::move(held.recipients);
}

async::Task<base::Result<Releases::Recipients>> Releases::RecipientsOf(const queue::QueuedMail* mail) const {
  Recipients recipients;
  for (const std::uint32_t i : QuarantinedRecipientsOf(*mail, world_.withdrawn)) {
    ASSIGN_OR_CO_RETURN(const std::string owner,
                        co_await world_.owner_of(mail->recipients[i].address, mail->queued_at));
    if (!owner.empty()) recipients[owner].push_back(i);
  }
  co_return recipients;
}

async::Task<base::Result<>> Releases::Let(Held held) {
  if (world_.before_release) co_await world_.before_release(held.mail.id, held.account);
  // The class stays, since others may wait for the mail. Whoever has it released finds it in the INBOX.
  CO_RETURN_IF_ERROR(co_await world_.release(held.mail.id, std::move(held.recipients), held.mail.cls));
  if (world_.released != nullptr) world_.released->Add();
  base::LogInfo("held_mail_released", {{"queue_id", held.mail.id.ToString()}, {"to", held.account}});
  co_return base::Result<>();
}

}  // namespace deliver::held
