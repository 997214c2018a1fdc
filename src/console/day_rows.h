// Records that are kept for each day and domain, for a month: statistics and the reports of other servers.
// docs/format/console.md
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/clock.h"
#include "gateway/account_records.h"
#include "gateway/client.h"
#include "store/types.h"

namespace console {

// Has these rows as its values, as store::kAuditLogAccount has the audit log. Strangers can cause rows, so they do not
// share that account's limits.
inline constexpr store::AccountId kDayRowsAccount = store::MakeId<store::AccountId>(replog::PartitionId(2), 0);
inline constexpr std::uint32_t kDaysKept = 30;

// Since 1970, in UTC.
inline std::uint32_t DayOf(base::WallTime time) {
  return static_cast<std::uint32_t>(time.time_since_epoch() / std::chrono::days(1));
}

inline std::string KeyOfDay(std::uint32_t day, std::string_view domain) {
  return fmt::format("{:06}/{}", day, domain);
}

// Thread of all: any. Errors: those of the client.
// `edit` may run more than once.
template <class Row>
async::Task<base::Result<>> UpdateDay(gateway::Client* mail, std::string key, std::function<void(Row*)> edit) {
  return gateway::UpdateRecord<Row>(mail, kDayRowsAccount, std::move(key),
                                    [edit = std::move(edit)](std::optional<Row>& row) {
                                      edit(row ? &*row : &row.emplace());
                                      return base::Result<>();
                                    });
}

// The sum of these days of these domains.
template <class Row>
async::Task<base::Result<Row>> SumOfDays(gateway::Client* mail, std::vector<std::string> domains,
                                         std::uint32_t first_day, std::uint32_t last_day) {
  std::vector<std::string> keys;
  for (std::uint32_t day = first_day; day <= last_day; ++day) {
    for (const std::string& domain : domains) keys.push_back(KeyOfDay(day, domain));
  }
  Row sum;
  for (std::string& key : keys) {
    ASSIGN_OR_CO_RETURN(const std::optional<Row> row,
                        co_await gateway::ReadRecord<Row>(mail, kDayRowsAccount, std::move(key)));
    if (row) sum.Add(*row);
  }
  co_return sum;
}

template <class Row>
async::Task<base::Result<>> RemoveOldDays(gateway::Client* mail, base::WallTime now) {
  const std::string first_kept = std::string(Row::kName) + KeyOfDay(DayOf(now) - kDaysKept, "");
  for (;;) {
    ASSIGN_OR_CO_RETURN(
        const store::ValueListing page,
        co_await mail->ListValuePage(kDayRowsAccount, {.prefix = std::string(Row::kName), .limit = 100}));
    std::vector<store::ValueChange> removals;
    for (const store::AccountValue& value : page.values) {
      if (value.name < first_kept) removals.push_back({.name = value.name});
    }
    if (removals.empty()) co_return base::Result<>();
    CO_RETURN_IF_ERROR(co_await mail->ChangeValues(kDayRowsAccount, std::move(removals)));
  }
}

}  // namespace console
