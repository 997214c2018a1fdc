#include "accounts/tenure.h"

#include <algorithm>
#include <utility>

#include "accounts/aliases.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/role.h"
#include "base/checked_clock.h"
#include "mail/address/removed_address.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;
using std::chrono::milliseconds;

// base::CorrectedTime() recognises the timestamps of a clock that was further ahead, since they lie in the future.
constexpr std::chrono::hours kTenureDoubtMax{24};

milliseconds LeadOfFastestClock(const Site& site) {
  milliseconds lead = site.clock_lead ? site.clock_lead() : milliseconds(0);
  const std::vector<base::WallTime> nows = base::PossibleNows(*site.clock);
  for (const base::WallTime other : nows) {
    const milliseconds ahead = std::chrono::ceil<milliseconds>(other - nows.front());
    if (ahead <= kTenureDoubtMax) lead = std::max(lead, ahead);
  }
  return std::min<milliseconds>(lead, kTenureDoubtMax);
}

bool EndsAfter(const base::Clock& clock, const Tenure& tenure, base::WallTime time, milliseconds margin = {}) {
  const base::WallTime end = base::CorrectedTime(clock, tenure.until);
  return base::CorrectedTime(clock, time) <= end + margin;
}

// Empty: the account has been removed.
Task<Result<std::string>> PresentAddressOf(gateway::Client* mail, store::AccountId id) {
  if (id == store::AccountId()) co_return std::string();
  Result<store::Account> account = co_await mail->FindAccount(id);
  if (IsNotFound(account)) co_return std::string();
  CO_RETURN_IF_ERROR(account);
  co_return mail::IsRemovedAddress(account->address) ? std::string() : std::move(account->address);
}

Task<Result<bool>> IsTakenByAnother(gateway::Client* mail, std::string address, store::AccountId id) {
  const Result<store::Account> holder = co_await mail->FindAccount(std::move(address));
  if (IsNotFound(holder)) co_return false;
  CO_RETURN_IF_ERROR(holder);
  co_return holder->id != id;
}

Task<Result<bool>> IsPrivileged(const Site* site, store::AccountId id) {
  const Result<store::Account> account = co_await site->mail->FindAccount(id);
  if (IsNotFound(account)) co_return false;
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const Role role, co_await ReadRole(site->mail, id));
  if (role.level != Level::kUser) co_return true;
  co_return co_await IsOrWasArchive(site, *account);
}

}  // namespace

void Tenures::Append(Tenure tenure) {
  is_erased = false;
  if (!ended.empty() && ended.back().account == tenure.account) {
    tenure.was_privileged = tenure.was_privileged || ended.back().was_privileged;
    tenure.first_recorded = ended.back().first_recorded;
    ended.pop_back();
  }
  ended.push_back(tenure);
  if (ended.size() <= kEndedMax) return;
  ended.erase(ended.begin());
  ended.front().account = {};
  ended.front().was_privileged = true;
}

Task<Result<>> EndTenure(const Site* site, store::AccountId account, std::string address) {
  ASSIGN_OR_CO_RETURN(const bool is_privileged, co_await IsPrivileged(site, account));
  ASSIGN_OR_CO_RETURN(const bool is_taken, co_await IsTakenByAnother(site->mail, address, account));
  if (is_taken) co_return Result<>();
  const base::WallTime now = site->clock->WallNow();
  const Tenure tenure{.account = account,
                      .until = now,
                      .doubt_ms = static_cast<std::uint32_t>(LeadOfFastestClock(*site).count()),
                      .was_privileged = is_privileged,
                      .first_recorded = now};
  co_return co_await UpdateRow<Tenures>(site, std::move(address), [tenure](std::optional<Tenures>& row) {
    if (!row) row.emplace();
    row->Append(tenure);
    return Result<>();
  });
}

std::vector<store::ValueChange> PlanErasureOfTenures(const store::SiteTable& table,
                                                     const std::vector<std::string>& addresses) {
  std::vector<store::ValueChange> changes;
  for (const std::string& address : addresses) {
    std::optional<Tenures> row = FindRow<Tenures>(table, address);
    if (!row) continue;
    row->is_erased = true;
    changes.push_back(PutRow(address, *row));
  }
  return changes;
}

std::optional<Tenure> FindEndedTenure(const store::SiteTable& table, const base::Clock& clock, std::string_view address,
                                      base::WallTime time) {
  const Tenures row = FindRow<Tenures>(table, address).value_or(Tenures());
  const auto found = std::ranges::find_if(row.ended, [&](const Tenure& one) { return EndsAfter(clock, one, time); });
  return found == row.ended.end() ? std::nullopt : std::optional(*found);
}

Task<Result<Owner>> FindOwner(gateway::Client* mail, const base::Clock* clock, std::string address,
                              base::WallTime time) {
  const Tenures row = FindRow<Tenures>(mail->site_table(), address).value_or(Tenures());
  const auto tenure = std::ranges::find_if(
      row.ended, [&](const Tenure& one) { return EndsAfter(*clock, one, time, milliseconds(one.doubt_ms)); });
  if (tenure == row.ended.end()) {
    // Mail can name a former address after the rename, as the copies for an archive do that the configuration names.
    std::string renamed = CurrentAddress(mail->site_table(), address);
    if (renamed == address) co_return Owner{.address = std::move(address)};
    ASSIGN_OR_CO_RETURN(const bool is_taken, co_await IsTakenByAnother(mail, address, {}));
    co_return Owner{.address = is_taken ? std::move(address) : std::move(renamed)};
  }
  if (!EndsAfter(*clock, *tenure, time)) {
    ASSIGN_OR_CO_RETURN(const bool is_taken, co_await IsTakenByAnother(mail, address, tenure->account));
    if (is_taken || tenure + 1 != row.ended.end()) co_return Owner{.was_privileged = true};
  }
  ASSIGN_OR_CO_RETURN(std::string present, co_await PresentAddressOf(mail, tenure->account));
  co_return Owner{.address = std::move(present), .was_privileged = tenure->was_privileged};
}

Task<Result<std::vector<store::Account>>> ListPossibleOwners(gateway::Client* mail, const base::Clock* clock,
                                                             std::string address, base::WallTime time) {
  const Tenures row = FindRow<Tenures>(mail->site_table(), address).value_or(Tenures());
  std::vector<store::Account> owners;
  for (const Tenure& tenure : row.ended) {
    if (!EndsAfter(*clock, tenure, time, milliseconds(tenure.doubt_ms))) continue;
    if (tenure.account != store::AccountId()) {
      Result<store::Account> former = co_await mail->FindAccount(LatestIdOf(mail->site_table(), tenure.account));
      if (!IsNotFound(former)) CO_RETURN_IF_ERROR(former);
      if (former) owners.push_back(*std::move(former));
    }
    if (EndsAfter(*clock, tenure, time)) co_return owners;
  }
  Result<store::Account> present = co_await mail->FindAccount(CurrentAddress(mail->site_table(), std::move(address)));
  if (!IsNotFound(present)) CO_RETURN_IF_ERROR(present);
  if (present) owners.push_back(*std::move(present));
  co_return owners;
}

// The margin for clocks does not apply: the next owner's first mail must not bounce.
Task<Result<std::optional<std::string>>> FindDeliveryAddress(gateway::Client* mail, const base::Clock* clock,
                                                             std::string address, base::WallTime time) {
  const std::optional<Tenure> tenure = FindEndedTenure(mail->site_table(), *clock, address, time);
  if (!tenure) co_return std::move(address);
  ASSIGN_OR_CO_RETURN(std::string present, co_await PresentAddressOf(mail, tenure->account));
  if (!present.empty()) co_return std::move(present);
  // The next owner may have been renamed in turn, and then the address is its alias.
  ASSIGN_OR_CO_RETURN(const bool is_taken,
                      co_await IsTakenByAnother(mail, CurrentAddress(mail->site_table(), address), tenure->account));
  if (is_taken) co_return std::nullopt;
  co_return std::move(address);
}

}  // namespace accounts
