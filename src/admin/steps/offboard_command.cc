// user.offboard: the guided step for somebody who leaves.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/account_events.h"
#include "accounts/actor_role.h"
#include "accounts/aliases.h"
#include "accounts/lifecycle/offboarding.h"
#include "accounts/outbox.h"
#include "accounts/profile.h"
#include "admin/accounts/forward_search.h"
#include "admin/control/json_values.h"
#include "admin/steps/guided_step.h"
#include "async/deadline.h"
#include "scheduling/leaver.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// What is to become of the leaver's mail and meetings. Addresses are canonical, and empty if that is not wanted.
struct Succession {
  std::string hand_over_to{};
  std::string share_with{};
  std::string forward_to{};
  std::string reply{};
  std::string meetings_to{};
  bool cancels_meetings = false;
  bool removes = false;
};

Task<Result<std::string>> FindColleague(const AccountParts* parts, const GuidedStep* step,
                                        std::optional<op::ScopedAddress> given, bool needs_account) {
  if (!given || given->text().empty()) co_return std::string();
  ASSIGN_OR_CO_RETURN(std::string address, co_await parts->users->NameOf(*std::move(given)));
  if (address == step->account().address) co_return Error(Errc::kInvalid, address + " is the one who leaves");
  if (!needs_account) co_return address;
  // The answer must not tell which accounts another domain has.
  ASSIGN_OR_CO_RETURN(const auto actor, co_await accounts::FindActorRole(parts->mail(), step->caller().actor));
  if (!actor.role.HasDomain(accounts::DomainOf(address)) && address != step->caller().actor)
    co_return Error(Errc::kNotFound, address + " is no account of your domains");
  CO_RETURN_IF_ERROR(co_await parts->users->FindAccount(address));
  co_return address;
}

Task<Result<Succession>> ReadSuccession(const AccountParts* parts, const GuidedStep* step, op::UserOffboard request) {
  Succession succession{.reply = request.reply, .cancels_meetings = request.cancel_meetings, .removes = request.remove};
  ASSIGN_OR_CO_RETURN(succession.hand_over_to, co_await FindColleague(parts, step, request.hand_over_to, true));
  ASSIGN_OR_CO_RETURN(succession.share_with, co_await FindColleague(parts, step, request.share_with, true));
  // After a removal no copy stays, so a mistyped successor would lose the mail.
  ASSIGN_OR_CO_RETURN(succession.forward_to, co_await FindColleague(parts, step, request.forward_to, request.remove));
  ASSIGN_OR_CO_RETURN(succession.meetings_to, co_await FindColleague(parts, step, request.meetings_to, true));
  if (request.cancel_meetings && !succession.meetings_to.empty())
    co_return Error(Errc::kInvalid, "its meetings can be handed over or cancelled, but not both");
  if (request.remove && (!succession.share_with.empty() || !succession.reply.empty()))
    co_return Error(Errc::kInvalid,
                    "a removed account cannot be shared and sends no reply; hand its mail over, or keep it");
  co_return succession;
}

// Before anything is changed, so that the preview shows a refusal too.
Task<Result<>> CheckMayLeave(const AccountParts* parts, GuidedStep* step, bool removes) {
  accounts::AccountChange change{.account = step->account(), .actor = step->caller().actor};
  CO_RETURN_IF_ERROR(co_await parts->site->events->Check(accounts::Event::kLock, &change));
  if (removes) CO_RETURN_IF_ERROR(co_await parts->site->events->Check(accounts::Event::kRemoval, &change));
  for (const std::string& warning : change.warnings) step->Warn(warning);
  co_return Result<>();
}

Task<Result<>> StopLeaversForwarding(GuidedStep* step) {
  if (std::vector<std::string> targets = NamesIn(step->now(), "forwarding", "to"); !targets.empty())
    co_await step->Do({"forwarding", std::move(targets)}, step->CallOf("forwarding.stop"));
  co_return Result<>();
}

// A list's "@domain" needs no change, since it leaves locked accounts out.
Task<Result<>> EndMemberships(const AccountParts* parts, GuidedStep* step) {
  const json::object* const overview = &step->now();
  ASSIGN_OR_CO_RETURN(const accounts::Memberships found,
                      co_await accounts::FindMemberships(parts->site, step->account()));
  const auto lacks_leaver = [&found](const std::string& address) { return !found.targets.contains(address); };
  std::vector<std::string> lists = NamesIn(*overview, "lists");
  std::erase_if(lists, lacks_leaver);
  std::vector<GuidedStep::Call> calls;
  for (const std::string& list : lists)
    calls.push_back({"list.remove", {{"address", list}, {"members", JsonTexts(found.targets.at(list))}}});
  for (const auto& [address, list] : found.owned) {
    std::vector<std::string> others = list.owners;
    std::erase(others, step->account().address);
    if (others.empty() && step->MayName(address))
      step->Warn(
          fmt::format("{0} is left without an owner; `posthorn list add {0} --run-by ADDRESS` names one", address));
    calls.push_back({"list.add", {{"address", address}, {"owners", JsonTexts(others)}}});
    if (std::ranges::count(lists, address) == 0) lists.push_back(address);
  }
  co_await step->TakeAway({"lists", step->Nameable(lists)}, std::exchange(calls, {}));
  std::vector<std::string> aliases = NamesIn(*overview, "shared_aliases");
  std::erase_if(aliases, lacks_leaver);
  for (const std::string& alias : aliases)
    calls.push_back({"alias.remove", {{"address", alias}, {"targets", JsonTexts(found.targets.at(alias))}}});
  co_await step->TakeAway({"aliases", step->Nameable(aliases)}, std::move(calls));
  std::vector<std::string> in_files = NamesIn(*overview, "configured_aliases");
  std::erase_if(in_files, [step](const std::string& alias) { return !step->MayWarnOf(alias); });
  if (!in_files.empty())
    step->Warn(
        fmt::format("alias files lead to this account, and no command changes them: {}", fmt::join(in_files, ", ")));
  co_return Result<>();
}

// Rights that come from a list have ended with the membership. Those from any other group cannot be taken away here.
Task<Result<>> EndRightsHeld(GuidedStep* step) {
  ASSIGN_OR_CO_RETURN(const json::object now, co_await step->ReadOverviewAgain());
  const std::string& leaver = step->account().address;
  const std::vector<std::string> lists = NamesIn(now, "lists");
  std::vector<std::string> owners = NamesIn(step->before(), "reaches", "owner");
  std::vector<GuidedStep::Call> calls;
  for (const json::value& row : ListIn(now, "reaches")) {
    const std::string owner = StringIn(row.as_object(), "owner");
    for (const std::string& group : NamesIn(row.as_object(), "groups")) {
      if (std::ranges::count(lists, group) > 0) continue;
      std::erase(owners, owner);
      if (!step->MayName(owner)) continue;
      step->Warn(fmt::format("{} keeps rights on {} as a member of {}, but cannot use them while locked", leaver, owner,
                             group));
    }
  }
  for (const std::string& owner : owners) calls.push_back({"acl.revoke", {{"address", owner}, {"user", leaver}}});
  co_await step->TakeAway({"rights_held", step->Nameable(owners)}, std::exchange(calls, {}));
  const std::vector<std::string> senders = NamesIn(now, "send_as");
  for (const std::string& owner : senders) calls.push_back({"send_as.revoke", {{"address", owner}, {"user", leaver}}});
  co_await step->TakeAway({"send_as", step->Nameable(senders)}, std::move(calls));
  co_return Result<>();
}

// For an alias or a former address of the leaver. The caller may have no rights in other domains.
bool FollowsForward(const GuidedStep& step, const Succession& succession, std::string_view alias) {
  return !succession.forward_to.empty() && accounts::DomainOf(alias) == accounts::DomainOf(step.account().address);
}

// Only an alias outlives the account. The aliases that lead to it alone would be removed with it.
Task<Result<>> ForwardAddresses(GuidedStep* step, const Succession* succession) {
  ASSIGN_OR_CO_RETURN(const json::object overview, co_await step->ReadOverview());
  std::vector<std::string> addresses = NamesIn(overview, "aliases");
  std::erase_if(addresses, [&](const std::string& alias) { return !FollowsForward(*step, *succession, alias); });
  const std::string& successor = succession->forward_to;
  if (!addresses.empty())
    step->Warn(fmt::format("mail to its aliases goes to {} too: {}", successor, accounts::NameSome(addresses)));
  if (step->is_dry_run()) co_return Result<>();
  addresses.insert(addresses.begin(), step->account().address);
  for (const std::string& address : addresses) {
    json::object arguments{{"address", address}, {"targets", JsonTexts({successor})}, {"replace", true}};
    CO_RETURN_IF_ERROR(co_await step->Ask({"alias.add", std::move(arguments)}));
  }
  co_return Result<>();
}

Task<void> PassMailOn(GuidedStep* step, const Succession* succession) {
  if (const std::string& colleague = succession->share_with; !colleague.empty())
    co_await step->Do({"share", {colleague}}, step->CallOf("acl.grant", {{"user", colleague}, {"rights", "read"}}));
  if (const std::string& successor = succession->forward_to; !successor.empty()) {
    if (succession->removes) {
      const Result<> forwarded = co_await ForwardAddresses(step, succession);
      step->Report({"forward", {successor}}, forwarded);
    } else {
      co_await step->Do({"forward", {successor}}, step->CallOf("forwarding.set", {{"to", JsonTexts({successor})}}));
    }
  }
  if (!succession->reply.empty())
    co_await step->Do({"reply"}, step->CallOf("vacation.set", {{"text", succession->reply}}));
}

// The attendees' mail needs the leaver's addresses, which the next actions may take away, and a removal would hold it.
Task<Result<>> AwaitMailToAttendees(const accounts::Site* site, store::AccountId leaver) {
  constexpr std::chrono::milliseconds kPollInterval{50};
  constexpr int kPollsMax = 400;
  const accounts::Outbox outbox(site->mail, site->clock, leaver);
  const auto is_unsent = [](const accounts::OutboxEntry& entry) {
    return entry.mail.origin == accounts::SubmittedMail::Origin::kLeaversCalendar && !entry.mail.is_final();
  };
  for (int polls = 0; polls < kPollsMax; ++polls) {
    ASSIGN_OR_CO_RETURN(const std::vector<accounts::OutboxEntry> entries, co_await outbox.List());
    const auto unsent = std::ranges::find_if(entries, is_unsent);
    if (unsent == entries.end()) co_return Result<>();
    if (unsent->mail.state == accounts::SubmittedMail::State::kHeld)
      co_return Error(Errc::kBusy, "mail to the attendees is held, because " + unsent->mail.DescribeHold());
    co_await async::Sleep(kPollInterval);
  }
  co_return Error(Errc::kBusy, "the mail to the attendees is still being sent");
}

// Returns how many it has handed over, or without a colleague how many it has cancelled.
Task<Result<std::size_t>> HandOverOrCancel(const AccountParts* parts, GuidedStep* step, std::string colleague) {
  std::optional<store::Account> successor;
  if (!colleague.empty()) {
    ASSIGN_OR_CO_RETURN(successor, co_await parts->users->FindAccount(colleague));
  }
  ASSIGN_OR_CO_RETURN(
      const scheduling::PassedOn count,
      co_await scheduling::PassOnMeetings(parts->scheduling, step->account(), successor, step->is_dry_run()));
  const std::size_t withheld = successor ? count.private_ones : 0;
  if (withheld > 0) step->Warn(fmt::format("private meetings, which are cancelled and not handed over: {}", withheld));
  if (!step->is_dry_run()) CO_RETURN_IF_ERROR(co_await AwaitMailToAttendees(parts->site, step->account().id));
  co_return count.meetings - withheld;
}

Task<void> SettleMeetings(const AccountParts* parts, GuidedStep* step, const Succession* succession) {
  const std::string& colleague = succession->meetings_to;
  if (colleague.empty() && !succession->cancels_meetings) {
    const Result<scheduling::PassedOn> count =
        co_await scheduling::PassOnMeetings(parts->scheduling, step->account(), std::nullopt, /*is_dry_run=*/true);
    if (count && count->meetings > 0)
      step->Warn(fmt::format("meetings that nobody can change any more, unless they are handed over or cancelled: {}",
                             count->meetings));
    co_return;
  }
  Result<std::size_t> count = co_await HandOverOrCancel(parts, step, colleague);
  GuidedStep::Action action{"cancel_meetings"};
  if (!colleague.empty()) action = {"meetings", {colleague}};
  if (!count) co_return step->Report(action, std::move(count).error());
  action.count = *count;
  step->Report(action);
}

// A handover copies only mail, so the operator might think that the removal loses nothing.
Task<void> NameLostCollections(const AccountParts* parts, GuidedStep* step) {
  const auto all = co_await parts->scheduling->collections->List(step->account().id);
  const auto is_used = [](const collections::Collection& one) { return one.mailbox.messages > 0; };
  if (all && std::ranges::any_of(*all, is_used))
    step->Warn(
        "its calendars and contacts are not handed over, and go with the account; to keep them, run 'posthorn calendar "
        "export' before the removal, or after undeleting the account");
}

// The lock comes first: everything after it is safe to leave half done.
Task<Result<>> EndLeaversAccess(const AccountParts* parts, GuidedStep* step) {
  CO_RETURN_IF_ERROR(co_await step->ReadBefore());
  if (!step->is_dry_run()) CO_RETURN_IF_ERROR(co_await step->Ask(step->CallOf("user.lock")));
  step->Report({"lock"});
  Result<> marked;
  if (!step->is_dry_run()) marked = co_await accounts::MarkAsOffboarded(parts->mail(), step->account().id);
  CO_RETURN_IF_ERROR(co_await step->RunHandlers(accounts::Event::kOffboarding, {}));
  if (marked && !step->is_dry_run() && !step->has_failed()) {
    marked = co_await accounts::EditProfile(parts->mail(), step->account().id, [](accounts::Profile* profile) {
      profile->is_offboarding_unfinished = false;
    });
  }
  // A full volume must not keep the account from being removed.
  if (!marked)
    step->Warn("it could not be marked as offboarded; repeat this step, or a bulk unlock may open it: " +
               marked.error().message());
  co_return Result<>();
}

Task<void> NameRulesOfOthers(const AccountParts* parts, GuidedStep* step, const Succession* succession) {
  const bool has_successor = !succession->forward_to.empty();
  if (has_successor && !succession->removes) co_return;
  const auto warnings =
      co_await WarnOfRulesFor(parts->site, parts->forwarding, step->account(), step->caller(), has_successor);
  for (const std::string& warning : warnings) step->Warn(warning);
}

// Returns the batch. It is empty in a preview and after a failure.
Task<json::object> HandOverBatch(GuidedStep* step, std::string colleague, std::string after) {
  const GuidedStep::Action action{"handover", {colleague}, step->account().usage.mails};
  if (step->is_dry_run()) {
    step->Report(action);
    co_return json::object();
  }
  Result<json::object> batch = co_await step->Ask(step->CallOf("user.handover", {{"to", colleague}, {"after", after}}));
  if (!batch) {
    step->Report(action, std::move(batch).error());
    co_return json::object();
  }
  if (batch->contains("next")) co_return *std::move(batch);
  step->Report(action);
  if (batch->at("over_quota") == true)
    step->Warn(colleague + " is over quota now, and gets no mail until that is raised");
  co_return *std::move(batch);
}

Task<void> RemoveLeaver(GuidedStep* step, const Succession* succession) {
  const Result<json::object> overview = co_await step->ReadOverview();
  GuidedStep::Action action{"remove", overview ? NamesIn(*overview, "aliases") : std::vector<std::string>()};
  std::erase_if(action.items, [&](const std::string& alias) { return FollowsForward(*step, *succession, alias); });
  action.items = step->Nameable(std::move(action.items));
  if (step->has_failed())
    co_return step->Report(action, Error(Errc::kBusy, "not done, because an earlier action has failed"));
  GuidedStep::Call call = step->CallOf("user.remove");
  call.is_quiet = true;
  co_await step->Do(action, std::move(call));
}

Answer Offboard(const AccountParts* parts, const CommandTable* table, op::UserOffboard request) {
  ASSIGN_OR_CO_RETURN(GuidedStep step, co_await GuidedStep::Begin(parts, table, request));
  ASSIGN_OR_CO_RETURN(const Succession succession, co_await ReadSuccession(parts, &step, request));
  if (request.after.empty()) {
    CO_RETURN_IF_ERROR(co_await CheckMayLeave(parts, &step, succession.removes));
    CO_RETURN_IF_ERROR(co_await EndLeaversAccess(parts, &step));
    co_await SettleMeetings(parts, &step, &succession);
    if (succession.removes) co_await NameLostCollections(parts, &step);
    // Afterwards the leaver's address may lead to the successor.
    co_await NameRulesOfOthers(parts, &step, &succession);
    co_await PassMailOn(&step, &succession);
  }
  json::object batch;
  // A later call would not know of this call's failures, and would go on to the removal.
  if (!succession.hand_over_to.empty() && step.has_failed()) {
    step.Report({"handover", {succession.hand_over_to}},
                Error(Errc::kBusy, "not done, because an earlier action has failed"));
  } else if (!succession.hand_over_to.empty()) {
    batch = co_await HandOverBatch(&step, succession.hand_over_to, request.after);
  }
  if (succession.removes && !batch.contains("next")) co_await RemoveLeaver(&step, &succession);
  json::object report = step.Finish();
  if (batch.contains("next")) report["next"] = batch.at("next");
  if (!batch.empty()) report["handover"] = std::move(batch);
  co_return report;
}

}  // namespace

void AddOffboardCommand(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserOffboard>(Offboard, parts, table);
  const auto offboarding = {accounts::Event::kOffboarding};
  OnStep(parts->site, "aliases and lists", offboarding, "aliases", std::bind_front(EndMemberships, parts));
  OnStep(parts->site, "rights held", offboarding, "rights_held", EndRightsHeld);
  OnStep(parts->site, "forwarding to the outside", offboarding, "forwarding", StopLeaversForwarding);
}

}  // namespace admin
