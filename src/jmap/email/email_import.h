// Email/import and Email/copy (RFC 8621 §4.8, §4.7), which make new Emails of existing bytes.
#pragma once

#include "async/asio.h"
#include "jmap/api/context.h"

namespace jmap {

// An account may have the same message twice, so neither gives alreadyExists.
async::Task<Reply> ImportEmails(Call* call);
async::Task<Reply> CopyEmails(Call* call);

}  // namespace jmap
