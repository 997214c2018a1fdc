#include "admin/calendars/collection_commands.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/login/calendar_feeds.h"
#include "admin/control/json_values.h"
#include "admin/operations/calendars/collections.h"
#include "collections/access.h"
#include "scheduling/calendar_removal.h"
#include "vobject/time/zones.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using collections::View;

// A command acts as the account that it names, so it has that account's rights on the collections of others.
Task<Result<collections::Access>> FindAccessOf(const AccountParts* parts, op::ScopedAddress address) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await parts->users->FindNamedAccount(std::move(address)));
  co_return collections::Access(parts->collections, {std::move(account.address), account.id});
}

Result<collections::Key> CollectionKeyOf(const op::OfCollection& request) {
  if (request.kind == "calendar") return collections::Key{collections::Kind::kCalendar, request.name};
  if (request.kind == "contacts") return collections::Key{collections::Kind::kAddressBook, request.name};
  return Error(Errc::kInvalid, "the kind must be calendar or contacts");
}

Result<collections::Level> ParseGrantedLevel(std::string_view word) {
  using enum collections::Level;
  for (const collections::Level level : {kFreeBusy, kRead, kWrite, kAdminister}) {
    if (word == ToString(level)) return level;
  }
  return Error(Errc::kInvalid, "the level must be freebusy, read, write or admin");
}

struct NamedCollection {
  collections::Access access;
  View view;
};

Task<Result<NamedCollection>> FindNamedCollection(const AccountParts* parts, op::OfCollection request) {
  ASSIGN_OR_CO_RETURN(collections::Key key, CollectionKeyOf(request));
  ASSIGN_OR_CO_RETURN(const collections::Access access, co_await FindAccessOf(parts, request.address));
  ASSIGN_OR_CO_RETURN(View view, co_await access.Find(std::move(key)));
  co_return NamedCollection{access, std::move(view)};
}

json::object CollectionGrantJson(std::string_view user, collections::Level level) {
  return {{"user", JsonText(user)}, {"level", ToString(level)}};
}

Answer DescribeCollection(const collections::Access* access, View view) {
  json::array grants;
  if (view.level >= collections::Level::kAdminister) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::Grant> all, co_await access->ListGrants(view));
    for (const store::Grant& grant : all)
      grants.push_back(CollectionGrantJson(grant.user, collections::LevelOf(grant)));
  }
  co_return json::object{{"kind", view.collection.key.kind == collections::Kind::kCalendar ? "calendar" : "contacts"},
                         {"name", JsonText(view.name)},
                         {"title", JsonText(view.properties.display_name)},
                         {"owner", JsonText(view.owner)},
                         {"team", view.is_team},
                         {"hidden", view.is_hidden},
                         {"level", ToString(view.level)},
                         {"grants", std::move(grants)}};
}

Answer ListCollections(const AccountParts* parts, op::CollectionList request) {
  ASSIGN_OR_CO_RETURN(const collections::Access access, co_await FindAccessOf(parts, request.address));
  ASSIGN_OR_CO_RETURN(std::vector<View> views, co_await access.List());
  json::array rows;
  for (View& view : views) {
    ASSIGN_OR_CO_RETURN(json::object row, co_await DescribeCollection(&access, std::move(view)));
    rows.push_back(std::move(row));
  }
  co_return json::object{{"collections", std::move(rows)}};
}

Answer CreateCollection(const AccountParts* parts, op::CollectionCreate request) {
  ASSIGN_OR_CO_RETURN(collections::Key key, CollectionKeyOf(request));
  ASSIGN_OR_CO_RETURN(const collections::Access access, co_await FindAccessOf(parts, request.address));
  ASSIGN_OR_CO_RETURN(
      View view,
      co_await access.Create(std::move(key), {.display_name = request.title.empty() ? request.name : request.title}));
  co_return co_await DescribeCollection(&access, std::move(view));
}

Answer DeleteCollection(const AccountParts* parts, op::CollectionDelete request) {
  ASSIGN_OR_CO_RETURN(const NamedCollection named, co_await FindNamedCollection(parts, request));
  CO_RETURN_IF_ERROR(co_await scheduling::RemoveCollection(parts->scheduling, &named.access, named.view,
                                                           {.calendar = {}, .name = {}, .user = named.view.user}));
  co_return json::object{{"name", JsonText(named.view.name)}};
}

Answer UnhideCollection(const AccountParts* parts, op::CollectionUnhide request) {
  ASSIGN_OR_CO_RETURN(const NamedCollection named, co_await FindNamedCollection(parts, request));
  CO_RETURN_IF_ERROR(co_await named.access.SetIsHidden(named.view, false));
  co_return json::object{{"name", JsonText(named.view.name)}};
}

Answer SetCollectionGrant(const AccountParts* parts, op::OfCollectionGrant request, collections::Level level) {
  ASSIGN_OR_CO_RETURN(const NamedCollection named, co_await FindNamedCollection(parts, request));
  std::string user = request.user.text();
  if (user != store::kAnyone) {
    ASSIGN_OR_CO_RETURN(user, co_await parts->users->NameOf(request.user));
  }
  ASSIGN_OR_CO_RETURN(const std::vector<store::Grant> before, co_await named.access.ListGrants(named.view));
  // Otherwise a mistyped address would look like a success, and the rights would stay.
  if (level == collections::Level::kNone && std::ranges::count(before, user, &store::Grant::user) == 0)
    co_return Error(Errc::kNotFound,
                    fmt::format("{} has no grant on {}; a team's members have the rights of `posthorn acl list`", user,
                                request.name));
  CO_RETURN_IF_ERROR(co_await named.access.Share(named.view, user, level));
  co_return CollectionGrantJson(user, level);
}

Answer ShareCollection(const AccountParts* parts, op::CollectionShare request) {
  ASSIGN_OR_CO_RETURN(const collections::Level level, ParseGrantedLevel(request.level));
  co_return co_await SetCollectionGrant(parts, request, level);
}

Answer UnshareCollection(const AccountParts* parts, const op::CollectionUnshare& request) {
  return SetCollectionGrant(parts, request, collections::Level::kNone);
}

// ---- The time zone of an account, which is that of its default calendar ----

constexpr std::string_view kWordForSiteZone = "site";

Result<std::string> TimeZonePropertyOf(std::string_view name, vobject::Time now) {
  if (name == kWordForSiteZone) return std::string();
  std::optional<vobject::Component> zone = vobject::DescribeZone(name, now);
  if (!zone) return Error(Errc::kInvalid, "give the name of a time zone, such as Europe/Berlin, or site");
  vobject::Component calendar = vobject::NewCalendar();
  calendar.components.push_back(*std::move(zone));
  return vobject::Write(calendar);
}

std::string NameInTimeZoneProperty(std::string_view property) {
  const vobject::Component calendar = vobject::Parse(property).value_or(vobject::Component());
  const auto zone = std::ranges::find(calendar.components, "VTIMEZONE", &vobject::Component::name);
  return zone == calendar.components.end() ? std::string(kWordForSiteZone) : zone->Text("TZID");
}

Answer SetTimeZoneOfAccount(const AccountParts* parts, op::CollectionTimeZone request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  collections::Key key{collections::Kind::kCalendar, std::string(collections::kDefaultName)};
  ASSIGN_OR_CO_RETURN(const collections::Collection calendar,
                      co_await parts->collections->Find(account.id, std::move(key)));
  std::string zone = calendar.properties.time_zone;
  if (!request.zone.empty()) {
    ASSIGN_OR_CO_RETURN(zone, TimeZonePropertyOf(request.zone, parts->scheduling->Now()));
    const auto set = [&zone](collections::Properties& properties) {
      properties.time_zone = zone;
      return Result<>();
    };
    CO_RETURN_IF_ERROR(co_await parts->collections->EditProperties(calendar, set));
  }
  co_return json::object{{"address", JsonText(account.address)}, {"zone", JsonText(NameInTimeZoneProperty(zone))}};
}

// ---- Feeds ----

json::object FeedJson(std::string_view id, const accounts::CalendarFeed& feed) {
  return {{"id", id}, {"calendar", JsonText(feed.calendar)}, {"created", JsonTime(feed.created)}};
}

Answer ListFeeds(const AccountParts* parts, op::FeedList request) {
  ASSIGN_OR_CO_RETURN(const collections::Access access, co_await FindAccessOf(parts, request.address));
  ASSIGN_OR_CO_RETURN(const auto all, co_await accounts::ListLiveFeeds(&access));
  json::array feeds;
  for (const auto& [id, feed] : all) feeds.push_back(FeedJson(id, feed));
  co_return json::object{{"feeds", std::move(feeds)}};
}

Answer AddFeed(const AccountParts* parts, DavUrlOf url_of, op::FeedAdd request) {
  if (url_of(accounts::kFeedsPath).empty())
    co_return Error(Errc::kInvalid, "calendars are not served; see public.listen_tls and dav.enabled");
  ASSIGN_OR_CO_RETURN(const collections::Access access, co_await FindAccessOf(parts, request.address));
  ASSIGN_OR_CO_RETURN(const accounts::NewFeed feed, co_await accounts::CreateFeed(&access, request.calendar));
  json::object answer = FeedJson(feed.id, feed.record);
  answer["url"] = url_of(feed.path);
  co_return answer;
}

Answer RevokeFeed(const AccountParts* parts, op::FeedRevoke request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto feed,
                      co_await gateway::ReadRecord<accounts::CalendarFeed>(parts->mail(), account.id, request.id));
  if (!feed) co_return Error(Errc::kNotFound, fmt::format("{} has no feed {}", account.address, request.id));
  CO_RETURN_IF_ERROR(
      co_await parts->mail()->ChangeValues(account.id, {accounts::RemoveRow<accounts::CalendarFeed>(request.id)}));
  co_return FeedJson(request.id, *feed);
}

}  // namespace

void AddCollectionCommands(const AccountParts* parts, DavUrlOf url_of, CommandTable* table) {
  table->Add<op::CollectionList>(ListCollections, parts);
  table->Add<op::CollectionCreate>(CreateCollection, parts);
  table->Add<op::CollectionDelete>(DeleteCollection, parts);
  table->Add<op::CollectionUnhide>(UnhideCollection, parts);
  table->Add<op::CollectionTimeZone>(SetTimeZoneOfAccount, parts);
  table->Add<op::CollectionShare>(ShareCollection, parts);
  table->Add<op::CollectionUnshare>(UnshareCollection, parts);
  table->Add<op::FeedList>(ListFeeds, parts);
  table->Add<op::FeedAdd>(AddFeed, parts, std::move(url_of));
  table->Add<op::FeedRevoke>(RevokeFeed, parts);
}

}  // namespace admin
