// rules.show, rules.set: an account's out-of-office reply, forwarding and filing rules.
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "admin/accounts/parts.h"
#include "admin/console/rule_script.h"
#include "admin/control/json_values.h"
#include "admin/operations/common.h"
#include "admin/operations/mail.h"
#include "base/bytes.h"
#include "base/crc32c.h"
#include "sieve/account/account_scripts.h"

namespace admin {
namespace {

namespace json = boost::json;

// The console's place among an account's scripts.
struct ConsoleScript {
  std::string name;
  RuleScript script{};  // Empty if there is none yet.
  bool is_active = false;
  std::string own_script{};  // The hand-written one that runs now, by itself or included. May be empty.
};

ConsoleScript FindConsoleScript(const sieve::ScriptListing& listing) {
  ConsoleScript found{.name = "console"};
  for (int number = 2; listing.texts.contains(found.name); ++number) found.name = fmt::format("console-{}", number);
  for (const auto& [name, text] : listing.texts) {
    std::optional<RuleScript> script = found.is_active ? std::nullopt : ReadRuleScript(text);
    if (script) found = {.name = name, .script = *std::move(script), .is_active = name == listing.active};
  }
  found.own_script = found.is_active ? found.script.included : listing.active;
  if (!listing.texts.contains(found.own_script)) found.own_script.clear();
  return found;
}

json::object ShownSettings(const RuleScript& script) {
  json::object settings = script.settings;
  settings.emplace("rules", json::array());
  return settings;
}

// A client replaces all filing rules at once. By this it can see that somebody else has changed them meanwhile.
std::string VersionOfRules(const RuleScript& script) {
  return fmt::format("{:08x}", base::Crc32c(base::AsBytes(json::serialize(ShownSettings(script).at("rules")))));
}

Answer ShowRules(const AccountParts* parts, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing,
                      co_await sieve::AccountScripts(parts->mail(), account.id).List());
  const ConsoleScript found = FindConsoleScript(listing);
  json::object answer = ShownSettings(found.script);
  answer["rules_version"] = VersionOfRules(found.script);
  answer["suspended"] = found.script.does_anything && !found.is_active;
  answer["included"] = found.is_active && !found.own_script.empty();
  if (!found.own_script.empty()) answer["own_script"] = JsonText(found.own_script);
  co_return answer;
}

// What the arguments leave out stays as it is.
Answer SetRules(const AccountParts* parts, op::RulesSet request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  const sieve::AccountScripts scripts(parts->mail(), account.id);
  ASSIGN_OR_CO_RETURN(const sieve::ScriptListing listing, co_await scripts.List());
  const ConsoleScript old = FindConsoleScript(listing);
  if (request.rules_version && *request.rules_version != VersionOfRules(old.script))
    co_return base::Error(base::Errc::kExists, "somebody has changed the rules meanwhile; load them again");
  json::object settings = request.given().members();
  settings.insert(old.script.settings.begin(), old.script.settings.end());
  ASSIGN_OR_CO_RETURN(const RuleScript script, MakeRuleScript(settings, old.own_script));
  if (script.does_anything && !old.is_active && !old.own_script.empty() && !request.include_own_script) {
    // Unchanged rules stay suspended.
    if (ShownSettings(script) == ShownSettings(old.script)) co_return co_await ShowRules(parts, request);
    co_return base::Error(
        base::Errc::kExists,
        fmt::format(
            "the script \"{}\" is active; with include_own_script it stays as it is, and runs after these rules",
            old.own_script));
  }
  // A second reply would make both scripts fail (RFC 5230 §4.7).
  if (!old.own_script.empty() && SendsVacationReply(script.text) &&
      SendsVacationReply(listing.texts.at(old.own_script))) {
    co_return base::Error(
        base::Errc::kInvalid,
        fmt::format("the script \"{}\" has an out-of-office reply of its own; use that one, or remove it there",
                    old.own_script));
  }
  CO_RETURN_IF_ERROR(co_await sieve::CheckScript(parts->site->worker, script.text));
  CO_RETURN_IF_ERROR(co_await scripts.Put(old.name, script.text, script.does_anything));
  // Mail for an account without an active script is delivered faster.
  if (!script.does_anything && old.is_active) CO_RETURN_IF_ERROR(co_await scripts.Activate(old.own_script));
  co_return co_await ShowRules(parts, request);
}

}  // namespace

void AddRuleCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::RulesShow>(ShowRules, parts);
  table->Add<op::RulesSet>(SetRules, parts);
}

}  // namespace admin
