// Email/parse (RFC 8621 §4.9).
#pragma once

#include "async/asio.h"
#include "jmap/api/context.h"

namespace jmap {

async::Task<Reply> ParseEmails(Call* call);

}  // namespace jmap
