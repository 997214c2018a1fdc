// Final decisions that depend on the site table. docs/design/accounts.md, "A current table"
#pragma once

#include <cstdint>
#include <type_traits>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"

namespace gateway {

// Runs `decide` until the site table has been current and unchanged throughout one run, and returns the result of that
// run. `decide` gives a Task<Result<T>>, and must be harmless to repeat.
// Thread: any. Errors: those of `decide`, and kBusy.
template <class Decide>
std::invoke_result_t<Decide&> DecideByCurrentTable(Client* mail, Decide decide) {
  constexpr int kAttemptsMax = 8;
  ASSIGN_OR_CO_RETURN(std::uint64_t before, co_await mail->AwaitSiteRevision());
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    auto decision = co_await decide();
    if (!decision) co_return decision;
    // The lease is needed again. If it has expired meanwhile, the table may be unchanged only because it is behind.
    ASSIGN_OR_CO_RETURN(const std::uint64_t after, co_await mail->AwaitSiteRevision());
    if (after == before) co_return decision;
    before = after;
  }
  co_return base::Error(base::Errc::kBusy, "the domains and aliases kept changing during the lookup");
}

}  // namespace gateway
