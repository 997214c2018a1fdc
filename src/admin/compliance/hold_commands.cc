// hold.add, hold.lift, hold.list. docs/design/legal-hold.md
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/legal_hold.h"
#include "accounts/lifecycle/removal.h"
#include "admin/compliance/commands.h"
#include "admin/compliance/search_scope.h"
#include "admin/control/json_values.h"
#include "admin/operations/compliance.h"
#include "mail/address/archive_shard.h"
#include "mail/address/removed_address.h"
#include "mail/ascii.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::LegalHold;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// What a name may stand for: an address may have one account and several removed ones.
struct HoldSubject {
  std::string key;
  std::string name;
  bool is_removed = false;
};

bool IsHoldId(std::string_view text) {
  if (text.starts_with('@')) text.remove_prefix(1);
  return accounts::KeyOf(accounts::AccountOfKey(text)) == text;
}

// It has the current name of the account or domain, or else that of the time when the hold was placed.
Answer HoldJson(gateway::Client* mail, std::string key, LegalHold hold) {
  std::string_view kind = "domain";
  if (key.starts_with('@')) {
    ASSIGN_OR_CO_RETURN(const auto names, co_await accounts::FindDomainsById(mail, key.substr(1), hold.name));
    if (!names.empty()) hold.name = names.front();
  } else {
    const Result<store::Account> account = co_await mail->FindAccount(accounts::AccountOfKey(key));
    if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
    if (account) hold.name = accounts::OwnAddressOf(mail->site_table(), *account);
    kind = account && !mail::IsRemovedAddress(account->address) ? "account" : "removed_account";
  }
  co_return json::object{{"id", key},
                         {"name", JsonText(hold.name)},
                         {"kind", kind},
                         {"reason", JsonText(hold.reason)},
                         {"placed_by", JsonText(hold.placed_by)},
                         {"placed_at", JsonTime(hold.placed_at)}};
}

// An account that is not removed comes first.
Task<Result<std::vector<HoldSubject>>> FindHoldSubjects(gateway::Client* mail, std::string typed) {
  std::vector<HoldSubject> subjects;
  if (IsHoldId(typed)) {
    subjects.push_back({.key = typed, .name = typed});
  } else if (!typed.contains('@') || typed.starts_with('@')) {
    ASSIGN_OR_CO_RETURN(const std::string domain, CanonicalDomainName(typed));
    subjects.push_back({.key = accounts::HoldKeyOf(mail->site_table(), domain), .name = domain});
  } else {
    SearchScope scope;
    ASSIGN_OR_CO_RETURN(scope.addresses.emplace_back(), CanonicalAddress(typed));
    ASSIGN_OR_CO_RETURN(const std::vector<SearchedAccount> found, co_await scope.ListAll(mail));
    for (const SearchedAccount& one : found) subjects.push_back({accounts::KeyOf(one.id), one.address, one.is_removed});
  }
  if (subjects.empty()) co_return Error(Errc::kNotFound, "there is no account " + typed);
  co_return subjects;
}

Result<> CheckHoldReason(const std::string& reason) {
  if (!mail::Trim(reason).empty()) return {};
  return Error(Errc::kInvalid, "give a reason, such as a case number");
}

Task<Result<>> CheckCanBeHeld(const AccountParts* parts, HoldSubject subject) {
  if (subject.key.starts_with('@')) {
    if (parts->site->addresses()->IsLocalDomain(subject.name)) co_return Result<>();
    co_return Error(Errc::kNotFound, subject.name + " is no domain with accounts here");
  }
  const store::AccountId id = accounts::AccountOfKey(subject.key);
  if (!parts->mail()->IsMailboxPartition(store::PartitionOf(id)))
    co_return Error(Errc::kNotFound, "there is no account with the id " + subject.key);
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->mail()->FindAccount(id));
  if (mail::IsShardAddress(account.address))
    co_return Error(Errc::kInvalid, "this is the id of a shard; place the hold on its archive");
  co_return Result<>();
}

// The lock orders it with purges and erasures, which check for holds under the same lock.
Task<Result<LegalHold>> PlaceHold(const AccountParts* parts, HoldSubject subject, LegalHold hold) {
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  CO_RETURN_IF_ERROR(co_await CheckCanBeHeld(parts, subject));
  ASSIGN_OR_CO_RETURN(const auto old, co_await accounts::ReadRow<LegalHold>(parts->mail(), subject.key));
  if (old && old->reason != hold.reason)
    co_return Error(Errc::kExists, fmt::format("{} is under a hold already, for \"{}\"", subject.name, old->reason));
  CO_RETURN_IF_ERROR(co_await accounts::Commit(parts->site, {accounts::PutRow(subject.key, old.value_or(hold))}));
  co_return old.value_or(hold);
}

Answer AddHold(const AccountParts* parts, op::HoldAdd request) {
  CO_RETURN_IF_ERROR(CheckHoldReason(request.reason));
  ASSIGN_OR_CO_RETURN(const auto subjects, co_await FindHoldSubjects(parts->mail(), request.name));
  const HoldSubject& subject = subjects.front();
  const LegalHold wanted{subject.name, request.reason, NameOf(request.caller()), parts->site->clock->WallNow()};
  ASSIGN_OR_CO_RETURN(LegalHold hold, co_await PlaceHold(parts, subject, wanted));
  ASSIGN_OR_CO_RETURN(json::object answer, co_await HoldJson(parts->mail(), subject.key, std::move(hold)));
  std::vector<std::string> warnings;
  for (const HoldSubject& other : subjects) {
    if (other.key == subject.key) continue;
    warnings.push_back(fmt::format(
        "a removed account had this address too, and this hold does not cover it; place one on its id, {}", other.key));
  }
  if (!warnings.empty()) answer["warnings"] = JsonTexts(warnings);
  co_return answer;
}

Task<Result<>> RemoveHold(const accounts::Site* site, std::string key) {
  std::vector<store::ValueChange> changes{accounts::RemoveRow<LegalHold>(key)};
  ASSIGN_OR_CO_RETURN(auto rows, co_await accounts::ListAllRows<accounts::HoldOrigins>(site->mail));
  for (auto& [account, origins] : rows) {
    if (std::erase(origins.keys, key) == 0) continue;
    changes.push_back(origins.keys.empty() ? accounts::RemoveRow<accounts::HoldOrigins>(account)
                                           : accounts::PutRow(account, origins));
  }
  co_return co_await accounts::Commit(site, std::move(changes));
}

Answer LiftHold(const AccountParts* parts, op::HoldLift request) {
  CO_RETURN_IF_ERROR(CheckHoldReason(request.reason));
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(const auto subjects, co_await FindHoldSubjects(parts->mail(), request.name));
  std::vector<std::pair<std::string, LegalHold>> holds;
  for (const HoldSubject& subject : subjects) {
    ASSIGN_OR_CO_RETURN(const auto hold, co_await accounts::ReadRow<LegalHold>(parts->mail(), subject.key));
    if (hold) holds.emplace_back(subject.key, *hold);
  }
  if (holds.empty())
    co_return Error(Errc::kNotFound, request.name + " has no hold of its own; see `posthorn hold list`");
  if (holds.size() > 1)
    co_return Error(Errc::kInvalid,
                    "several held accounts have had this address; give an id from `posthorn hold list`");
  const auto& [key, hold] = holds.front();
  ASSIGN_OR_CO_RETURN(json::object answer, co_await HoldJson(parts->mail(), key, hold));
  CO_RETURN_IF_ERROR(co_await RemoveHold(parts->site, key));
  co_return answer;
}

Task<Result<std::vector<std::pair<std::string, LegalHold>>>> ListHoldsOn(const AccountParts* parts,
                                                                         op::ScopedAddress address) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(std::move(address)));
  CO_RETURN_IF_ERROR(co_await parts->mail()->AwaitSiteRevision());
  const store::SiteTable& table = parts->mail()->site_table();
  std::vector<std::pair<std::string, LegalHold>> holds;
  for (const std::string& key : accounts::FindHoldKeys(table, account))
    holds.emplace_back(key, accounts::FindRow<LegalHold>(table, key).value_or(LegalHold()));
  co_return holds;
}

Answer ListHolds(const AccountParts* parts, op::HoldList request) {
  const bool is_of_all = request.address.text().empty();
  const store::ValueQuery page{.after = request.after, .limit = request.limit};
  ASSIGN_OR_CO_RETURN(const auto rows, co_await (is_of_all ? accounts::ListRows<LegalHold>(parts->mail(), page)
                                                           : ListHoldsOn(parts, request.address)));
  json::array holds;
  for (const auto& [key, hold] : rows) {
    ASSIGN_OR_CO_RETURN(json::object row, co_await HoldJson(parts->mail(), key, hold));
    holds.push_back(std::move(row));
  }
  json::object answer{{"holds", std::move(holds)}};
  if (is_of_all && rows.size() == page.limit) answer["next"] = rows.back().first;
  co_return answer;
}

}  // namespace

void AddHoldCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::HoldAdd>(AddHold, parts);
  table->Add<op::HoldLift>(LiftHold, parts);
  table->Add<op::HoldList>(ListHolds, parts);
}

}  // namespace admin
