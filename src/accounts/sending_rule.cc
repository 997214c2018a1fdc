#include "accounts/sending_rule.h"

#include <set>
#include <string>

#include "routing/outside.h"

namespace accounts {

bool MaySendMail(const Policy& policy) {
  return !policy.IsOn(Setting::kSmtp) || !policy.IsOn(Setting::kJmap);
}

async::Task<base::Result<SendingRule>> SendingRule::Find(gateway::Client* mail, const mail::Envelope* envelope) {
  SendingRule rule;
  if (!MayHaveMailPolicies(mail->site_table())) co_return rule;
  const mail::Owner& owner = envelope->owner;
  std::set<std::string> senders{envelope->auth_account, owner.address};
  senders.erase("");
  // The id still finds the policy if the account was renamed while the mail waited.
  if (owner.id != store::AccountId()) {
    rule.Add(PolicyOf(mail->site_table(), owner.address, owner.id));
    senders.erase(owner.address);
  }
  for (const std::string& sender : senders) {
    ASSIGN_OR_CO_RETURN(const Policy policy, co_await FindPolicy(mail, sender));
    rule.Add(policy);
  }
  co_return rule;
}

void SendingRule::Add(const Policy& sender) {
  if (sender.IsOn(Setting::kRecipients)) is_only_colleagues_ = true;
}

bool SendingRule::Allows(const routing::AddressBook& book, const routing::Expansion& recipients) const {
  return AllowsAll() || !routing::LeadsOutside(book, recipients);
}

bool SendingRule::Allows(const routing::AddressBook& book, const mail::Address& recipient) const {
  return AllowsAll() || !routing::IsOutside(book, recipient);
}

}  // namespace accounts
