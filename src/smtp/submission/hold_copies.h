// The copies that legal holds need of a mail that is about to be stored.
#pragma once

#include "async/asio.h"
#include "base/result.h"
#include "smtp/intake/pending_body.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

// Keeps a copy for each held account that sends the mail, or whose address an alias leads past its mailbox. The
// pointers outlive the task. Errors: temporary ones.
async::Task<base::Result<>> KeepCopiesForHolds(const SubmissionContext* context, const Transaction* transaction,
                                               PendingBody* body);

}  // namespace smtp
