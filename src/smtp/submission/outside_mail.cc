#include "smtp/submission/outside_mail.h"

#include <optional>

#include "accounts/policy.h"
#include "routing/networks.h"

namespace smtp {

// A gateway or an LMTP client passes on the mail of strangers, however much it is trusted.
bool IsFromOutside(const SubmissionSettings& settings, const routing::AddressBook& book, const Entrance& entrance) {
  if (!entrance.account.empty()) return false;
  if (entrance.origin == mail::Origin::kLmtp) return true;
  if (entrance.client_ip.empty()) return false;
  return !book.IsTrusted(entrance.client_ip) || routing::Networks::Of(settings.gateways).Contains(entrance.client_ip);
}

bool MayMarkOutsideMail(const gateway::Client* mail, const std::string& account) {
  const std::optional<store::Recipient> known = mail->FindKnownRecipient(account);
  return !known || accounts::PolicyOf(mail->site_table(), account, known->id).IsOn(accounts::Setting::kOutsideMark);
}

}  // namespace smtp
