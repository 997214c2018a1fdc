// The commands that show and change an account's out-of-office reply, forwarding and filing rules.
#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/accounts/forwarding.h"
#include "admin/accounts/forwarding_commands.h"
#include "admin/accounts/parts.h"
#include "admin/console/rule_script.h"
#include "admin/console/vacation_settings.h"
#include "admin/control/json_values.h"
#include "admin/operations/forwarding.h"
#include "admin/operations/mail.h"
#include "base/bytes.h"
#include "base/crc32c.h"
#include "sieve/script.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

struct SavedRules {
  json::object settings;
  // They are in a script of an older release, which the user has deactivated in a mail client. They must not begin to
  // run again unasked.
  bool is_suspended = false;
};

SavedRules FindSavedRules(const sieve::ScriptListing& listing) {
  if (listing.rules.settings.empty()) {
    for (const auto& [name, text] : listing.texts) {
      const std::optional<sieve::LegacyRules> legacy =
          name == listing.active ? std::nullopt : sieve::ReadLegacyRules(text);
      if (legacy) return {ReadRuleSettings(legacy->rules.settings), !legacy->rules.script.empty()};
    }
  }
  return {ReadRuleSettings(listing.rules.settings)};
}

// A client replaces all filing rules at once. By this it can see that somebody else has changed them meanwhile.
std::string VersionOfRules(const json::object& settings) {
  return fmt::format("{:08x}", base::Crc32c(base::AsBytes(json::serialize(ListIn(settings, "rules")))));
}

Answer ShowRules(const AccountParts* parts, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing,
                      co_await sieve::AccountScripts(parts->mail(), account.id).List());
  const SavedRules saved = FindSavedRules(listing);
  json::object answer = saved.settings;
  answer.emplace("rules", json::array());
  answer["rules_version"] = VersionOfRules(saved.settings);
  // A client at an older node of the cluster can deactivate the rules. The next change activates them again.
  answer["suspended"] = saved.is_suspended || (!listing.rules.script.empty() && account.script_revision == 0);
  answer["included"] = !listing.rules.script.empty() && !listing.active.empty();
  if (listing.active.empty()) co_return answer;
  answer["own_script"] = JsonText(listing.active);
  answer["own_script_replies"] = SendsVacationReply(listing.texts.at(listing.active));
  co_return answer;
}

std::vector<std::string> ForwardTargetsIn(const json::object& settings) {
  std::vector<std::string> targets;
  if (!settings.contains("forward")) return targets;
  for (const json::value& target : ListIn(settings.at("forward").as_object(), "to"))
    targets.emplace_back(target.as_string());
  return targets;
}

struct RuleChange {
  json::object given;  // Of "vacation", "forward" and "rules", what is missing here stays as it is.
  std::optional<std::string> expected_version{};
  bool resumes = false;  // Suspended rules.
  bool is_by_administrator = false;
};

// An administrator who sends all settings back, with a change in another part, does not adopt the user's forwarding.
std::vector<std::string> AdministratorTargets(const RuleChange& change, const json::object& before,
                                              const json::object& after, const std::vector<std::string>& so_far) {
  const bool is_about_forwarding =
      change.given.contains("forward") && !change.given.contains("vacation") && !change.given.contains("rules");
  std::vector<std::string> targets = ForwardTargetsIn(after);
  std::erase_if(targets, [&, old = ForwardTargetsIn(before)](const std::string& target) {
    const bool is_set_now = is_about_forwarding || std::ranges::count(old, target) == 0;
    return std::ranges::count(so_far, target) == 0 && !(change.is_by_administrator && is_set_now);
  });
  return targets;
}

Result<> ApplyRuleChange(const RuleChange& change, sieve::ScriptListing& listing) {
  const SavedRules old = FindSavedRules(listing);
  if (change.expected_version && *change.expected_version != VersionOfRules(old.settings))
    return Error(Errc::kExists, "somebody has changed the rules meanwhile; load them again");
  json::object settings = change.given;
  settings.insert(old.settings.begin(), old.settings.end());
  ASSIGN_OR_RETURN(RuleScript script, MakeRuleScript(settings));
  if (old.is_suspended && !change.resumes && !script.text.empty()) {
    if (script.settings == old.settings) return {};
    return Error(
        Errc::kExists,
        "a mail client has suspended the rules of this account; resume them first, in the console or with include_own_script");
  }
  std::string stored = json::serialize(script.settings);
  RETURN_IF_ERROR(sieve::CheckScriptSize(stored.size() + script.text.size()));
  if (!script.text.empty()) RETURN_IF_ERROR(sieve::Compile(sieve::kConsoleScript, script.text));
  listing.rules = {std::move(stored), std::move(script.text),
                   AdministratorTargets(change, old.settings, script.settings, listing.rules.administrator_targets)};
  return {};
}

async::Task<Result<>> ChangeRules(const AccountParts* parts, op::OfAccount request, RuleChange change) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  change.is_by_administrator = !IsUserOf(request.caller(), account.address);
  const sieve::AccountScripts scripts = parts->forwarding->ScriptsOf(account, request.caller());
  co_return co_await scripts.Change(std::bind_front(ApplyRuleChange, std::move(change)));
}

Answer SetRules(const AccountParts* parts, op::RulesSet request) {
  CO_RETURN_IF_ERROR(co_await ChangeRules(parts, request,
                                          {.given = request.given().members(),
                                           .expected_version = request.rules_version,
                                           .resumes = request.include_own_script}));
  co_return co_await ShowRules(parts, request);
}

Answer SetForwarding(const AccountParts* parts, op::ForwardingSet request) {
  json::array targets;
  for (const op::ScopedAddress& target : request.to) targets.push_back(JsonText(target.text()));
  RuleChange change{.given = {{"forward", json::object{{"to", std::move(targets)}, {"keep", !request.no_copy}}}}};
  CO_RETURN_IF_ERROR(co_await ChangeRules(parts, request, std::move(change)));
  co_return co_await ShowForwarding(parts, request);
}

json::object VacationIn(const sieve::ScriptListing& listing) {
  const json::object rules = FindSavedRules(listing).settings;
  json::object vacation =
      rules.contains("vacation") ? rules.at("vacation").as_object() : json::object{{"enabled", false}};
  for (const char* const name : {"subject", "text", "first_day", "last_day", "zone"}) vacation.emplace(name, "");
  return vacation;
}

Answer ShowVacation(const AccountParts* parts, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  co_return co_await ReadVacationSettings({parts->mail(), account.id});
}

Answer SetVacation(const AccountParts* parts, op::VacationSet request) {
  ASSIGN_OR_CO_RETURN(json::object vacation, co_await ShowVacation(parts, request));
  vacation["enabled"] = request.enabled.value_or(true);
  // A new absence does not inherit the days of the last one.
  if (request.text) vacation = {{"enabled", vacation["enabled"]}};
  // An exact time would hide the new day.
  if (request.given().members().contains("first_day")) vacation.erase("starts");
  if (request.given().members().contains("last_day")) vacation.erase("ends");
  for (const auto& [name, value] : request.given().members()) {
    if (name != "enabled") vacation[name] = value;
  }
  RuleChange change{.given = {{"vacation", std::move(vacation)}}};
  CO_RETURN_IF_ERROR(co_await ChangeRules(parts, request, std::move(change)));
  co_return co_await ShowVacation(parts, request);
}

}  // namespace

Answer ReadVacationSettings(sieve::AccountScripts scripts) {
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
  co_return VacationIn(listing);
}

async::Task<Result<>> ChangeVacationSettings(sieve::AccountScripts scripts,
                                             std::function<Result<>(json::object*)> edit) {
  co_return co_await scripts.Change([&edit](sieve::ScriptListing& listing) -> Result<> {
    json::object vacation = VacationIn(listing);
    RETURN_IF_ERROR(edit(&vacation));
    return ApplyRuleChange({.given = {{"vacation", std::move(vacation)}}}, listing);
  });
}

void AddRuleCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::RulesShow>(ShowRules, parts);
  table->Add<op::RulesSet>(SetRules, parts);
  table->Add<op::ForwardingSet>(SetForwarding, parts);
  table->Add<op::VacationShow>(ShowVacation, parts);
  table->Add<op::VacationSet>(SetVacation, parts);
}

}  // namespace admin
