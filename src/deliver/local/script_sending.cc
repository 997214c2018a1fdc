#include "deliver/local/script_sending.h"

#include <utility>

#include "accounts/archive/sent_copies.h"
#include "accounts/policy.h"
#include "accounts/sending_rule.h"
#include "sieve/account/evaluation.h"
#include "smtp/submission/mail_policies.h"

namespace deliver {

async::Task<std::string> AdmitScriptMail(const smtp::SubmissionServices* services, const sieve::Job* job,
                                         std::size_t recipients) {
  using accounts::Setting;
  using Verdict = smtp::SubmissionLimit::Verdict;
  const accounts::Policy policy = accounts::PolicyOf(services->mail->site_table(), job->address, job->account.id);
  if (!accounts::MaySendMail(policy)) co_return "not sent: the policy forbids sending";
  const smtp::SubmissionLimit::Rates rates{.mails_per_hour = policy[Setting::kMailsPerHour],
                                           .recipients_per_hour = policy[Setting::kRecipientsPerHour]};
  if (services->submission_limit == nullptr || rates == smtp::SubmissionLimit::Rates()) co_return "";
  // With the bucket of submission, anybody could use up a user's allowance by writing to that user.
  const Verdict verdict = co_await services->submission_limit->TakeAnywhere("scripts of " + job->address, recipients,
                                                                            rates, services->clock->SteadyNow());
  co_return verdict == Verdict::kMaySend ? "" : "not sent: over the policy's sending limit";
}

async::Task<base::Result<std::string>> WhyNoReplyTo(const smtp::SubmissionServices* services, const sieve::Job* job,
                                                    std::vector<mail::Recipient> recipients) {
  if (!accounts::MayHaveMailPolicies(services->mail->site_table())) co_return std::string();
  routing::Expansion expansion;
  for (const mail::Recipient& recipient : recipients) {
    const auto address = mail::Address::Parse(recipient.address, mail::kStoredAddress);
    if (address) expansion.destinations.push_back({*address, job->tables->AccountOf(*address)});
  }
  const accounts::Policy policy = accounts::PolicyOf(services->mail->site_table(), job->address, job->account.id);
  if (!accounts::SendingRule(policy).Allows(*job->tables, expansion))
    co_return "not sent: the account may write only to colleagues";
  ASSIGN_OR_CO_RETURN(const auto refusal, co_await smtp::RemoveNonReceivers(services->mail, &expansion));
  co_return refusal ? "not sent: the sender does not receive mail" : "";
}

async::Task<base::Result<>> AddSentCopy(gateway::Client* mail, const sieve::Job* job,
                                        std::vector<mail::Recipient>* recipients) {
  if (!accounts::MayHaveMailPolicies(mail->site_table())) co_return base::Result<>();
  const accounts::Policy policy = accounts::PolicyOf(mail->site_table(), job->address, job->account.id);
  if (!policy.IsOn(accounts::Setting::kSentCopy)) co_return base::Result<>();
  const store::AccountId id(policy[accounts::Setting::kSentCopy]);
  ASSIGN_OR_CO_RETURN(std::string receiver, co_await accounts::FindReceiverOfSentCopies(mail, id));
  if (receiver.empty()) co_return base::Result<>();
  recipients->push_back(
      {.address = std::move(receiver), .notify = mail::kNotifyNever, .role = mail::Role::kPolicyCopy});
  co_return base::Result<>();
}

bool MayGiveReason(const store::SiteTable& table, const sieve::Job& job) {
  const accounts::Policy policy = accounts::PolicyOf(table, job.address, job.account.id);
  return accounts::SendingRule(policy).AllowsAll() && !policy.IsOn(accounts::Setting::kSentCopy);
}

}  // namespace deliver
