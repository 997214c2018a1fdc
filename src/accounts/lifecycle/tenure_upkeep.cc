#include "accounts/lifecycle/tenure_upkeep.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "accounts/tenure.h"
#include "accounts/used_address.h"
#include "base/checked_clock.h"

namespace accounts {

using async::Task;
using base::Result;

Task<Result<>> ExpireTenures(const Site* site, base::WallTime::duration age) {
  const auto is_old = [site, age](const Tenure& one) {
    return base::AgeOf(*site->clock, one.until) > age + std::chrono::milliseconds(one.doubt_ms);
  };
  const auto expire = [&is_old](Tenures row) {
    const auto end = row.is_erased || row.ended.empty() ? row.ended.end() : row.ended.end() - 1;
    const auto kept = std::find_if_not(row.ended.begin(), end, is_old);
    row.ended.erase(row.ended.begin(), kept);
    return row;
  };
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListAllRows<Tenures>(site->mail));
  for (const auto& [address, listed] : rows) {
    if (expire(listed) == listed) continue;
    CO_RETURN_IF_ERROR(co_await Commit(site, {PutUsedAddress(address, {})}));
    CO_RETURN_IF_ERROR(co_await UpdateRow<Tenures>(site, address, [&expire](std::optional<Tenures>& row) {
      if (row) row = expire(*row);
      if (row && row->ended.empty()) row.reset();
      return Result<>();
    }));
  }
  co_return Result<>();
}

}  // namespace accounts
