// user.secure: the guided step for an account that was stolen.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/policy.h"
#include "admin/accounts/forwarding.h"
#include "admin/accounts/guided_step.h"
#include "admin/control/json_values.h"
#include "base/random.h"
#include "base/utc_time.h"
#include "console/second_factor.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;
using console::SecondFactor;

// In groups, so that it can be read out, and is not taken for a hash.
std::string NewRandomPassword(std::size_t length_min) {
  constexpr std::size_t kGroupBytes = 2;
  constexpr std::size_t kUsualLength = 24;
  std::string password = base::RandomHex(kGroupBytes);
  while (password.size() < std::max(length_min, kUsualLength)) password += '-' + base::RandomHex(kGroupBytes);
  return password;
}

// Returns the new password, or an empty text. A password that is checked elsewhere cannot be changed from here, so
// such an account is locked instead.
Task<std::string> ShutThiefOut(const AccountParts* parts, GuidedStep* step, std::string kind_of_password, bool locks) {
  const store::Account& account = step->account();
  std::string password;
  if (kind_of_password == "own") {
    const accounts::Policy policy = accounts::PolicyOf(parts->mail()->site_table(), account.address, account.id);
    password = NewRandomPassword(policy[accounts::Setting::kPasswordLength]);
    GuidedStep::Call call = step->CallOf("user.passwd", {{"password", password}});
    call.is_quiet = true;
    co_await step->Do({"password"}, std::move(call));
    if (step->is_dry_run() || step->has_failed()) password.clear();
  } else {
    step->Warn(kind_of_password == "directory"
                   ? "its password is in the directory; change it there, and then unlock the account"
                   : "it has no password here; secure it where it logs in, and then unlock it");
  }
  if (locks || kind_of_password != "own" || step->has_failed()) {
    GuidedStep::Call call = step->CallOf("user.lock");
    call.is_quiet = true;
    co_await step->Do({"lock"}, std::move(call));
  }
  co_return password;
}

Task<Result<>> HoldMailOfLogin(GuidedStep* step, std::string login, std::uint64_t* held) {
  std::string after;
  do {
    ASSIGN_OR_CO_RETURN(
        const json::object batch,
        co_await step->Ask({"queue.hold", {{"account", login}, {"after", after}, {"dry_run", step->is_dry_run()}}}));
    *held += CountIn(batch, "changed");
    if (CountIn(batch, "missing") > 0)
      co_return base::Error(base::Errc::kBusy, "a part of the queue cannot be read now");
    after = StringIn(batch, "next");
  } while (!after.empty());
  co_return Result<>();
}

// Queued mail has the address under which the account has logged in, which may be one from before a rename.
Task<void> HoldSubmittedMail(const AccountParts* parts, GuidedStep* step, std::vector<std::string> logins) {
  const std::string& address = step->account().address;
  std::erase_if(logins, [&](const std::string& former) {
    return accounts::CurrentAddress(parts->mail()->site_table(), former) != address;
  });
  logins.insert(logins.begin(), address);
  std::uint64_t held = 0;
  std::vector<std::string> with_mail;
  Result<> outcome;
  for (const std::string& login : logins) {
    const std::uint64_t before = held;
    if (Result<> done = co_await HoldMailOfLogin(step, login, &held); !done) outcome = std::move(done);
    if (held > before) with_mail.push_back(login);
  }
  if (held > 0 || !outcome) step->Report({"queue", std::move(with_mail), held}, outcome);
}

// A new password does not stop what the thief has scheduled.
Task<void> HoldScheduledMail(GuidedStep* step) {
  const std::string address = step->account().address;
  const Result<json::object> held =
      co_await step->Ask({"scheduled.hold", {{"address", address}, {"dry_run", step->is_dry_run()}}});
  const std::uint64_t count = held ? CountIn(*held, "held") : 0;
  if (count > 0 || !held) step->Report({"scheduled", {address}, count}, held ? Result<>() : base::Error(held.error()));
}

// Somebody who was logged in may have renewed the recovery codes, so they go even if all factors are old.
Result<> ClearRecoveryCodes(std::optional<SecondFactor>& factor) {
  if (!factor) return {};
  factor->recovery_digests.clear();
  factor->pending_totp_secret.clear();
  return {};
}

Task<Result<>> RemoveRecentFactors(const AccountParts* parts, GuidedStep* step, std::chrono::days days) {
  const store::AccountId id = step->account().id;
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ReadRecord<SecondFactor>(parts->mail(), id));
  const SecondFactor factor = stored.value_or(SecondFactor());
  const base::WallTime since = parts->site->clock->WallNow() - days;
  GuidedStep::Action removed{"second_factors"};
  std::vector<GuidedStep::Call> calls;
  const bool has_totp = !factor.totp_secret.empty();
  if (has_totp && factor.totp_created >= since) {
    removed.items.emplace_back("TOTP");
    calls.push_back(step->CallOf("second_factor.remove"));
  } else if (has_totp && factor.totp_created == base::WallTime()) {
    step->Warn(
        "it is not known since when it has its authenticator app; reset the second factor unless the user has that app");
  }
  for (const console::Passkey& passkey : factor.passkeys) {
    if (passkey.created < since) continue;
    removed.items.push_back(passkey.name);
    calls.push_back(step->CallOf("second_factor.remove", {{"name", passkey.name}}));
  }
  co_await step->TakeAway(std::move(removed), std::move(calls));
  if (factor.recovery_digests.empty() && factor.pending_totp_secret.empty()) co_return Result<>();
  Result<> cleared;
  if (!step->is_dry_run())
    cleared = co_await gateway::UpdateRecord<SecondFactor>(parts->mail(), id, {}, ClearRecoveryCodes);
  step->Report({"recovery_codes"}, cleared);
  co_return Result<>();
}

// The console's rules become an inactive script. `kept` gets the names of the scripts that were in force.
Result<> SuspendRules(const std::string& day, std::vector<std::string>* kept, sieve::ScriptListing& listing) {
  kept->clear();
  if (!listing.active.empty()) kept->push_back(std::exchange(listing.active, {}));
  if (listing.rules.script.empty()) return {};
  std::string name = "console-rules-" + day;
  for (int number = 2; listing.texts.contains(name); ++number) name = fmt::format("console-rules-{}-{}", day, number);
  // A thief could fill the account with scripts to keep the rules in force, so its limits do not apply here.
  listing.texts[name] = std::exchange(listing.rules, {}).script;
  kept->push_back(std::move(name));
  return {};
}

Task<Result<>> SuspendAllRules(const AccountParts* parts, GuidedStep* step) {
  const sieve::AccountScripts scripts = parts->forwarding->ScriptsOf(step->account(), step->caller());
  const std::string day =
      base::FormatUtc(std::chrono::floor<std::chrono::seconds>(parts->site->clock->WallNow()), "%Y-%m-%d");
  std::vector<std::string> kept;
  const auto suspend = std::bind_front(SuspendRules, day, &kept);
  Result<> outcome;
  if (step->is_dry_run()) {
    ASSIGN_OR_CO_RETURN(sieve::ScriptListing listing, co_await scripts.List());
    outcome = suspend(listing);
  } else {
    outcome = co_await scripts.Change(suspend);
  }
  if (!kept.empty() || !outcome) step->Report({"rules", std::move(kept)}, outcome);
  co_return outcome;
}

// Only an administrator can create an alias, so the thief has not, unless the account has a role.
Task<void> StopThiefsForwarding(const AccountParts* parts, GuidedStep* step, const json::object* overview) {
  const Result<> suspended = co_await SuspendAllRules(parts, step);
  GuidedStep::Action stopped{"forwarding"};
  for (const json::value& row : ListIn(*overview, "forwarding")) {
    const std::string source = StringIn(row.as_object(), "source");
    std::string to = StringIn(row.as_object(), "to");
    if (source != "console" && source != "script") {
      step->Warn(
          fmt::format("its mail is still forwarded to {}, which an administrator has set up (source: {})", to, source));
    } else if (std::ranges::count(stopped.items, to) == 0) {
      stopped.items.push_back(std::move(to));
    }
  }
  if (!stopped.items.empty()) step->Report(stopped, suspended);
}

// Grants have no date, so the thief's cannot be told from the user's. Those of groups are an administrator's.
Task<void> RevokeRightsGiven(GuidedStep* step, const json::object* overview) {
  GuidedStep::Action revoked{"rights_given"};
  std::vector<GuidedStep::Call> calls;
  std::vector<std::string> of_groups;
  for (const json::value& row : ListIn(*overview, "grants")) {
    if (row.as_object().contains("groups")) of_groups.push_back(StringIn(row.as_object(), "user"));
  }
  for (const json::value& row : ListIn(*overview, "grants")) {
    const json::object& grant = row.as_object();
    if (grant.contains("groups") || StringIn(grant, "rights").empty()) continue;
    const std::string user = StringIn(grant, "user");
    const std::string folder = StringIn(grant, "folder");
    revoked.items.push_back(
        fmt::format("{} ({}{}{})", user, folder, folder.empty() ? "" : ": ", StringIn(grant, "rights")));
    const bool is_in_group = std::ranges::count(of_groups, user) > 0;
    calls.push_back(step->CallOf("acl.revoke", {{"user", user}, {"folder", is_in_group ? folder : ""}}));
  }
  co_await step->TakeAway(std::move(revoked), std::move(calls));
}

Answer Secure(const AccountParts* parts, const CommandTable* table, op::UserSecure request) {
  ASSIGN_OR_CO_RETURN(GuidedStep step, co_await GuidedStep::Begin(parts, table, request));
  ASSIGN_OR_CO_RETURN(const json::object person, co_await step.Ask(step.CallOf("user.show")));
  ASSIGN_OR_CO_RETURN(const json::object before, co_await step.ReadOverview());
  const std::string password = co_await ShutThiefOut(parts, &step, StringIn(person, "password"), request.lock);
  // The thief may have set up more until that moment.
  ASSIGN_OR_CO_RETURN(const json::object now, co_await step.ReadOverviewAgain(&before));
  co_await step.EndAccess(&before, &now);
  co_await HoldScheduledMail(&step);
  co_await HoldSubmittedMail(parts, &step, NamesIn(person, "former_addresses"));
  co_await StopThiefsForwarding(parts, &step, &now);
  if (!request.keep_sharing) co_await RevokeRightsGiven(&step, &now);
  if (const Result<> removed = co_await RemoveRecentFactors(parts, &step, std::chrono::days(request.days)); !removed)
    step.Report({"second_factors"}, removed);
  if (StringIn(now, "role") != "user")
    step.Warn(fmt::format("it has the role {}; look in the audit log for what it has changed", StringIn(now, "role")));
  json::object report = step.Finish();
  if (!password.empty()) report["password"] = password;
  co_return report;
}

}  // namespace

void AddSecureCommand(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserSecure>(Secure, parts, table);
}

}  // namespace admin
