// What a new password, securing, offboarding and a conversion do to feeds, and to the grants on collections.
#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/login/calendar_feeds.h"
#include "admin/calendars/collection_commands.h"
#include "admin/steps/guided_step.h"
#include "gateway/sharing.h"

namespace admin {
namespace {

using async::Task;
using base::Result;

// Returns their number.
Task<Result<std::size_t>> EndAllFeeds(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const auto feeds, co_await gateway::ListRecords<accounts::CalendarFeed>(mail, account));
  std::vector<store::ValueChange> removals;
  for (const auto& [id, feed] : feeds) removals.push_back(accounts::RemoveRow<accounts::CalendarFeed>(id));
  CO_RETURN_IF_ERROR(co_await accounts::ChangeInBatches(mail, account, std::move(removals)));
  co_return feeds.size();
}

// Whoever had the old password may have created one.
Task<Result<>> EndFeedsWithPassword(gateway::Client* mail, accounts::AccountChange* change) {
  if (change->keeps_app_passwords) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::size_t ended, co_await EndAllFeeds(mail, change->account.id));
  if (ended > 0) change->Warn(fmt::format("calendar feeds revoked: {}", ended));
  co_return Result<>();
}

Task<Result<>> TakeFeedsAway(GuidedStep* step) {
  if (!step->is_dry_run()) CO_RETURN_IF_ERROR(co_await EndAllFeeds(step->site()->mail, step->account().id));
  if (std::vector<std::string> calendars = NamesIn(step->before(), "feeds", "calendar"); !calendars.empty())
    step->Report({"feeds", std::move(calendars)});
  co_return Result<>();
}

// Finds the grants of `user`, or of everybody if that is empty, on the owner's collections. Returns who has them.
Task<Result<std::vector<std::string>>> FindCollectionGrants(gateway::Client* mail, store::AccountId owner,
                                                            std::string user, bool removes) {
  const auto is_meant = [&user](const store::Grant& grant) {
    return grant.IsOnCollection() && (user.empty() || grant.user == user);
  };
  std::set<std::string> users;
  CO_RETURN_IF_ERROR(
      co_await gateway::UpdateRecord<store::AccessList>(mail, owner, {}, [&](std::optional<store::AccessList>& list) {
        if (!list) return Result<>();
        for (const store::Grant& grant : list->grants) {
          if (is_meant(grant)) users.insert(grant.user);
        }
        if (removes) std::erase_if(list->grants, is_meant);
        return Result<>();
      }));
  co_return std::vector(users.begin(), users.end());
}

// Grants have no date, so securing cannot tell the thief's from the user's. Those of a leaver may still be needed.
Task<Result<>> HandleCalendarsGiven(GuidedStep* step) {
  const bool ends = step->event() == accounts::Event::kSecuring && !step->choices().keeps_sharing;
  ASSIGN_OR_CO_RETURN(
      std::vector<std::string> users,
      co_await FindCollectionGrants(step->site()->mail, step->account().id, {}, ends && !step->is_dry_run()));
  if (users.empty()) co_return Result<>();
  if (ends) {
    step->Report({"calendars_given", std::move(users)});
  } else {
    step->Warn("others keep their rights on its calendars and address books: " + accounts::NameSome(users));
  }
  co_return Result<>();
}

Task<Result<>> EndCalendarsHeld(GuidedStep* step) {
  gateway::Client* const mail = step->site()->mail;
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> sharing,
                      co_await gateway::ListSharingAccounts(mail, step->account().id));
  std::vector<std::string> owners;
  for (const store::Account& owner : sharing) {
    const std::string& user = step->account().address;
    ASSIGN_OR_CO_RETURN(const auto held, co_await FindCollectionGrants(mail, owner.id, user, /*removes=*/false));
    if (held.empty()) continue;
    if (!step->is_dry_run()) CO_RETURN_IF_ERROR(co_await FindCollectionGrants(mail, owner.id, user, /*removes=*/true));
    if (step->MayName(owner.address)) owners.push_back(owner.address);
  }
  if (!owners.empty()) step->Report({"calendars_held", std::move(owners)});
  co_return Result<>();
}

// Those who may read the person's mail would otherwise get the calendars too, as members of the team.
Task<Result<>> KeepCollectionsPersonal(collections::Collections* collections, GuidedStep* step) {
  ASSIGN_OR_CO_RETURN(const std::vector<collections::Collection> own, co_await collections->List(step->account().id));
  if (own.empty()) co_return Result<>();
  step->Warn("its calendars and address books stay closed to the members; `posthorn calendar share` opens one");
  if (!step->is_dry_run())
    CO_RETURN_IF_ERROR(co_await collections->client()->ChangeValues(
        step->account().id, {accounts::PutRow({}, collections::WasPersonal())}));
  co_return Result<>();
}

}  // namespace

void AddCollectionSharingHandlers(const accounts::Site* site, collections::Collections* collections) {
  using enum accounts::Event;
  const auto all = {kSecuring, kOffboarding, kConversion};
  site->events->On("calendar feeds", kNewPassword, std::bind_front(EndFeedsWithPassword, site->mail));
  OnStep(site, "calendar feeds", all, "feeds", TakeFeedsAway);
  OnStep(site, "calendar rights given", all, "calendars_given", HandleCalendarsGiven);
  OnStep(site, "calendar rights held", {kOffboarding}, "calendars_held", EndCalendarsHeld);
  OnStep(site, "calendar privacy", {kConversion}, "convert", std::bind_front(KeepCollectionsPersonal, collections));
}

}  // namespace admin
