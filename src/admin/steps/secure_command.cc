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

#include "accounts/aliases.h"
#include "accounts/policy.h"
#include "admin/control/json_values.h"
#include "admin/steps/guided_step.h"
#include "base/random.h"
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
Task<Result<>> HoldSubmittedMail(const AccountParts* parts, GuidedStep* step) {
  ASSIGN_OR_CO_RETURN(const json::object person, co_await step->Ask(step->CallOf("user.show")));
  std::vector<std::string> logins = NamesIn(person, "former_addresses");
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
  co_return Result<>();
}

// Somebody who was logged in may have renewed the recovery codes, so they go even if all factors are old.
Result<> ClearRecoveryCodes(std::optional<SecondFactor>& factor) {
  if (!factor) return {};
  factor->recovery_digests.clear();
  factor->pending_totp_secret.clear();
  return {};
}

Task<Result<>> RemoveRecentFactors(const AccountParts* parts, GuidedStep* step) {
  const store::AccountId id = step->account().id;
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ReadRecord<SecondFactor>(parts->mail(), id));
  const SecondFactor factor = stored.value_or(SecondFactor());
  const base::WallTime since = parts->site->clock->WallNow() - step->choices().suspect_days;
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

// Grants have no date, so the thief's cannot be told from the user's. Those of groups are an administrator's.
Task<Result<>> RevokeRightsGiven(GuidedStep* step) {
  const json::object* const overview = &step->now();
  GuidedStep::Action revoked{"rights_given", DescribeRightsGiven(*overview)};
  if (step->choices().keeps_sharing) co_return co_await NameRightsGiven(step);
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
    const bool is_in_group = std::ranges::count(of_groups, user) > 0;
    calls.push_back(step->CallOf("acl.revoke", {{"user", user}, {"folder", is_in_group ? folder : ""}}));
  }
  co_await step->TakeAway(std::move(revoked), std::move(calls));
  co_return Result<>();
}

Task<Result<>> NameStolenRole(GuidedStep* step) {
  if (const std::string role = StringIn(step->now(), "role"); role != "user")
    step->Warn(fmt::format("it has the role {}; look in the audit log for what it has changed", role));
  co_return Result<>();
}

// The thief could use them too, for example to set a team's automatic reply.
Task<Result<>> NameRightsHeld(GuidedStep* step) {
  std::vector<std::string> owners = NamesIn(step->now(), "reaches", "owner");
  std::erase_if(owners, [step](const std::string& owner) { return !step->MayWarnOf(owner); });
  if (!owners.empty())
    step->Warn("it has rights on other mailboxes; check their mail, rights and replies: " + accounts::NameSome(owners));
  co_return Result<>();
}

// It is not removed, since it only makes the account safer. The user may wonder why the new password fails, though.
Task<Result<>> NameAppPasswordRule(GuidedStep* step) {
  ASSIGN_OR_CO_RETURN(const json::object factor, co_await step->Ask(step->CallOf("second_factor.show")));
  if (factor.at("app_passwords_only") == true)
    step->Warn("its mail clients need new app passwords, since it is set to accept no other");
  co_return Result<>();
}

Answer Secure(const AccountParts* parts, const CommandTable* table, op::UserSecure request) {
  ASSIGN_OR_CO_RETURN(GuidedStep step, co_await GuidedStep::Begin(parts, table, request));
  ASSIGN_OR_CO_RETURN(const json::object person, co_await step.Ask(step.CallOf("user.show")));
  CO_RETURN_IF_ERROR(co_await step.ReadBefore());
  const std::string password = co_await ShutThiefOut(parts, &step, StringIn(person, "password"), request.lock);
  CO_RETURN_IF_ERROR(co_await step.RunHandlers(
      accounts::Event::kSecuring,
      {.suspect_days = std::chrono::days(request.days), .keeps_sharing = request.keep_sharing}));
  json::object report = step.Finish();
  if (!password.empty()) report["password"] = password;
  co_return report;
}

}  // namespace

void AddSecureCommand(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserSecure>(Secure, parts, table);
  const auto securing = {accounts::Event::kSecuring};
  OnStep(parts->site, "second factor", securing, "second_factors", std::bind_front(RemoveRecentFactors, parts));
  OnStep(parts->site, "app password rule", securing, "app_passwords", NameAppPasswordRule);
  OnStep(parts->site, "role", securing, "role", NameStolenRole);
  OnStep(parts->site, "rights held", securing, "rights_held", NameRightsHeld);
  OnStep(parts->site, "rights given", securing, "rights_given", RevokeRightsGiven);
  AddSharedChangeHandler(parts);
  OnStep(parts->site, "queued mail", securing, "queue", std::bind_front(HoldSubmittedMail, parts));
}

}  // namespace admin
