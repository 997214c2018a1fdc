// What the policies of a mail's senders and recipients say about it. docs/design/policies.md, "Rules for mail"
//
// Callers that need only policies first ask accounts::MayHaveMailPolicies(). Thread: any. The pointers outlive the
// tasks. Errors: temporary ones.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "accounts/sending_rule.h"
#include "async/asio.h"
#include "base/result.h"
#include "smtp/proto/command.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

struct SenderRules {
  accounts::SendingRule recipients{};
  std::set<store::AccountId> copy_to{};
};

// The user, and the account that is the envelope's sender, each with its id and address. An untrusted client has none,
// since it can give any sender.
async::Task<base::Result<std::vector<store::Account>>> FindSendingAccounts(const SubmissionContext* context,
                                                                           const MailFrom* from);

// The rules of these accounts, together.
async::Task<base::Result<SenderRules>> FindSenderRules(const SubmissionContext* context, const MailFrom* from);

// Takes the accounts that receive no mail out of the expansion. Returns a refusal if nobody else is left.
async::Task<base::Result<std::optional<Refusal>>> RemoveNonReceivers(gateway::Client* mail,
                                                                     routing::Expansion* expansion);

}  // namespace smtp
