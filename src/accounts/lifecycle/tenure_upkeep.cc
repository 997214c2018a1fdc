#include "accounts/lifecycle/tenure_upkeep.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/lifecycle/filter_name.h"
#include "accounts/tenure.h"
#include "accounts/used_address.h"
#include "base/checked_clock.h"
#include "mail/address/address.h"
#include "mail/text/typed_text.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

constexpr std::uint32_t kAuditEntriesPerRead = 1000;

// Empty: the text is no address.
std::string CanonicalTarget(std::string_view typed) {
  const auto address = mail::Address::Parse(mail::TypedAddress(std::string(typed)), {.utf8 = true});
  return address ? address->CanonicalKey() : std::string();
}

bool EndsTenure(const AuditEntry& entry) {
  // With "removed" an erasure is of an account that was gone before.
  const bool is_erasure = entry.action == "user.erase" && !entry.details.contains("\"removed\":true");
  return entry.error.empty() && (entry.action == "user.remove" || entry.action == "user.rename" || is_erasure);
}

// A command is audited when it has ended, so its own record is older than its entry.
bool IsRecorded(const Tenures& row, base::WallTime audited) {
  return !row.ended.empty() && (row.ended.front().first_recorded <= audited || row.ended.size() >= Tenures::kEndedMax);
}

// The account that a rename has given `to`. Entries are read from the newest on, so what became of `to` since is known.
Task<Result<store::AccountId>> FindRenamed(const Site* site, std::string to, base::WallTime time) {
  if (const auto later = FindEndedTenure(site->mail->site_table(), *site->clock, to, time)) co_return later->account;
  const Result<store::Account> account = co_await site->mail->FindAccount(std::move(to));
  if (IsNotFound(account)) co_return store::AccountId();
  CO_RETURN_IF_ERROR(account);
  co_return account->id;
}

Task<Result<>> RecoverTenure(const Site* site, AuditEntry entry) {
  const std::size_t space = entry.action == "user.rename" ? entry.target.rfind(' ') : std::string::npos;
  const std::string address = CanonicalTarget(entry.target.substr(0, space));
  if (address.empty()) co_return Result<>();
  const auto known = FindRow<Tenures>(site->mail->site_table(), address);
  if (known && IsRecorded(*known, entry.time)) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await RetireFilterNameIfFree(site, address));
  // The log does not say which role a removed account had.
  Tenure tenure{.until = entry.time, .was_privileged = true, .first_recorded = entry.time};
  if (space != std::string::npos) {
    ASSIGN_OR_CO_RETURN(tenure.account,
                        co_await FindRenamed(site, CanonicalTarget(entry.target.substr(space + 1)), entry.time));
  }
  co_return co_await UpdateRow<Tenures>(site, address, [tenure](std::optional<Tenures>& row) {
    if (!row) row.emplace();
    if (!IsRecorded(*row, tenure.until)) row->ended.insert(row->ended.begin(), tenure);
    return Result<>();
  });
}

}  // namespace

Task<Result<>> RecoverTenures(const Site* site, AuditLog* audit) {
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const auto entries, co_await audit->List(after, kAuditEntriesPerRead));
    if (entries.empty()) co_return Result<>();
    for (const auto& [key, entry] : entries) {
      if (EndsTenure(entry)) CO_RETURN_IF_ERROR(co_await RecoverTenure(site, entry));
    }
    after = entries.back().first;
  }
}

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
