// The copies that legal holds need of a mail that is about to be stored.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "accounts/archive/hold_copies.h"
#include "async/asio.h"
#include "base/result.h"
#include "smtp/intake/mail_mark.h"
#include "smtp/intake/pending_body.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

// Keeps a copy for each held account that sends the mail, or whose address an alias leads past its mailbox. The
// retry of a mail with this `digest` and a Message-ID adds none. The pointers outlive the task. Errors: temporary ones.
async::Task<base::Result<>> KeepCopiesForHolds(const SubmissionContext* context, const Transaction* transaction,
                                               PendingBody* body, MailMark::Digest digest);

struct NamedRecipients {
  std::string sender;
  std::set<std::string> named;    // Addresses that may be aliases or lists.
  std::set<std::string> reached;  // Accounts that are known to get the mail. Naming them saves lookups.
};

// Keeps `copy` as received mail for each held account whose address an alias leads past its mailbox. The client
// outlives the task. Errors: temporary ones.
async::Task<base::Result<>> KeepCopiesForBypassed(gateway::Client* mail,
                                                  std::shared_ptr<const routing::AddressBook> book,
                                                  NamedRecipients recipients, accounts::HoldCopy copy);

}  // namespace smtp
