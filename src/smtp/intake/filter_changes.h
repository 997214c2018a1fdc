// Applies the changes that external filters ask for to a mail that is not stored yet.
// docs/design/filter.md, "External filters"
#pragma once

#include "async/asio.h"
#include "base/result.h"
#include "filter/judge.h"
#include "replog/body.h"
#include "smtp/intake/mail_source.h"
#include "smtp/intake/pending_body.h"
#include "smtp/intake/transaction.h"

namespace smtp {

// Both borrow what they are given until they end. After an error the mail must be refused.

// Changes sender and recipients. A mail that would be left without a recipient is quarantined instead.
// Errors: kBusy (an added recipient cannot be accepted now).
async::Task<base::Result<>> ChangeEnvelope(const filter::Judgement* judgement, Transaction* transaction,
                                           MailSource* source);

// Writes the mail again with its new header, and with its new body if there is one. Errors: those of the store.
async::Task<base::Result<>> RewriteBody(const filter::guests::Changes* changes, replog::BodyWriter writer,
                                        PendingBody* body);

}  // namespace smtp
