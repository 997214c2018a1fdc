// Tells a sender who asked for a notification of success that the mail went to an alias with several members
// (RFC 3461 §5.2.7.3).
#pragma once

#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "smtp/intake/intake_context.h"

namespace smtp {

// `header`: that of the mail. Borrows the context until it ends. Errors: those of the queue.
async::Task<base::Result<>> QueueExpansionNotice(const IntakeContext* context, std::string header);

}  // namespace smtp
