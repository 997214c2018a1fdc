#include "filter/steps/signals_step.h"

#include <algorithm>
#include <string>
#include <vector>

#include "filter/reputation/known_identity.h"
#include "filter/steps/sender_steps.h"
#include "mail/address/address_domain.h"
#include "mail/address/registrable_domain.h"
#include "mail/ascii.h"

namespace filter {
namespace {

bool IsAboutAnswerToFreemail(const mail::Reason& reason) {
  return reason.name == "reply_to_freemail" || reason.name == "contact_freemail";
}

// By the envelope, because a sender can put any domain into the To field.
bool IsFromRecipientsOwnDomain(const Mail& mail) {
  const Identity author = AuthorOf(mail);
  const std::string owner = mail::RegistrableDomain(author.domain());
  const auto is_of_owner = [&owner](const std::string& recipient) {
    return mail::RegistrableDomain(mail::LowerAscii(mail::DomainOf(recipient))) == owner;
  };
  return author.is_proven && !owner.empty() && !mail.recipients.empty() &&
         std::ranges::all_of(mail.recipients, is_of_owner);
}

}  // namespace

void WithdrawSignalsBySender(Mail* mail) {
  std::vector<mail::Reason>& reasons = mail->known.reasons;
  const bool is_unproven = mail->known.dmarc && IsUnauthenticated(*mail, *mail->known.dmarc);
  signals::WithdrawCreditOfBadSender(is_unproven || mail->IsMarkedByOperator(), &reasons);
  // The site's own contact form passes on its visitor's address.
  if (std::ranges::any_of(reasons, IsAboutAnswerToFreemail) && IsFromRecipientsOwnDomain(*mail)) {
    std::erase_if(reasons, IsAboutAnswerToFreemail);
  }
}

}  // namespace filter
