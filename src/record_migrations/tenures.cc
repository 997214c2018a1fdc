#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "accounts/lifecycle/filter_name.h"
#include "accounts/tenure.h"
#include "record_migrations/audit_pages.h"
#include "record_migrations/steps.h"

namespace record_migrations {
namespace {

using async::Task;
using base::Result;

bool EndsTenure(const accounts::AuditEntry& entry) {
  // With "removed" an erasure is of an account that was gone before.
  const bool is_erasure = entry.action == "user.erase" && !entry.details.contains("\"removed\":true");
  return entry.error.empty() && (entry.action == "user.remove" || entry.action == "user.rename" || is_erasure);
}

// A command is audited when it has ended, so its own record is older than its entry.
bool IsRecorded(const accounts::Tenures& row, base::WallTime audited) {
  return !row.ended.empty() &&
         (row.ended.front().first_recorded <= audited || row.ended.size() >= accounts::Tenures::kEndedMax);
}

// The account that a rename has given `to`. Entries are read from the newest on, so what became of `to` since is known.
Task<Result<store::AccountId>> FindRenamed(const accounts::Site* site, std::string to, base::WallTime time) {
  if (const auto later = accounts::FindEndedTenure(site->mail->site_table(), *site->clock, to, time))
    co_return later->account;
  const Result<store::Account> account = co_await site->mail->FindAccount(std::move(to));
  if (accounts::IsNotFound(account)) co_return store::AccountId();
  CO_RETURN_IF_ERROR(account);
  co_return account->id;
}

Task<Result<>> RecoverTenure(const accounts::Site* site, accounts::AuditEntry entry) {
  const std::size_t space = entry.action == "user.rename" ? entry.target.rfind(' ') : std::string::npos;
  const std::string address = CanonicalTarget(entry.target.substr(0, space));
  if (address.empty()) co_return Result<>();
  const auto known = accounts::FindRow<accounts::Tenures>(site->mail->site_table(), address);
  if (known && IsRecorded(*known, entry.time)) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await accounts::RetireFilterNameIfFree(site, address));
  // The log does not say which role a removed account had.
  accounts::Tenure tenure{.until = entry.time, .was_privileged = true, .first_recorded = entry.time};
  if (space != std::string::npos) {
    ASSIGN_OR_CO_RETURN(tenure.account,
                        co_await FindRenamed(site, CanonicalTarget(entry.target.substr(space + 1)), entry.time));
  }
  co_return co_await accounts::UpdateRow<accounts::Tenures>(site, address,
                                                            [tenure](std::optional<accounts::Tenures>& row) {
                                                              if (!row) row.emplace();
                                                              if (!IsRecorded(*row, tenure.until))
                                                                row->ended.insert(row->ended.begin(), tenure);
                                                              return Result<>();
                                                            });
}

}  // namespace

Task<Result<>> RecoverTenures(const accounts::Site* site) {
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const AuditPage page, co_await ReadAuditPage(site, after));
    if (page.empty()) co_return Result<>();
    for (const auto& [key, entry] : page) {
      if (EndsTenure(entry)) CO_RETURN_IF_ERROR(co_await RecoverTenure(site, entry));
    }
    after = page.back().first;
  }
}

}  // namespace record_migrations
