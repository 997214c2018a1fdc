#include "admin/steps/guided_step.h"

#include <algorithm>
#include <any>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/actor_role.h"
#include "accounts/aliases.h"
#include "accounts/profile.h"
#include "admin/control/json_values.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

Task<Result<>> RunStepHandler(const char* action, StepHandler handler, accounts::AccountChange* change) {
  auto* const step = std::any_cast<GuidedStep*>(change->step);
  if (const Result<> done = co_await handler(step); !done) step->Report({action}, done);
  co_return Result<>();
}

}  // namespace

Task<Result<GuidedStep>> GuidedStep::Begin(const AccountParts* parts, const CommandTable* table,
                                           op::GuidedStepRequest request) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await FindPerson(parts, request.address));
  // Otherwise somebody at an unattended console could get a new password without knowing the current one.
  if (request.caller().actor == account.address) {
    co_return base::Error(
        base::Errc::kInvalid,
        "this cannot be done to your own account; ask another administrator, or use the command line");
  }
  co_return GuidedStep(parts->site, table, std::move(account), request.caller(), request.dry_run);
}

bool GuidedStep::MayName(std::string_view address) const {
  return address.empty() || viewer_.HasDomain(accounts::DomainOf(address));
}

std::vector<std::string> GuidedStep::Nameable(std::vector<std::string> addresses) const {
  std::erase_if(addresses, [this](const std::string& address) { return !MayName(address); });
  return addresses;
}

bool GuidedStep::MayWarnOf(std::string_view address) {
  if (MayName(address)) return true;
  Warn("this leaves out what concerns other domains; ask an administrator to repeat the step for those");
  return false;
}

GuidedStep::Call GuidedStep::CallOf(const char* operation, json::object arguments) const {
  arguments["address"] = account_.address;
  return {operation, std::move(arguments)};
}

Answer GuidedStep::Ask(Call call) const {
  return table_->Run(call.operation, std::move(call.arguments), caller_);
}

Answer GuidedStep::ReadOverviewAgain() const {
  if (is_dry_run_) co_return before_;
  co_return co_await ReadOverview();
}

Task<void> GuidedStep::Do(Action action, Call call) {
  if (is_dry_run_) co_return Report(action);
  const bool is_quiet = call.is_quiet;
  Result<json::object> result = co_await Ask(std::move(call));
  if (!result) co_return Report(action, std::move(result).error());
  if (!is_quiet) AddWarningsOf(*result);
  Report(action);
}

Task<void> GuidedStep::TakeAway(Action action, std::vector<Call> calls) {
  if (is_dry_run_) calls.clear();
  bool is_reported = !action.items.empty();
  Result<> outcome;
  for (Call& call : calls) {
    const bool is_named = MayName(StringIn(call.arguments, "address"));
    const bool is_quiet = call.is_quiet || !is_named;
    is_reported = is_reported || is_named;
    Result<json::object> result = co_await Ask(std::move(call));
    if (result && !is_quiet) AddWarningsOf(*result);
    if (result || !outcome || accounts::IsNotFound(result)) continue;
    outcome = is_named ? std::move(result).error()
                       : base::Error(result.error().code(), "it has failed in another domain; repeat the step");
  }
  if (is_reported || !outcome) Report(action, outcome);
}

void GuidedStep::Report(const Action& action, const Result<>& outcome) {
  json::object row{{"action", action.name}, {"items", JsonTexts(action.items)}};
  if (action.count) row["count"] = *action.count;
  if (!outcome) row["error"] = JsonText(outcome.error().message());
  has_failed_ = has_failed_ || !outcome;
  actions_.push_back(std::move(row));
}

void GuidedStep::Warn(std::string_view sentence) {
  json::value warning = JsonText(sentence);
  if (std::ranges::count(warnings_, warning) == 0) warnings_.push_back(std::move(warning));
}

void GuidedStep::AddWarningsOf(const json::object& result) {
  for (const std::string& warning : NamesIn(result, "warnings")) Warn(warning);
}

Task<Result<>> GuidedStep::ReadBefore() {
  // The role decides what is reported, so the step must not begin without it.
  ASSIGN_OR_CO_RETURN(const accounts::ActorRole actor, co_await accounts::FindActorRole(site_->mail, caller_.actor));
  viewer_ = actor.role;
  ASSIGN_OR_CO_RETURN(before_, co_await ReadOverview());
  ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(site_->mail, account_));
  was_offboarded_ = before_.contains("offboarded") && !profile.is_offboarding_unfinished;
  co_return Result<>();
}

Task<Result<>> GuidedStep::RunHandlers(accounts::Event event, Choices choices) {
  event_ = event;
  choices_ = choices;
  // The account's user may have set up more until the logins ended.
  ASSIGN_OR_CO_RETURN(now_, co_await ReadOverviewAgain());
  accounts::AccountChange change{.account = account_, .actor = caller_.actor, .step = this};
  co_return co_await site_->events->Run(event, &change);
}

json::object GuidedStep::Finish() {
  return {{"address", JsonText(account_.address)},
          {"dry_run", is_dry_run_},
          {"actions", std::move(actions_)},
          {"failed", has_failed_},
          {"warnings", std::move(warnings_)}};
}

void OnStep(const accounts::Site* site, std::string_view row, std::initializer_list<accounts::Event> events,
            const char* action, const StepHandler& handler) {
  for (const accounts::Event event : events)
    site->events->On(row, event, std::bind_front(RunStepHandler, action, handler));
}

std::vector<std::string> NamesIn(const json::object& result, std::string_view list, std::string_view member) {
  std::vector<std::string> names;
  for (const json::value& row : ListIn(result, list)) {
    std::string name = member.empty() ? std::string(row.as_string()) : StringIn(row.as_object(), member);
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

std::vector<std::string> DescribeRightsGiven(const json::object& overview) {
  std::vector<std::string> texts;
  for (const json::value& row : ListIn(overview, "grants")) {
    const json::object& grant = row.as_object();
    if (grant.contains("groups") || StringIn(grant, "rights").empty()) continue;
    const std::string folder = StringIn(grant, "folder");
    texts.push_back(fmt::format("{} ({}{}{})", StringIn(grant, "user"), folder, folder.empty() ? "" : ": ",
                                StringIn(grant, "rights")));
  }
  return texts;
}

Task<Result<>> NameRightsGiven(GuidedStep* step) {
  if (const std::vector<std::string> given = DescribeRightsGiven(step->now()); !given.empty())
    step->Warn("others keep their rights on its folders: " + accounts::NameSome(given));
  co_return Result<>();
}

}  // namespace admin
