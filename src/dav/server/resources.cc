#include "dav/server/resources.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "accounts/profile.h"
#include "dav/proto/conditions.h"
#include "mail/ascii.h"
#include "net/http/target.h"
#include "scheduling/roster.h"

namespace dav {
namespace {

using async::Task;
using collections::View;

bool NamesAccount(std::string_view segment, store::AccountId account, std::string_view address) {
  return segment == std::to_string(account.value()) || mail::EqualsIgnoreCase(segment, address);
}

Path Below(Path home, std::string_view collection) {
  home.collection = collection;
  return home;
}

Resource CollectionOf(Path path, View view) {
  const ResourceType type = path.area == Area::kCalendars ? kCalendar : kAddressBook;
  return {.type = type, .path = std::move(path), .view = std::make_shared<const View>(std::move(view))};
}

Task<Outcome<Resource>> FindOwnPrincipal(const Call* call) {
  const scheduling::World* const world = call->services->world;
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await world->mail()->FindAccount(call->user().account));
  ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(world->mail(), account));
  Resource principal = PrincipalOf(*call, {account.id, account.address, accounts::FullNameOf(profile)});
  ASSIGN_OR_CO_RETURN(principal.aliases, co_await call->services->find_aliases(call->user()));
  scheduling::Roster roster(world);
  CO_RETURN_IF_ERROR(co_await roster.Add(principal.aliases));
  std::erase_if(principal.aliases, [&](const std::string& alias) { return roster.OwnerOf(alias) != account.address; });
  co_return principal;
}

// A user knows the people of the directory, and the owners of the collections that are shared with them.
Task<Outcome<Resource>> FindOtherPrincipal(const Call* call, std::string segment) {
  ASSIGN_OR_CO_RETURN(const DirectoryPtr directory, co_await call->services->find_directory(call->user()));
  for (const Person& person : directory->people) {
    if (NamesAccount(segment, person.account, person.address)) co_return PrincipalOf(*call, person);
  }
  ASSIGN_OR_CO_RETURN(const std::vector<View> views, co_await call->access.List());
  for (const View& view : views) {
    const store::AccountId owner = view.collection.account;
    if (NamesAccount(segment, owner, view.owner)) co_return PrincipalOf(*call, {owner, view.owner});
  }
  co_return NoSuchResource();
}

Task<Outcome<Resource>> FindDirectory(const Call* call, Path path) {
  ASSIGN_OR_CO_RETURN(DirectoryPtr directory, co_await call->services->find_directory(call->user()));
  View view;
  view.collection.account = call->user().account;
  view.properties.display_name = "Directory";
  view.level = collections::Level::kRead;
  co_return Resource{.type = kDirectory,
                     .path = std::move(path),
                     .view = std::make_shared<const View>(std::move(view)),
                     .index = directory->index,
                     .directory = directory};
}

// The real tags are digests of the content, against which a reader could test guesses.
collections::ObjectPtr WithMaskedTags(const collections::Object& object) {
  auto masked = std::make_shared<collections::Object>(object);
  const auto seconds = std::chrono::floor<std::chrono::seconds>(object.modified).time_since_epoch().count();
  masked->etag = fmt::format("private-{}-{}", object.message_uid, seconds);
  masked->schedule_tag.clear();
  return masked;
}

// Every invitation arrives as mail and goes straight into a calendar, so the inbox is always empty.
Resource InboxOf(Resource home) {
  home.type = kInbox;
  home.path.collection = kInboxName;
  home.index = std::make_shared<const collections::Index>(collections::Collection());
  return home;
}

// `path` names a home, or a collection in it.
Task<Outcome<Resource>> FindCollection(const Call* call, Path path) {
  const bool has_calendars = path.area == Area::kCalendars;
  if (!has_calendars && path.collection == kDirectoryName) co_return co_await FindDirectory(call, std::move(path));
  if (has_calendars && path.collection == kOutboxName) co_return Resource{.type = kOutbox, .path = std::move(path)};
  if (path.collection.empty() || (has_calendars && path.collection == kInboxName)) {
    ASSIGN_OR_CO_RETURN(View view, co_await call->access.Find(KeyOf(Below(path, collections::kDefaultName))));
    Resource home{.type = kHome, .path = path, .view = std::make_shared<const View>(std::move(view))};
    co_return path.collection.empty() ? std::move(home) : InboxOf(std::move(home));
  }
  base::Result<View> view = co_await call->access.Find(KeyOf(path));
  if (!view && view.error().code() == base::Errc::kNotFound) co_return Resource{kNewCollection, std::move(path)};
  CO_RETURN_IF_ERROR(view);
  Resource collection = CollectionOf(std::move(path), *std::move(view));
  ASSIGN_OR_CO_RETURN(collection.index, co_await call->access.collections()->Open(collection.view->collection));
  co_return collection;
}

}  // namespace

Task<Outcome<Resource>> Resolve(const Call* call, std::string url) {
  std::optional<Path> path = ParsePath(net::http::PathOf(url));
  if (!path) co_return NoSuchResource();
  if (path->area == Area::kRoot) co_return Resource();
  if (path->area == Area::kPrincipals) {
    if (path->user.empty()) co_return Resource{kPrincipals, *path};
    ASSIGN_OR_CO_RETURN(Resource principal, co_await (IsOwnPath(*call, *path) ? FindOwnPrincipal(call)
                                                                              : FindOtherPrincipal(call, path->user)));
    principal.path = *path;
    co_return principal;
  }
  if (!IsOwnPath(*call, *path)) co_return NoSuchResource();
  std::string name = std::exchange(path->object, {});
  ASSIGN_OR_CO_RETURN(Resource collection, co_await FindCollection(call, *std::move(path)));
  if (name.empty()) co_return collection;
  if (!collection.Is(kStoredCollection | kDirectory)) co_return NoSuchResource();
  collections::ObjectPtr object = collection.index->Find(name);
  co_return MemberOf(collection, std::move(name), std::move(object));
}

Task<Outcome<std::vector<Resource>>> ListMembers(const Call* call, const Resource* parent) {
  std::vector<Resource> members;
  if (parent->Is(kPrincipals)) {
    ASSIGN_OR_CO_RETURN(members.emplace_back(), co_await FindOwnPrincipal(call));
  }
  if (!parent->Is(kHome)) co_return members;
  ASSIGN_OR_CO_RETURN(std::vector<View> views, co_await call->access.List());
  // Contacts on macOS shows only the first address book.
  std::ranges::sort(views, {}, [](const View& view) {
    return std::tuple(view.name != collections::kDefaultName, !view.is_own(), std::string_view(view.name));
  });
  for (View& view : views) {
    if (view.is_hidden || view.collection.key.kind != KeyOf(parent->path).kind) continue;
    Path path = Below(parent->path, view.name);
    members.push_back(CollectionOf(std::move(path), std::move(view)));
  }
  if (!parent->has_cards()) {
    members.push_back(InboxOf(*parent));
    members.push_back({kOutbox, Below(parent->path, kOutboxName)});
  } else if (call->services->colleagues_see_each_other()) {
    ASSIGN_OR_CO_RETURN(members.emplace_back(), co_await FindDirectory(call, Below(parent->path, kDirectoryName)));
  }
  co_return members;
}

Task<Outcome<Resource>> FindCalendarOf(const Call* call, const Resource* from, collections::IndexPtr index) {
  ASSIGN_OR_CO_RETURN(std::vector<View> views, co_await call->access.List());
  const auto view =
      std::ranges::find_if(views, [&](const View& one) { return one.collection.mailbox.id == index->mailbox().id; });
  if (view == views.end()) co_return NeedsPrivilege(HrefOf(from->path), "D:write");
  Path path = Below(from->path, view->name);
  path.object.clear();
  Resource calendar = CollectionOf(std::move(path), std::move(*view));
  calendar.index = std::move(index);
  co_return calendar;
}

Resource MemberOf(const Resource& parent, std::string name, collections::ObjectPtr object) {
  Resource member = parent;
  member.type = object == nullptr ? kNewObject : parent.has_cards() ? kCard : kCalendarObject;
  member.path.object = std::move(name);
  member.object = object != nullptr && parent.view->Masks(*object) ? WithMaskedTags(*object) : std::move(object);
  return member;
}

Resource PrincipalOf(const Call& call, Person person) {
  return {.type = person.account == call.user().account ? kOwnPrincipal : kOtherPrincipal,
          .path = PathIn(Area::kPrincipals, person.account),
          .person = std::make_shared<const Person>(std::move(person))};
}

Task<base::Result<std::vector<collections::Content>>> ReadObjects(const Call* call, const Resource* parent,
                                                                  std::vector<collections::ObjectPtr> objects) {
  if (parent->directory == nullptr) {
    co_return co_await call->access.Read(parent->view.get(), parent->index, std::move(objects));
  }
  std::vector<collections::Content> cards;
  for (const collections::ObjectPtr& object : objects) {
    cards.push_back({object, parent->directory->people[object->message_uid - 1].card});
  }
  co_return cards;
}

bool IsOwnPath(const Call& call, const Path& path) {
  return path.user == "me" || NamesAccount(path.user, call.user().account, call.user().address);
}

Path PathIn(Area area, store::AccountId account, std::string_view collection) {
  return {.area = area, .user = std::to_string(account.value()), .collection = std::string(collection)};
}

collections::Key KeyOf(const Path& path) {
  return {path.area == Area::kCalendars ? collections::Kind::kCalendar : collections::Kind::kAddressBook,
          path.collection};
}

vobject::Zone ZoneOf(const Resource& calendar) {
  return collections::ZoneOf(calendar.view->collection);
}

Failure NoSuchResource() {
  return {404, "There is no such resource."};
}

Outcome<> CheckConditions(const Call& call) {
  const net::http::Headers& headers = call.request.headers;
  std::optional<Tags> current;
  if (call.target.Is(kExisting)) current.emplace();
  if (call.target.object != nullptr) current = {call.target.object->etag, call.target.object->schedule_tag};
  return CheckConditions(
      {headers.Tokens("If-Match"), headers.Tokens("If-None-Match"), headers.Tokens("If-Schedule-Tag-Match")}, current,
      call.request.method == "GET" || call.request.method == "HEAD");
}

}  // namespace dav
