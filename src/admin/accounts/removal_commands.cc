#include "admin/accounts/removal_commands.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domains.h"
#include "accounts/legal_hold.h"
#include "accounts/profile.h"
#include "accounts/rights/group_rights.h"
#include "admin/accounts/policy_text.h"
#include "admin/control/json_values.h"
#include "admin/operations/removals.h"
#include "base/checked_clock.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::AccountChange;
using accounts::Removal;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// The API gives a domain administrator's domains, and none for an administrator.
accounts::Role RoleOverDomains(const std::vector<std::string>& domains) {
  return {.level = domains.empty() ? accounts::Level::kAdministrator : accounts::Level::kDomainAdministrator,
          .domains = domains};
}

// A later domain of the same name may be another tenant's.
bool MayManageRemoved(const AccountParts* parts, const std::vector<std::string>& domains, const Removal& row) {
  const std::string address = accounts::AddressToReturnTo(parts->mail()->site_table(), row);
  return domains.empty() ||
         (accounts::DomainIdOf(parts->mail()->site_table(), accounts::DomainOf(address)) == row.domain_id &&
          RoleOverDomains(domains).Covers(address, row.role));
}

base::WallTime ExpiryOfRemoval(const AccountParts* parts, const Removal& row) {
  return base::CorrectedTime(*parts->site->clock, row.removed_at) + parts->site->keep_removed();
}

// A domain administrator must not learn of a hold, so an account that only a hold has kept is as good as purged.
bool MaySeeRemoved(const AccountParts* parts, const std::vector<std::string>& domains, const Removal& row) {
  const bool has_expired = !row.is_replaced && ExpiryOfRemoval(parts, row) <= parts->site->clock->WallNow();
  return MayManageRemoved(parts, domains, row) && (domains.empty() || !has_expired);
}

Answer DescribeRemoved(const AccountParts* parts, store::Account account, Removal row, bool shows_holds) {
  ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(parts->mail(), account));
  const std::string address = accounts::AddressToReturnTo(parts->mail()->site_table(), row);
  const Result<store::Account> holder = co_await parts->mail()->FindAccount(address);
  if (!accounts::IsNotFound(holder)) CO_RETURN_IF_ERROR(holder);
  json::object out{{"address", JsonText(address)},   {"id", accounts::KeyOf(account.id)},
                   {"name", JsonText(profile.name)}, {"removed", JsonTime(row.removed_at)},
                   {"replaced", row.is_replaced},    {"address_taken", holder && holder->id != account.id},
                   {"mails", account.usage.mails},   {"bytes", account.usage.bytes}};
  const bool is_kept =
      shows_holds && accounts::IsHeld(parts->mail()->site_table(), {.id = account.id, .address = address});
  if (!row.is_replaced && !is_kept) out["expires"] = JsonTime(ExpiryOfRemoval(parts, row));
  co_return out;
}

Answer ListRemoved(const AccountParts* parts, op::UserRemoved request) {
  const store::ValueQuery page{.after = request.after, .limit = request.limit};
  const auto is_hidden = [&](const auto& one) { return !MaySeeRemoved(parts, request.domains, one.second); };
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListRowsExcept<Removal>(parts->mail(), page, is_hidden));
  json::array listed;
  for (const auto& [key, row] : rows) {
    const Result<store::Account> account = co_await parts->mail()->FindAccount(accounts::AccountOfKey(key));
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    ASSIGN_OR_CO_RETURN(json::object described,
                        co_await DescribeRemoved(parts, *account, row, request.domains.empty()));
    listed.push_back(std::move(described));
  }
  json::object answer{{"accounts", std::move(listed)}, {"keep_days", parts->site->keep_removed().count()}};
  if (rows.size() == page.limit) answer["next"] = rows.back().first;
  co_return answer;
}

// The account that has to make way for the undeleted one, if there is one.
Task<Result<std::optional<AccountChange>>> FindAccountInTheWay(const AccountParts* parts,
                                                               const op::UserUndelete* request, store::AccountId id,
                                                               std::string address) {
  const Result<store::Account> holder = co_await parts->mail()->FindAccount(address);
  if (accounts::IsNotFound(holder) || (holder && holder->id == id)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(holder);
  if (!request->replace) {
    co_return Error(Errc::kExists, fmt::format("another account has the address {} now; choose another address with "
                                               "--to, or remove that account with --replace",
                                               address));
  }
  ASSIGN_OR_CO_RETURN(const bool may_manage,
                      co_await accounts::MayManage(parts->site, RoleOverDomains(request->domains), *holder));
  if (!may_manage) co_return Error(Errc::kDenied, address + " has more rights or is an archive");
  co_return AccountChange{.account = *holder, .actor = request->caller().actor, .is_replaced = true};
}

Task<Result<>> UndeleteUnderLock(const AccountParts* parts, const op::UserUndelete* request, RemovedAccount removed,
                                 std::string to, AccountChange* change) {
  const accounts::Site* const site = parts->site;
  const async::TaskLock::Held held = co_await site->changes->Take();
  ASSIGN_OR_CO_RETURN(auto other, co_await FindAccountInTheWay(parts, request, removed.id, to));
  // A plain alias at its own address may be older than the removal, or a stopgap for its mail. The result names it.
  const auto alias = accounts::FindRow<accounts::Alias>(parts->mail()->site_table(), accounts::AliasKey(to));
  if (request->to || !alias || alias->use != accounts::Alias::Use::kPlain)
    CO_RETURN_IF_ERROR(accounts::CheckIsNotDiverted(parts->mail()->site_table(), to));
  if (other) {
    CO_RETURN_IF_ERROR(co_await site->events->Check(accounts::Event::kRemoval, &*other));
    CO_RETURN_IF_ERROR(co_await accounts::SetAccountAside(site, &*other));
    change->Warn(fmt::format("the account that had this address is removed and kept, with the id {}",
                             accounts::KeyOf(other->account.id)));
  } else if (removed.row.step == Removal::Step::kRemoved) {
    CO_RETURN_IF_ERROR(co_await accounts::CheckRoomForAccounts(parts->mail(), std::string(accounts::DomainOf(to)), 1));
  }
  co_return co_await accounts::UndeleteAccount(site, removed.id, std::move(to), change);
}

Answer UndeleteRemoved(const AccountParts* parts, op::UserUndelete request) {
  const auto from_leaders = parts->mail()->ReadFromLeaders();
  ASSIGN_OR_CO_RETURN(const RemovedAccount removed,
                      co_await FindRemovedAccount(parts, request.account, request.domains));
  const std::string former = accounts::AddressToReturnTo(parts->mail()->site_table(), removed.row);
  std::string to = former;
  if (request.to) {
    ASSIGN_OR_CO_RETURN(to, parts->users->NewAddress(*request.to));
  } else if (!parts->site->addresses()->IsLocalDomain(accounts::DomainOf(to))) {
    co_return Error(Errc::kInvalid, fmt::format("{} is no longer a domain here; choose another address with --to",
                                                accounts::DomainOf(to)));
  }
  AccountChange change{.actor = request.caller().actor};
  CO_RETURN_IF_ERROR(co_await UndeleteUnderLock(parts, &request, removed, to, &change));
  if (!co_await accounts::SyncGroupRights(parts->site))
    change.Warn("rights that come from groups are not back yet; they follow within a minute");
  if (parts->users->IsBypassed(to)) change.Warn("it gets no new mail, because an alias sends that elsewhere");
  WarnOfOtherDomainPolicy(parts->mail()->site_table(), former, &change);
  json::object answer = ResultOf(change);
  answer["id"] = accounts::KeyOf(removed.id);
  answer["locked"] = removed.row.was_locked;
  answer["mails"] = change.account.usage.mails;
  co_return answer;
}

Answer PurgeRemoved(const AccountParts* parts, op::UserPurge request) {
  const auto from_leaders = parts->mail()->ReadFromLeaders();
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(const RemovedAccount removed,
                      co_await FindRemovedAccount(parts, request.account, request.domains));
  AccountChange change{.actor = request.caller().actor};
  CO_RETURN_IF_ERROR(co_await accounts::PurgeAccount(parts->site, removed.id, &change));
  json::object answer = ResultOf(change);
  answer["id"] = accounts::KeyOf(removed.id);
  co_return answer;
}

// tools/docs/reference_tables.py makes the manual's table from this.
Answer DescribeAccountState(op::NodeAccountState /*request*/) {
  json::array rows;
  for (const accounts::StateRow& row : accounts::AccountStateTable()) {
    json::array outcomes;
    for (std::size_t event = 0; event < accounts::kEventNames.size(); ++event) {
      const accounts::Outcome outcome = row.CellOf(static_cast<accounts::Event>(event)).outcome;
      outcomes.emplace_back(accounts::kOutcomeNames.at(static_cast<std::size_t>(outcome)));
    }
    rows.push_back(json::object{{"name", row.name},
                                {"note", row.note},
                                {"records", json::array(row.records.begin(), row.records.end())},
                                {"outcomes", std::move(outcomes)}});
  }
  co_return json::object{{"events", json::array(accounts::kEventNames.begin(), accounts::kEventNames.end())},
                         {"rows", std::move(rows)}};
}

}  // namespace

Task<Result<RemovedAccount>> FindRemovedAccount(const AccountParts* parts, std::string address_or_id,
                                                std::vector<std::string> domains) {
  const bool is_id = !address_or_id.contains('@');
  const std::string wanted = is_id ? address_or_id : CanonicalAddress(address_or_id).value_or(address_or_id);
  const store::ValueQuery query{.prefix = is_id ? wanted : "", .limit = store::kSiteRowsMax};
  ASSIGN_OR_CO_RETURN(auto rows, co_await accounts::ListRows<Removal>(parts->mail(), query));
  std::erase_if(rows, [&](const auto& one) {
    const auto& [key, row] = one;
    const bool is_meant = key == wanted || row.address == wanted ||
                          accounts::AddressToReturnTo(parts->mail()->site_table(), row) == wanted;
    return !is_meant || !MaySeeRemoved(parts, domains, row);
  });
  if (rows.size() == 1) co_return RemovedAccount{accounts::AccountOfKey(rows.front().first), rows.front().second};
  if (rows.empty()) {
    co_return Error(Errc::kNotFound,
                    fmt::format("there is no removed account {}; `posthorn user removed` shows all", wanted));
  }
  co_return Error(Errc::kInvalid,
                  fmt::format("{} removed accounts had the address {}; give the id that `posthorn user removed` shows",
                              rows.size(), wanted));
}

bool IsOrdinaryRemoval(const AccountParts* parts, const Removal& row, std::string_view domain) {
  return MayManageRemoved(parts, {std::string(domain)}, row);
}

void AddRemovalCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserRemoved>(ListRemoved, parts);
  table->Add<op::UserUndelete>(UndeleteRemoved, parts);
  table->Add<op::UserPurge>(PurgeRemoved, parts);
  table->Add<op::NodeAccountState>(DescribeAccountState);
}

}  // namespace admin
