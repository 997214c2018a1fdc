#include "smtp/submission/mail_policies.h"

#include <string>
#include <utility>
#include <vector>

#include "accounts/policy.h"
#include "async/turn.h"

namespace smtp {

using accounts::Setting;
using async::Task;
using base::Result;

Task<Result<std::vector<store::Account>>> FindSendingAccounts(const SubmissionContext* context, const MailFrom* from) {
  std::vector<store::Account> found;
  // LMTP hands on mail that has been sent elsewhere.
  if (!context->is_trusted() || context->settings->lmtp) co_return found;
  gateway::Client* const mail = context->services->mail;
  std::set<std::string> senders{std::string(context->account)};
  if (!from->null_path) senders.insert(context->services->addresses->AccountOf(from->sender));
  senders.erase("");
  for (const std::string& sender : senders) {
    std::string address = sender;
    Result<store::Recipient> account = co_await mail->FindRecipient(address);
    if (accounts::IsNotFound(account)) {
      address = context->services->addresses->OtherAddressOf(sender).value_or(sender);
      if (address != sender) account = co_await mail->FindRecipient(address);
    }
    // A user's account that is between two addresses must not pass for one without a policy.
    if (accounts::IsNotFound(account) && sender != context->account) continue;
    CO_RETURN_IF_ERROR(account);
    found.push_back({.id = account->id, .address = std::move(address)});
  }
  co_return found;
}

Task<Result<SenderRules>> FindSenderRules(const SubmissionContext* context, const MailFrom* from) {
  SenderRules rules;
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> senders, co_await FindSendingAccounts(context, from));
  for (const store::Account& sender : senders) {
    const accounts::Policy policy =
        accounts::PolicyOf(context->services->mail->site_table(), sender.address, sender.id);
    rules.recipients.Add(policy);
    if (policy.IsOn(Setting::kSentCopy)) rules.copy_to.emplace(policy[Setting::kSentCopy]);
  }
  co_return rules;
}

Task<Result<std::optional<Refusal>>> RemoveNonReceivers(gateway::Client* mail, routing::Expansion* expansion) {
  if (expansion->destinations.empty()) co_return std::nullopt;
  async::Turn turn;
  for (routing::Destination& destination : std::exchange(expansion->destinations, {})) {
    if (turn.IsOver()) co_await turn.Pass();
    if (destination.is_local() && !destination.is_spam_trap()) {
      // A list must not cost a call to the store for each member.
      const std::optional<store::AccountId> known = mail->FindKnownAccount(destination.account);
      Result<accounts::Policy> policy = accounts::PolicyOf(mail->site_table(), destination.account, known);
      if (!known) policy = co_await accounts::FindPolicy(mail, destination.account);
      CO_RETURN_IF_ERROR(policy);
      if (policy->IsOn(Setting::kReceiving)) continue;
    }
    expansion->destinations.push_back(std::move(destination));
  }
  if (!expansion->destinations.empty()) co_return std::nullopt;
  co_return Refusal{550, "5.2.1 This address does not receive mail"};  // RFC 3463 §3.3.
}

}  // namespace smtp
