// Which part of the history and of the quarantine an erasure destroys. docs/design/accounts.md, "Erasing"
#pragma once

#include <string>
#include <vector>

#include "gateway/client.h"
#include "history/erasure.h"

namespace node {

// When the erased account had which address: also one that has passed to another account since, and never the time of
// an account that still exists. `account` is 0 if it had been purged before, and is then known only by `addresses`.
async::Task<base::Result<std::vector<history::AddressSpan>>> FindErasedSpans(gateway::Client* mail,
                                                                             store::AccountId account,
                                                                             std::vector<std::string> addresses);

}  // namespace node
