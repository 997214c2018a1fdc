#include "admin/accounts/forwarding.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/audit_log.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/login/login_state.h"
#include "accounts/notices.h"
#include "accounts/policy.h"
#include "accounts/role.h"
#include "accounts/tenure.h"
#include "admin/accounts/forward_search.h"
#include "admin/accounts/identity_forwards.h"
#include "admin/console/rule_script.h"
#include "admin/control/json_values.h"
#include "async/hop.h"
#include "base/log.h"
#include "base/printable.h"
#include "sieve/account/evaluation.h"
#include "sieve/forward_targets.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::ForwardingRule;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

ForwardingRule ForwardingRuleOf(const accounts::Site* site, std::string_view address, store::AccountId id) {
  return accounts::PolicyOf(site->mail->site_table(), address, id).forwarding();
}

// Of a rule or a script that sends mail to the outside.
Forward::State StateOfOutsideForward(ForwardingRule rule, bool is_locked, bool is_by_administrator) {
  if (rule == ForwardingRule::kForbidden) return Forward::State::kForbidden;
  return is_locked && !is_by_administrator ? Forward::State::kLocked : Forward::State::kActive;
}

// Empty: its mail goes elsewhere.
std::string AccountOfTarget(const accounts::Site* site, std::string_view target) {
  const auto address = mail::Address::Parse(target, mail::kStoredAddress);
  return address ? site->addresses()->AccountOf(*address) : std::string();
}

// When the site has given up the domain of `target`. Nothing: it has that domain, or has never had it.
std::optional<base::WallTime> FindEndOfDomain(const accounts::Site* site, std::string_view target) {
  const auto row = accounts::FindRow<accounts::DomainIdentity>(site->mail->site_table(), accounts::DomainOf(target));
  const bool has_ended = row && row->is_vacant && AccountOfTarget(site, target).empty();
  return has_ended ? std::optional(row->since) : std::nullopt;
}

// The account that has `target` as its address or as a former one.
Task<Result<std::optional<store::AccountId>>> FindPresentOwner(const accounts::Site* site, std::string target) {
  const std::string account = AccountOfTarget(site, target);
  if (account.empty()) co_return std::nullopt;
  Result<store::Recipient> present = co_await site->mail->FindRecipient(account);
  if (accounts::IsNotFound(present))
    present = co_await site->mail->FindRecipient(accounts::CurrentAddress(site->mail->site_table(), account));
  if (accounts::IsNotFound(present)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(present);
  co_return present->id;
}

// Whom scripts of this revision mean by `target`; 0 is somebody unknown in a domain that the site has given up.
// Nothing: they have not recorded it, and nobody has given that address up since they named it.
std::optional<store::AccountId> FindFormerOwner(const accounts::Site* site, const std::string& target,
                                                const std::vector<sieve::FormerOwner>& known, std::uint64_t revision) {
  const auto stored = std::ranges::find(known, target, &sieve::FormerOwner::target);
  if (stored != known.end()) return stored->account;
  // A revision is the time of its change (docs/format/account-values.md).
  const base::WallTime saved{std::chrono::microseconds(revision)};
  if (const auto end = FindEndOfDomain(site, target); end && *end >= saved) return store::AccountId();
  if (!site->mail->site_table().MayHave(accounts::Tenures::kName)) return std::nullopt;
  const auto tenure =
      accounts::FindEndedTenure(site->mail->site_table(), *site->clock, AccountOfTarget(site, target), saved);
  return tenure ? std::optional(tenure->account) : std::nullopt;
}

// They are stored with the scripts, because the revision does not tell them: an edit renews it, and the
// tenure of a former address has ended before it.
Task<Result<std::vector<sieve::FormerOwner>>> FindMeantOwners(const accounts::Site* site,
                                                              const sieve::ScriptListing* before,
                                                              std::vector<Forward> kept, std::vector<Forward> added) {
  std::vector<sieve::FormerOwner> owners;
  std::set<std::string> seen;
  for (const std::vector<Forward>* const forwards : {&kept, &added}) {
    for (const Forward& forward : *forwards) {
      if (forward.is_computed || !seen.insert(forward.to).second) continue;
      std::optional<store::AccountId> owner;
      if (forwards == &kept) owner = FindFormerOwner(site, forward.to, before->former_owners, before->revision);
      if (!owner) {
        ASSIGN_OR_CO_RETURN(owner, co_await FindPresentOwner(site, forward.to));
      }
      if (owner) owners.push_back({forward.to, *owner});
    }
  }
  co_return owners;
}

// Scripts name addresses. Mail that was meant for the former owner of one must not reach a newcomer, nor whoever has
// the domain after this site.
Task<Result<bool>> IsReassigned(const accounts::Site* site, std::string target, const sieve::CompiledScripts* scripts) {
  const std::optional<store::AccountId> meant =
      FindFormerOwner(site, target, scripts->former_owners, scripts->revision);
  if (!meant) co_return false;
  if (FindEndOfDomain(site, target)) co_return true;
  ASSIGN_OR_CO_RETURN(const std::optional<store::AccountId> present, co_await FindPresentOwner(site, target));
  co_return present&& present != meant;
}

// A delivery needs no such check, because it finds no recipient and keeps the mail.
Task<Result<bool>> IsGoneOrReassigned(const accounts::Site* site, std::string target,
                                      const sieve::CompiledScripts* scripts) {
  if (!FindFormerOwner(site, target, scripts->former_owners, scripts->revision)) co_return false;
  ASSIGN_OR_CO_RETURN(const bool is_deliverable, co_await IsDeliverable(site, target));
  if (!is_deliverable) co_return true;
  co_return co_await IsReassigned(site, std::move(target), scripts);
}

// For a sentence. Empty: none matches.
std::string ListOfTargets(const std::vector<Forward>& forwards, const auto& matches) {
  constexpr std::size_t kNamedMax = 20;
  std::set<std::string> targets;
  for (const Forward& forward : forwards) {
    if (matches(forward)) targets.insert(base::ReplaceUnprintable(forward.to, "?"));
  }
  std::vector<std::string> named(targets.begin(), targets.end());
  if (named.size() <= kNamedMax) return fmt::format("{}", fmt::join(named, ", "));
  named.resize(kNamedMax);
  return fmt::format("{} and {} more", fmt::join(named, ", "), targets.size() - kNamedMax);
}

std::string ListOfTargets(const std::vector<Forward>& forwards) {
  return ListOfTargets(forwards, [](const Forward& /*any*/) { return true; });
}

// `when` is "now" or "no longer".
void AddForwardSentences(const std::vector<Forward>& forwards, std::string_view when,
                         std::vector<std::string>* sentences) {
  using enum Forward::Source;
  const auto add = [&](std::string_view what, const auto& matches) {
    const std::string targets = ListOfTargets(forwards, matches);
    if (!targets.empty()) sentences->push_back(fmt::format(fmt::runtime(what), when, targets));
  };
  add("Your mail is {} forwarded to {}",
      [](const Forward& one) { return one.source != kBcc && one.source != kReplyTo; });
  add("Copies of the mail that you send {} go to {}", [](const Forward& one) { return one.source == kBcc; });
  add("Replies to your mail {} go to {}", [](const Forward& one) { return one.source == kReplyTo; });
}

bool SendsReplies(const sieve::ScriptListing& listing) {
  const auto active = listing.texts.find(listing.active);
  return SendsVacationReply(listing.rules.script) ||
         (active != listing.texts.end() && SendsVacationReply(active->second));
}

std::vector<Forward> ForwardsNotIn(std::vector<Forward> forwards, const std::vector<Forward>& others) {
  std::set<std::string_view> targets;
  for (const Forward& other : others) targets.insert(other.to);
  std::erase_if(forwards, [&targets](const Forward& one) { return targets.contains(one.to); });
  return forwards;
}

Task<Result<std::vector<Forward>>> ForwardsOfListing(const Forwarding::World* world,
                                                     const sieve::ScriptListing* listing) {
  ASSIGN_OR_CO_RETURN(const auto compiled,
                      co_await world->runner->worker()->Run([listing] { return sieve::CompileListing(*listing); }));
  co_return co_await FindScriptForwards(world->site, world->runner, compiled.get());
}

Result<> RemoveForwarding(const std::vector<Forward>& forwards, sieve::ScriptListing& listing) {
  const auto has = [&forwards](Forward::Source source) {
    return std::ranges::count(forwards, source, &Forward::source) > 0;
  };
  if (has(Forward::Source::kScript)) listing.active.clear();
  if (!has(Forward::Source::kConsole)) return {};
  ASSIGN_OR_RETURN(RuleScript script, MakeRuleScript(WithoutForwarding(ReadRuleSettings(listing.rules.settings))));
  listing.rules = {.settings = json::serialize(script.settings), .script = std::move(script.text)};
  return {};
}

}  // namespace

json::array ToJson(const std::vector<Forward>& forwards) {
  constexpr std::array<std::string_view, 7> kSources{"console",   "script", "alias",   "file",
                                                     "directory", "bcc",    "reply_to"};
  constexpr std::array<std::string_view, 4> kStates{"active", "locked", "forbidden", "reassigned"};
  json::array rows;
  for (const Forward& forward : forwards) {
    rows.push_back(json::object{{"to", JsonText(forward.to)},
                                {"source", kSources.at(static_cast<std::size_t>(forward.source))},
                                {"name", JsonText(forward.name)},
                                {"outside", forward.is_outside},
                                {"by_administrator", forward.is_by_administrator},
                                {"state", kStates.at(static_cast<std::size_t>(forward.state))}});
  }
  return rows;
}

Task<Result<std::vector<Forward>>> Forwarding::List(store::Account account) const {
  // The caller's copy may be older than a change of the scripts.
  ASSIGN_OR_CO_RETURN(account, co_await world_.site->mail->FindAccount(account.id));
  ASSIGN_OR_CO_RETURN(store::Credentials credentials, co_await world_.site->mail->FindCredentials(account.address));
  co_return co_await List(store::ListedAccount{std::move(account), std::move(credentials.password_hash)});
}

Task<Result<std::vector<Forward>>> Forwarding::List(store::ListedAccount listed) const {
  const store::Account& account = listed.account;
  std::vector<Forward> forwards;
  std::shared_ptr<const sieve::CompiledScripts> scripts;
  if (account.script_revision != 0) {
    ASSIGN_OR_CO_RETURN(scripts, co_await world_.runner->ActiveScriptsOf(store::RecipientOf(account)));
    ASSIGN_OR_CO_RETURN(forwards, co_await FindScriptForwards(world_.site, world_.runner, scripts.get()));
  }
  for (Forward& forward : forwards) {
    ASSIGN_OR_CO_RETURN(const bool is_reassigned, co_await IsGoneOrReassigned(world_.site, forward.to, scripts.get()));
    if (is_reassigned) forward.state = Forward::State::kReassigned;
  }
  if (account.values_revision != store::kNoRevision) {
    ASSIGN_OR_CO_RETURN(std::vector<Forward> by_identity, co_await ListIdentityForwards(world_.site, account.id));
    std::ranges::move(by_identity, std::back_inserter(forwards));
  }
  for (Forward& forward : forwards) {
    if (forward.state == Forward::State::kReassigned || !forward.is_outside) continue;
    forward.state =
        StateOfOutsideForward(ForwardingRuleOf(world_.site, account.address, account.id),
                              accounts::LoginState::Of(listed.password_hash).is_locked, forward.is_by_administrator);
  }
  ASSIGN_OR_CO_RETURN(std::vector<Forward> by_alias, co_await FindAliasForwards(world_.site, account.address));
  std::ranges::move(by_alias, std::back_inserter(forwards));
  co_return forwards;
}

Task<Result<std::set<std::string>>> Forwarding::ListFolderOwners(store::Account account) const {
  ASSIGN_OR_CO_RETURN(const auto own, co_await world_.runner->ActiveScriptsOf(store::RecipientOf(account)));
  ASSIGN_OR_CO_RETURN(const auto global, co_await world_.runner->GlobalScripts());
  std::set<std::string> owners = sieve::FindFolderOwners(own->rules, sieve::kConsoleScript, global->scripts);
  owners.merge(sieve::FindFolderOwners(own->scripts, own->active, global->scripts));
  co_return owners;
}

Task<void> Forwarding::Mention(store::Account account, bool warns, json::object* result) const {
  const Result<std::vector<Forward>> forwards = co_await List(account);
  if (forwards) (*result)["forwarding"] = ToJson(*forwards);
  if (!warns) co_return;
  const auto warn = [result](const std::string& text) {
    result->emplace("warnings", json::array()).first->value().as_array().push_back(JsonText(text));
  };
  if (!forwards) co_return warn("its forwarding cannot be checked now: " + forwards.error().message());
  for (const auto& [state, form] :
       {std::pair(Forward::State::kActive,
                  "mail of {0} is still forwarded to {1}; `posthorn forwarding stop {0}` stops that"),
        std::pair(Forward::State::kLocked,
                  "forwarding to {1} is paused while {0} is locked; `posthorn forwarding stop {0}` removes it")}) {
    const std::string targets = ListOfTargets(*forwards, [state](const Forward& one) { return one.state == state; });
    if (!targets.empty()) warn(fmt::format(fmt::runtime(form), account.address, targets));
  }
}

Task<Result<Forwarding::Stopped>> Forwarding::Stop(store::Account account, Reach reach, Caller caller) {
  const accounts::Site* const site = world_.site;
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> before, co_await List(account));
  const sieve::AccountScripts scripts = ScriptsOf(account, caller);
  CO_RETURN_IF_ERROR(co_await scripts.Change(std::bind_front(RemoveForwarding, std::cref(before))));
  ASSIGN_OR_CO_RETURN(std::vector<Forward> of_identities, co_await StopIdentityForwards(site, account.id));
  co_await ReportChange(account, caller, {}, std::move(of_identities));
  if (reach == Reach::kAliasToo && std::ranges::count(before, Forward::Source::kAlias, &Forward::source) > 0) {
    async::TaskLock::Held held = co_await site->changes->Take();
    const std::string key = accounts::AliasKey(account.address);
    // A mailing list at the account's address has members and settings that must not be lost this way.
    if (accounts::FindRow<accounts::Alias>(site->mail->site_table(), key)) {
      CO_RETURN_IF_ERROR(co_await accounts::Commit(site, {accounts::RemoveRow<accounts::Alias>(key)}));
      held.reset();
      co_await ReportAlias(account.address, caller);
    }
  }
  ASSIGN_OR_CO_RETURN(std::vector<Forward> after, co_await List(account));
  co_return Stopped{.stopped = ForwardsNotIn(before, after), .remaining = std::move(after)};
}

sieve::ScriptGuard Forwarding::GuardOf(store::Account account, Caller caller) {
  return [this, account = std::move(account), caller = std::move(caller)](sieve::ScriptChange change) {
    return async::RunOn(world_.site->mail->home(),
                        [this, account, caller, change = std::move(change)] { return Guard(account, caller, change); });
  };
}

sieve::AccountScripts Forwarding::ScriptsOf(const store::Account& account, Caller caller) {
  return {world_.site->mail, account.id, GuardOf(account, std::move(caller))};
}

// Only new targets are checked, so that a user can still edit a script which has become forbidden.
Task<Result<>> Forwarding::Guard(store::Account account, Caller caller, sieve::ScriptChange change) {
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> before, co_await ForwardsOfListing(&world_, change.before));
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> after, co_await ForwardsOfListing(&world_, change.after));
  const std::vector<Forward> added = ForwardsNotIn(after, before);
  const std::vector<Forward> removed = ForwardsNotIn(before, after);
  for (const Forward& forward : added) CO_RETURN_IF_ERROR(co_await CheckNew(&account, &forward));
  ASSIGN_OR_CO_RETURN(change.after->former_owners,
                      co_await FindMeantOwners(world_.site, change.before, ForwardsNotIn(after, added), added));
  ASSIGN_OR_CO_RETURN(const bool starts_replies, co_await world_.runner->worker()->Run([&change] {
    return SendsReplies(*change.after) && !SendsReplies(*change.before);
  }));
  CO_RETURN_IF_ERROR(co_await change.commit());
  co_await ReportChange(account, caller, added, removed);
  if (starts_replies) {
    co_await world_.site->notices->Report(
        account.address, {"An automatic reply to your mail was set up", NameOf(caller), caller.client_ip});
  }
  co_return Result<>();
}

Task<Result<>> Forwarding::GuardIdentity(store::Account account, Caller caller, accounts::IdentityChange change) {
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> before, co_await FindIdentityForwards(world_.site, {change.before}));
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> after, co_await FindIdentityForwards(world_.site, {change.after}));
  const std::vector<Forward> added = ForwardsNotIn(after, before);
  for (const Forward& forward : added) CO_RETURN_IF_ERROR(co_await CheckNew(&account, &forward));
  CO_RETURN_IF_ERROR(co_await change.commit());
  co_await ReportChange(account, caller, added, ForwardsNotIn(before, after));
  co_return Result<>();
}

Task<void> Forwarding::ReportChange(store::Account account, Caller caller, std::vector<Forward> added,
                                    std::vector<Forward> removed) {
  std::vector<std::string> sentences;
  AddForwardSentences(added, "now", &sentences);
  AddForwardSentences(removed, "no longer", &sentences);
  if (sentences.empty()) co_return;
  co_await world_.site->notices->Report(
      account.address, {fmt::format("{}", fmt::join(sentences, ". ")), NameOf(caller), caller.client_ip});
  std::string outside = ListOfTargets(added, [](const Forward& one) { return one.is_outside; });
  if (!outside.empty() && ForwardingRuleOf(world_.site, account.address, account.id) == ForwardingRule::kReported)
    co_await ReportToAdministrators(account, caller, std::move(outside));
}

// A computed target is checked at each delivery.
Task<Result<>> Forwarding::CheckNew(const store::Account* account, const Forward* forward) const {
  if (forward->is_computed) co_return Result<>();
  if (forward->is_outside &&
      ForwardingRuleOf(world_.site, account->address, account->id) == ForwardingRule::kForbidden) {
    co_return Error(
        Errc::kInvalid,
        fmt::format("the policy forbids forwarding to the outside, and mail to {} would go there", forward->to));
  }
  // A client's script is taken as it is, since RFC 5804 §2.6 has the server check only its validity.
  if (forward->source != Forward::Source::kConsole) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const bool is_deliverable, co_await IsDeliverable(world_.site, forward->to));
  if (is_deliverable) co_return Result<>();
  co_return Error(Errc::kInvalid, fmt::format("there is no address {} here; check its spelling", forward->to));
}

Task<void> Forwarding::ReportToAdministrators(store::Account account, Caller caller, std::string targets) {
  co_await world_.audit->Add({.actor = NameOf(caller),
                              .source = caller.client_ip.empty() ? "socket" : caller.client_ip,
                              .action = "forwarding.outside",
                              .target = account.address,
                              .details = json::serialize(json::object{{"to", JsonText(targets)}})},
                             std::chrono::seconds(1));
  std::string text = fmt::format(
      "Mail of {0} is now forwarded to the outside:\n\n    {1}\n\nThe change was made by {2}{3}.\n\n"
      "The console's page \"Forwarding\" shows all forwarding, and can stop it. So can this command:\n\n"
      "    posthorn forwarding stop {0}\n",
      account.address, targets, NameOf(caller), caller.client_ip.empty() ? "" : " from " + caller.client_ip);
  co_await SendReport(std::move(account), std::move(text));
}

Task<void> Forwarding::ReportListMembers(store::Account owner, std::string list, std::vector<std::string> members) {
  std::string text = fmt::format(
      "{0} has added members outside the site to the list {1}:\n\n    {2}\n\n`posthorn list remove {1} MEMBER` removes "
      "one.\n",
      owner.address, list, fmt::join(members, "\n    "));
  return SendReport(std::move(owner), std::move(text));
}

Task<void> Forwarding::SendReport(store::Account account, std::string text) {
  const base::SteadyTime now = world_.site->clock->SteadyNow();
  std::erase_if(reports_, [now](const auto& entry) { return now - entry.second.since >= kReportWindow; });
  if (++reports_.try_emplace(account.id, Reports{.since = now}).first->second.count > kReportsPerWindow) co_return;
  const Result<> sent = co_await NotifyAdministrators(account, std::move(text));
  if (!sent)
    base::LogWarning("forwarding_report_failed", {{"account", account.address}, {"error", sent.error().message()}});
}

// All who may manage the account and its aliases, or else the postmaster.
Task<Result<>> Forwarding::NotifyAdministrators(store::Account account, std::string text) const {
  ASSIGN_OR_CO_RETURN(const auto roles, co_await accounts::ListAllRows<accounts::Role>(world_.site->mail));
  std::vector<std::string> recipients;
  for (const auto& [key, role] : roles) {
    if (role.level < accounts::Level::kDomainAdministrator) continue;
    ASSIGN_OR_CO_RETURN(const bool may_manage, co_await accounts::MayManage(world_.site, role, account));
    if (!may_manage) continue;
    Result<store::Account> administrator = co_await world_.site->mail->FindAccount(accounts::AccountOfKey(key));
    if (!accounts::IsNotFound(administrator)) CO_RETURN_IF_ERROR(administrator);
    if (administrator) recipients.push_back(std::move(administrator->address));
  }
  if (recipients.empty()) recipients.push_back(fmt::format("postmaster@{}", accounts::DomainOf(account.address)));
  for (const std::string& recipient : recipients)
    CO_RETURN_IF_ERROR(
        co_await world_.site->notices->Send(recipient, account.address + " forwards mail to the outside", text));
  co_return Result<>();
}

Task<void> Forwarding::ReportAlias(std::string address, Caller caller) const {
  if (!co_await world_.site->mail->FindAccount(address)) co_return;
  const Result<std::vector<Forward>> forwards = co_await FindAliasForwards(world_.site, address);
  std::string what = "The alias that forwards your mail was changed";
  if (forwards) {
    what = forwards->empty() ? "Your mail is no longer forwarded by an alias"
                             : "An alias now forwards your mail to " + ListOfTargets(*forwards);
  }
  co_await world_.site->notices->Report(address, {std::move(what), NameOf(caller), caller.client_ip});
}

Task<Result<std::string>> Forwarding::WhyNotForwarded(const sieve::Job* job, std::string target, bool leads_outside) {
  ASSIGN_OR_CO_RETURN(const bool is_reassigned, co_await IsReassigned(world_.site, target, job->scripts.get()));
  if (is_reassigned) co_return "the address has a new owner";
  if (!leads_outside) co_return "";
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await world_.site->mail->FindCredentials(job->address));
  const Forward::State state =
      StateOfOutsideForward(ForwardingRuleOf(world_.site, job->address, job->account.id),
                            accounts::LoginState::Of(credentials.password_hash).is_locked,
                            std::ranges::count(job->scripts->administrator_targets, target) > 0);
  if (state == Forward::State::kForbidden) co_return "the policy forbids forwarding to the outside";
  if (state != Forward::State::kLocked) co_return "";
  co_return "the account is locked";
}

}  // namespace admin
