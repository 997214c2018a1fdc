#include "admin/accounts/forward_search.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/final_recipients.h"
#include "accounts/login/login_state.h"
#include "async/deadline.h"
#include "gateway/sharing.h"
#include "routing/lookup.h"
#include "routing/outside.h"
#include "sieve/forward_targets.h"

namespace admin {
namespace {

using async::Task;
using base::Result;

constexpr std::uint32_t kAccountsSearchedAtOnce = 1000;
constexpr std::chrono::seconds kReferrersWaitMax{3};
constexpr std::chrono::seconds kBetweenStrandedSearches{2};
constexpr int kStrandedPagesMax = 10;
constexpr std::size_t kForwardHopsMax = 16;
constexpr std::size_t kStrandedMax = 50;

Task<Result<bool>> AnyLeadsOnlyTo(const accounts::Site* site, std::set<std::string> targets, std::string account) {
  for (const std::string& target : targets) {
    ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await ExpandTarget(site, target));
    const auto& reached = expansion.destinations;
    if (!reached.empty() && std::ranges::count(reached, account, &routing::Destination::account) == std::ssize(reached))
      co_return true;
  }
  co_return false;
}

// The addresses of the accounts whose rules or scripts lead to `account`.
struct Referrers {
  std::string account;
  std::vector<std::string> forwarding{};
  std::vector<std::string> filing{};
};

Task<Result<>> AddIfReferrer(const accounts::Site* site, const Forwarding* forwarding, store::ListedAccount listed,
                             Referrers* referrers) {
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> forwards, co_await forwarding->List(listed));
  std::set<std::string> targets;
  for (const Forward& forward : forwards) {
    if (!forward.is_outside && forward.state == Forward::State::kActive) targets.insert(forward.to);
  }
  ASSIGN_OR_CO_RETURN(const bool is_forwarding, co_await AnyLeadsOnlyTo(site, std::move(targets), referrers->account));
  if (is_forwarding) referrers->forwarding.push_back(listed.account.address);
  ASSIGN_OR_CO_RETURN(std::set<std::string> owners, co_await forwarding->ListFolderOwners(listed.account));
  ASSIGN_OR_CO_RETURN(const bool is_filing, co_await AnyLeadsOnlyTo(site, std::move(owners), referrers->account));
  if (is_filing) referrers->filing.push_back(listed.account.address);
  co_return Result<>();
}

Task<Result<Referrers>> FindReferrers(const accounts::Site* site, const Forwarding* forwarding, std::string account) {
  Referrers referrers{.account = std::move(account)};
  for (store::AccountQuery query{.limit = kAccountsSearchedAtOnce};;) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::ListedAccount> page, co_await site->mail->SearchAccounts(query));
    for (const store::ListedAccount& listed : page) {
      if (listed.account.script_revision == 0 || listed.account.address == referrers.account) continue;
      const Result<> added = co_await AddIfReferrer(site, forwarding, listed, &referrers);
      if (!accounts::IsNotFound(added)) CO_RETURN_IF_ERROR(added);
    }
    if (page.size() < query.limit) co_return referrers;
    query.after = page.back().account.address;
  }
}

// Whether somebody may see mail that is sent to the account: there, or where it is forwarded. An account that is in
// `seen` has been asked already, and so leads to nobody new.
Task<Result<bool>> ReachesReader(const accounts::Site* site, const Forwarding* forwarding, std::string address,
                                 std::set<std::string>* seen) {
  if (!seen->insert(address).second) co_return false;
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(address));
  if (!accounts::LoginState::Of(credentials.password_hash).is_locked || seen->size() > kForwardHopsMax) co_return true;
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await site->mail->FindAccount(address));
  ASSIGN_OR_CO_RETURN(const store::AccessList shared, co_await gateway::ReadAccessList(site->mail, account.id));
  if (!std::ranges::all_of(shared.grants, &store::Grant::IsOnCollection)) co_return true;
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> forwards, co_await forwarding->List(account));
  for (const Forward& forward : forwards) {
    if (forward.state != Forward::State::kActive) continue;
    ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await ExpandTarget(site, forward.to));
    for (const routing::Destination& destination : expansion.destinations) {
      if (!destination.is_local()) co_return true;
      Result<bool> is_read = co_await ReachesReader(site, forwarding, destination.account, seen);
      if (!is_read || *is_read) co_return is_read;
    }
  }
  co_return false;
}

// A locked account without an administrator's forwarding is meant to keep its mail.
Task<Result<bool>> IsStranded(const accounts::Site* site, const Forwarding* forwarding, std::string address) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await site->mail->FindAccount(address));
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> forwards, co_await forwarding->List(account));
  if (std::ranges::none_of(forwards, &Forward::is_by_administrator)) co_return false;
  std::set<std::string> seen;
  ASSIGN_OR_CO_RETURN(const bool is_read, co_await ReachesReader(site, forwarding, std::move(address), &seen));
  co_return !is_read;
}

}  // namespace

Task<Result<std::vector<Forward>>> FindScriptForwards(const accounts::Site* site, sieve::Runner* runner,
                                                      const sieve::CompiledScripts* scripts) {
  ASSIGN_OR_CO_RETURN(const auto global, co_await runner->GlobalScripts());
  std::vector<Forward> forwards;
  for (sieve::ForwardTarget& target : sieve::FindForwardTargets(scripts->rules, sieve::kConsoleScript, global->scripts))
    forwards.push_back({.to = std::move(target.address), .name = std::move(target.rule)});
  for (sieve::ForwardTarget& target : sieve::FindForwardTargets(scripts->scripts, scripts->active, global->scripts)) {
    forwards.push_back({.to = std::move(target.address),
                        .source = Forward::Source::kScript,
                        .name = std::move(target.script),
                        .is_computed = target.is_computed});
  }
  for (Forward& forward : forwards) {
    forward.is_by_administrator = std::ranges::count(scripts->administrator_targets, forward.to) > 0;
    forward.is_outside = forward.is_computed;
    if (forward.is_computed) continue;
    ASSIGN_OR_CO_RETURN(forward.is_outside, co_await LeadsOutside(site, forward.to));
  }
  co_return forwards;
}

Task<Result<std::vector<Forward>>> FindAliasForwards(const accounts::Site* site, std::string account) {
  std::vector<Forward> forwards;
  const auto book = site->addresses();
  const auto address = mail::Address::Parse(account, mail::kStoredAddress);
  if (!address || !book->IsLocalDomain(address->domain)) co_return forwards;
  // The user and the domain's administrators see the result, and must not learn who is in another domain's list.
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion,
                      co_await routing::LookUp(book, *address, routing::LookupOf::kOwnDomain));
  if (!expansion.is_alias) co_return forwards;
  Forward::Source source = Forward::Source::kFile;
  if (!book->IsInFiles(account) && book->live() != nullptr) {
    if (book->live()->HasDirectory(address->domain)) source = Forward::Source::kDirectory;
    if (book->live()->FindManaged(account) != nullptr) source = Forward::Source::kAlias;
  }
  for (const routing::Destination& destination : expansion.destinations) {
    if (destination.account == account || destination.is_discard() || destination.is_spam_trap()) continue;
    Forward forward{.to = destination.address.CanonicalKey(), .source = source, .is_by_administrator = true};
    if (!destination.is_local()) {
      ASSIGN_OR_CO_RETURN(forward.is_outside, co_await LeadsOutside(site, forward.to));
    }
    forwards.push_back(std::move(forward));
  }
  co_return forwards;
}

Task<Result<routing::Expansion>> ExpandTarget(const accounts::Site* site, std::string target) {
  const auto address = mail::Address::Parse(target, mail::kStoredAddress);
  if (!address) co_return routing::Expansion{.outcome = routing::Outcome::kUnknown};
  co_return co_await accounts::FindFinalRecipients(site->addresses(), site->mail, *address);
}

Task<Result<bool>> LeadsOutside(const accounts::Site* site, std::string target) {
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await ExpandTarget(site, std::move(target)));
  co_return routing::LeadsOutside(*site->addresses(), expansion);
}

Task<Result<bool>> IsDeliverable(const accounts::Site* site, std::string address) {
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await ExpandTarget(site, std::move(address)));
  co_return !expansion.destinations.empty();
}

Task<std::vector<std::string>> WarnOfRulesFor(const accounts::Site* site, const Forwarding* forwarding,
                                              store::Account account, Caller caller, bool has_successor) {
  const auto found = co_await async::WithDeadline(FindReferrers(site, forwarding, account.address), kReferrersWaitMax);
  std::vector<std::string> warnings;
  if (!found || !*found) {
    warnings.push_back(
        fmt::format("the rules of other accounts could not all be checked for {}; `posthorn forwarding list` shows "
                    "those that forward to it",
                    account.address));
    co_return warnings;
  }
  const Referrers& referrers = **found;
  if (referrers.forwarding.empty() && referrers.filing.empty()) co_return warnings;
  const accounts::Role viewer = co_await accounts::FindViewerOfWarnings(site->mail, caller.actor);
  if (!referrers.forwarding.empty() && !has_successor) {
    warnings.push_back(
        fmt::format("these accounts forward mail to {}, and need another target (`posthorn forwarding set`): {}",
                    account.address, accounts::NameSomeTo(viewer, referrers.forwarding)));
  }
  if (!referrers.filing.empty()) {
    warnings.push_back(
        fmt::format("these accounts file mail into folders of {}, and get it in their INBOX once it is removed: {}",
                    account.address, accounts::NameSomeTo(viewer, referrers.filing)));
  }
  co_return warnings;
}

Task<void> StrandedMail::Update(const Forwarding* forwarding) {
  const std::set<std::string> known = addresses_;
  for (const std::string& address : known) co_await Check(forwarding, address);
  if (site_->clock->SteadyNow() < next_search_at_) co_return;
  next_search_at_ = site_->clock->SteadyNow() + kBetweenStrandedSearches;
  for (int page = 0; page < kStrandedPagesMax; ++page) {
    if (!co_await CheckNextPage(forwarding)) break;
  }
}

std::optional<std::string> StrandedMail::Warning() const {
  if (addresses_.empty()) return std::nullopt;
  return fmt::format(
      "mail piles up unseen in locked accounts whose forwarding reaches nobody: {}; `posthorn forwarding set` chooses "
      "another target, and `posthorn forwarding stop` removes it",
      accounts::NameSome({addresses_.begin(), addresses_.end()}));
}

Task<bool> StrandedMail::CheckNextPage(const Forwarding* forwarding) {
  const auto page = co_await site_->mail->SearchAccounts({.after = after_, .limit = kAccountsSearchedAtOnce});
  if (!page) co_return false;
  for (const store::ListedAccount& listed : *page) {
    if (listed.account.script_revision != 0 && accounts::LoginState::Of(listed.password_hash).is_locked)
      co_await Check(forwarding, listed.account.address);
    after_ = listed.account.address;
  }
  if (page->size() < kAccountsSearchedAtOnce) after_.clear();
  co_return !after_.empty();
}

Task<void> StrandedMail::Check(const Forwarding* forwarding, std::string address) {
  const Result<bool> is_stranded = co_await IsStranded(site_, forwarding, address);
  if (!is_stranded && !accounts::IsNotFound(is_stranded)) co_return;
  if (!is_stranded.value_or(false)) {
    addresses_.erase(address);
  } else if (addresses_.size() < kStrandedMax) {
    addresses_.insert(std::move(address));
  }
}

}  // namespace admin
