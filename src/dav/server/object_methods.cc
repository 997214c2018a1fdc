#include "dav/server/object_methods.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "collections/damage.h"
#include "dav/proto/conditions.h"
#include "dav/server/properties.h"
#include "dav/server/resources.h"
#include "mail/ascii.h"
#include "mail/text/split_characters.h"
#include "net/http/target.h"
#include "scheduling/calendar_removal.h"
#include "scheduling/writes.h"
#include "vobject/files/import_file.h"

namespace dav {
namespace {

namespace http = net::http;
using async::Task;

Task<Outcome<collections::Content>> ReadTarget(Call* call) {
  CO_RETURN_IF_ERROR(co_await call->Hold(kCopiesOfContent * call->target.object->size_bytes));
  ASSIGN_OR_CO_RETURN(auto contents, co_await ReadObjects(call, &call->target, {call->target.object}));
  if (contents[0].object == nullptr) co_return NoSuchResource();
  if (IsDamaged(contents[0])) co_return collections::DamagedObject();
  co_return std::move(contents[0]);
}

// Unlike ReadTarget() this hides nothing, so the result must not reach the user. It is empty if the object is gone, and
// then the commit will fail.
Task<base::Result<std::string>> ReadStoredBytes(Call* call, const Resource* resource) {
  if (resource->object == nullptr) co_return std::string();
  CO_RETURN_IF_ERROR(co_await call->Hold(kCopiesOfContent * resource->object->size_bytes));
  ASSIGN_OR_CO_RETURN(auto contents, co_await call->access.collections()->Read(resource->index, {resource->object}));
  co_return std::move(contents[0].bytes);
}

http::Headers TagFields(std::string_view etag, std::string_view schedule_tag) {
  http::Headers headers;
  if (!etag.empty()) headers.Add("ETag", QuoteTag(etag));
  if (!schedule_tag.empty()) headers.Add("Schedule-Tag", QuoteTag(schedule_tag));
  return headers;
}

http::Response WrittenResponse(const Resource& place, const scheduling::Stored& stored) {
  http::Headers headers = TagFields(stored.etag, stored.schedule_tag);
  if (stored.has_sent) headers.Add("Posthorn-Mail-Sent", "T");
  return {.status = place.object == nullptr ? 201u : 204u, .headers = std::move(headers)};
}

// `next` is null for a deletion.
Outcome<> CheckRight(const Resource& place, const vobject::Summary* next) {
  const base::Result<> allowed = place.view->CheckWrite(place.object.get(), next);
  if (allowed) return {};
  const bool replaces = place.object != nullptr && next != nullptr;
  Path path = place.path;
  if (!replaces) path.object.clear();
  Failure failure = NeedsPrivilege(HrefOf(path), replaces          ? "D:write-content"
                                                 : next != nullptr ? "D:bind"
                                                                   : "D:unbind");
  failure.message = allowed.error().message();
  return failure;
}

// DAVx5 gives up an upload after status 409, but after a plain 403 it ends every later sync at that upload. RFC 4791
// §1.3 allows both for a precondition.
Failure AsConflict(Failure failure) {
  failure.status = 409;
  return failure;
}

Failure UidIsTakenBy(const Resource& other) {
  return {409, "Each UID has one resource, and a resource keeps its UID.",
          Element(other.has_cards() ? "R:no-uid-conflict" : "C:no-uid-conflict", Href(HrefOf(other.path)))};
}

Failure FailureOfScheduling(const scheduling::Refused& refused) {
  Failure failure{409, refused.message};
  if (!refused.precondition.empty()) failure.condition = Element("C:" + refused.precondition);
  // Thunderbird takes 409 for a change by somebody else, and would offer to overwrite that.
  if (refused.is_denied) {
    failure.status = 403;
    failure.condition += Element("D:need-privileges");
  }
  return failure;
}

// `leaving` is an object that the same transaction deletes, or null.
Outcome<> CheckFits(const Resource& place, const vobject::Summary& next, const collections::Object* leaving = nullptr) {
  RETURN_IF_ERROR(collections::CheckName(place.path.object));
  const std::vector<std::string>& components = place.view->properties.components;
  if (!components.empty() &&
      std::ranges::count(components, next.kind == vobject::Kind::kTask ? "VTODO" : "VEVENT") == 0) {
    return AsConflict(
        Violates("C:supported-calendar-component", "This calendar does not take that kind of component."));
  }
  collections::ObjectPtr other = place.index->FindUidConflict(place.path.object, next.uid);
  if (other.get() == leaving && leaving != nullptr) other = place.object;
  if (other == nullptr) return {};
  return UidIsTakenBy(MemberOf(place, other->name, other));
}

Outcome<vobject::Object> ParseFor(const Resource& place, std::string_view bytes) {
  auto object = place.has_cards() ? vobject::ReadCard(bytes) : vobject::ReadCalendarObject(bytes);
  if (!object) return AsConflict(FailureOf(object.error(), place.has_cards()));
  return *std::move(object);
}

Outcome<vobject::Object> ParseOrMend(const Resource& place, std::string* bytes) {
  Outcome<vobject::Object> object = ParseFor(place, *bytes);
  if (object) return object;
  base::Result<vobject::ValidObject> mended = vobject::Mend(*bytes, place.has_cards());
  if (!mended) return object;
  *bytes = std::move(mended->bytes);
  return ParseFor(place, *bytes);
}

// Apple's clients may name the user by the URL of the principal, which means nothing to the recipient of an invitation.
// Returns whether it has changed the calendar.
bool ReplacePrincipalUrls(const Call& call, vobject::Component* calendar) {
  bool has_changed = false;
  for (vobject::Component& component : calendar->components) {
    for (vobject::Property& property : component.properties) {
      if (property.name != "ORGANIZER" && property.name != "ATTENDEE") continue;
      const std::optional<Path> path = ParsePath(http::PathOf(property.value));
      if (!path || path->area != Area::kPrincipals || !IsOwnPath(call, *path)) continue;
      property.value = "mailto:" + call.user().address;
      has_changed = true;
    }
  }
  return has_changed;
}

// Thunderbird marks an invitation that it takes from a mail as one that the client answers, and then leaves the answer
// to the server all the same. Returns whether it has changed the calendar.
bool TakeOverReplies(vobject::Component* calendar) {
  if (!calendar->Value("PRODID").starts_with("-//Mozilla.org/")) return false;
  bool has_changed = false;
  for (vobject::Component& component : calendar->components) {
    vobject::Property* const organizer = component.Find("ORGANIZER");
    if (organizer == nullptr || !organizer->HasParameter("SCHEDULE-AGENT", "CLIENT")) continue;
    organizer->RemoveParameter("SCHEDULE-AGENT");
    has_changed = true;
  }
  return has_changed;
}

// Returns the object with another name that has the UID of a new one, or a resource without an object. Only a meeting
// is looked for in the account's other calendars, since any other object may be in several.
Task<Outcome<Resource>> FindFormerVersion(const Call* call, const Resource* place, const vobject::Object* next) {
  if (place->object != nullptr) co_return Resource();
  if (const collections::ObjectPtr twin = place->index->FindByUid(next->summary.uid))
    co_return MemberOf(*place, twin->name, twin);
  const auto has_organizer = [](const vobject::Component& one) { return one.Find("ORGANIZER") != nullptr; };
  if (place->has_cards() || std::ranges::none_of(next->root.components, has_organizer)) co_return Resource();
  ASSIGN_OR_CO_RETURN(const auto calendars, co_await scheduling::OwnCalendars::Open(
                                                call->services->world, place->index->account(), place->index));
  const scheduling::Located found = calendars.FindByUid(next->summary.uid);
  if (found.object == nullptr) co_return Resource();
  ASSIGN_OR_CO_RETURN(const Resource calendar, co_await FindCalendarOf(call, place, found.calendar));
  co_return MemberOf(calendar, found.object->name, found.object);
}

scheduling::Write WriteTo(const Call& call, const Resource& place) {
  const http::Headers& headers = call.request.headers;
  return {.calendar = place.index,
          .name = place.path.object,
          .user = call.user().account,
          .client_ip = call.request.peer.ip,
          .keeps_answers = headers.Count("If-Schedule-Tag-Match") > 0,
          .sends_reply = !mail::EqualsIgnoreCase(headers.Get("Schedule-Reply"), "F")};
}

// `former` is what FindFormerVersion() has returned.
Task<Outcome<scheduling::Stored>> StoreCard(Call* call, const Resource* place, const Resource* former,
                                            std::string bytes, vobject::Object card) {
  scheduling::Stored stored{.etag = collections::EtagOf(bytes), .schedule_tag = {}};
  collections::Edit edit{.index = place->index};
  edit.puts.push_back({place->path.object, std::move(bytes), std::move(card.summary)});
  if (former->object != nullptr) edit.deletes.push_back(former->object->name);
  CO_RETURN_IF_ERROR(co_await call->access.collections()->Commit({.edits = {std::move(edit)}}));
  co_return stored;
}

Task<Outcome<scheduling::Stored>> StoreCalendarObject(Call* call, const Resource* place, const Resource* former,
                                                      std::string sent, vobject::Object object) {
  const base::Result<std::string> old_bytes =
      co_await ReadStoredBytes(call, former->object != nullptr ? former : place);
  if (!old_bytes && old_bytes.error().code() != base::Errc::kCorrupt) co_return old_bytes.error();
  const bool had_urls = ReplacePrincipalUrls(*call, &object.root);
  std::string bytes = TakeOverReplies(&object.root) || had_urls ? vobject::Write(object.root) : sent;
  ASSIGN_OR_CO_RETURN(bytes, place->view->Merge(old_bytes.value_or(""), std::move(bytes)));
  const bool is_as_sent = bytes == sent;
  if (!is_as_sent) {
    ASSIGN_OR_CO_RETURN(object, ParseFor(*place, bytes));
  }
  scheduling::Write write = WriteTo(*call, *place);
  write.former = {former->index, former->object};
  ASSIGN_OR_CO_RETURN(auto stored, co_await scheduling::PutObject(call->services->world, std::move(write),
                                                                  std::move(bytes), std::move(object)));
  if (!stored) co_return FailureOfScheduling(stored.error());
  if (!is_as_sent) stored->etag.clear();  // RFC 4791 §5.3.4.
  co_return *std::move(stored);
}

// The caller has checked the right at `place`. A client puts a known UID under a new name when it moves the object, or
// answers an invitation before it has synchronized, so the object takes that name.
Task<Outcome<scheduling::Stored>> Store(Call* call, const Resource* place, std::string bytes, vobject::Object object) {
  ASSIGN_OR_CO_RETURN(const Resource former, co_await FindFormerVersion(call, place, &object));
  if (former.object != nullptr) {
    if (call->request.method != "PUT") co_return UidIsTakenBy(former);
    CO_RETURN_IF_ERROR(CheckRight(former, nullptr));
  }
  CO_RETURN_IF_ERROR(CheckFits(*place, object.summary, former.object.get()));
  const auto store = place->has_cards() ? StoreCard : StoreCalendarObject;
  co_return co_await store(call, place, &former, std::move(bytes), std::move(object));
}

Task<base::Result<>> RemoveTarget(Call* call) {
  const Resource& target = call->target;
  if (!target.has_cards()) return scheduling::DeleteObject(call->services->world, WriteTo(*call, target));
  return call->access.collections()->Commit({.edits = {{.index = target.index, .deletes = {target.path.object}}}});
}

// One transaction does it, and nobody is invited or told (RFC 6638 §3.2.3.4). A room needs no check either, because its
// bookings are the events of all its calendars.
Task<Outcome<>> MoveWithinAccount(Call* call, const Resource* place) {
  const Resource& source = call->target;
  const bool is_rename = source.index->mailbox().id == place->index->mailbox().id;
  // Both ends are looked up one after the other, and one edit can only be checked against one index.
  if (is_rename && source.index->mailbox().highest_modseq != place->index->mailbox().highest_modseq) {
    co_return base::Error(base::Errc::kExists, "the collection has changed");
  }
  CO_RETURN_IF_ERROR(CheckFits(*place, source.object->summary, is_rename ? source.object.get() : nullptr));
  ASSIGN_OR_CO_RETURN(std::string bytes, co_await ReadStoredBytes(call, &source));
  collections::Transaction move{.edits = {{.index = source.index, .deletes = {source.path.object}}}};
  if (!is_rename) move.edits.push_back({.index = place->index});
  move.edits.back().puts.push_back(
      {place->path.object, std::move(bytes), source.object->summary, source.object->schedule_tag});
  CO_RETURN_IF_ERROR(co_await call->access.collections()->Commit(std::move(move)));
  co_return Outcome<>();
}

// Deletes only the version that was copied. Scheduling finds the copy of a meeting, and so cancels nothing.
Task<base::Result<>> RemoveMoved(const Call* call, collections::ObjectPtr copied) {
  collections::Collections* const store = call->access.collections();
  ASSIGN_OR_CO_RETURN(collections::IndexPtr index, co_await store->Open(call->target.view->collection));
  const collections::ObjectPtr current = index->Find(copied->name);
  if (current == nullptr) co_return base::Result<>();
  if (current->etag != copied->etag)
    co_return base::Error(base::Errc::kInvalid, "It was changed during the move, so both versions are kept.");
  if (!copied->schedule_tag.empty()) {
    scheduling::Write write = WriteTo(*call, call->target);
    write.calendar = std::move(index);
    write.sends_reply = false;
    co_return co_await scheduling::DeleteObject(call->services->world, std::move(write));
  }
  collections::Transaction removal{.edits = {{.index = std::move(index), .deletes = {copied->name}}}};
  co_return co_await store->Commit(std::move(removal));
}

// No transaction covers two accounts. The copy comes first, so a failure between the two steps loses nothing.
Task<Outcome<>> CopyAndRemove(Call* call, const Resource* place, bool removes) {
  if (removes && !call->target.object->schedule_tag.empty() && place->object != nullptr) {
    co_return Failure{409, "A meeting cannot replace an object of another account."};
  }
  ASSIGN_OR_CO_RETURN(collections::Content content, co_await ReadTarget(call));
  ASSIGN_OR_CO_RETURN(vobject::Object object, ParseFor(*place, content.bytes));
  CO_RETURN_IF_ERROR(CheckRight(*place, &object.summary));
  CO_RETURN_IF_ERROR(co_await Store(call, place, std::move(content.bytes), std::move(object)));
  if (!removes) co_return Outcome<>();
  // Only this step is repeated after a conflict, because the whole request would now find its destination taken.
  const base::Result<> removed =
      co_await collections::RetryOnConflict<void>(std::bind_front(RemoveMoved, call, call->target.object));
  if (!removed && removed.error().code() == base::Errc::kInvalid) co_return Failure{409, removed.error().message()};
  CO_RETURN_IF_ERROR(removed);
  co_return Outcome<>();
}

Task<Outcome<Resource>> FindDestination(const Call* call) {
  const std::string url(call->request.headers.Get("Destination"));
  if (url.empty()) co_return Failure{400, "The request needs a Destination."};
  Outcome<Resource> place = co_await Resolve(call, url);
  if (!place && place.error().status == 404) co_return Failure{409, "The destination's collection does not exist."};
  CO_RETURN_IF_ERROR(place);
  const Path& source = call->target.path;
  if (!place->Is(kAnyObject | kNewObject) || place->path.area != source.area ||
      (place->path.collection == source.collection && place->path.object == source.object)) {
    co_return Failure{403, "The destination must be another object in a collection of the same kind."};
  }
  if (place->object != nullptr && mail::EqualsIgnoreCase(call->request.headers.Get("Overwrite"), "F")) {
    co_return Failure{412, "The destination exists."};
  }
  co_return place;
}

}  // namespace

Task<Reply> GetObject(Call* call) {
  const collections::Object& listed = *call->target.object;
  const Outcome<> conditions = CheckConditions(*call);
  if (!conditions && conditions.error().status == 304) {
    co_return http::Response{.status = 304, .headers = TagFields(listed.etag, listed.schedule_tag)};
  }
  CO_RETURN_IF_ERROR(conditions);
  ASSIGN_OR_CO_RETURN(collections::Content content, co_await ReadTarget(call));
  const Resource shown = MemberOf(call->target, listed.name, content.object);
  http::Response response{.headers = TagFields(shown.object->etag, shown.object->schedule_tag),
                          .body = std::move(content.bytes)};
  response.headers.Add("Content-Type", ContentTypeOf(call->target));
  response.headers.Add("Last-Modified", LastModifiedOf(*content.object));
  co_return std::move(response);
}

Task<Reply> PutObject(Call* call) {
  const Resource& target = call->target;
  const std::string_view type = call->request.headers.Get("Content-Type");
  const bool has_right_type = target.has_cards()
                                  ? http::HasMediaType(type, "text/vcard") || http::HasMediaType(type, "text/x-vcard")
                                  : http::HasMediaType(type, "text/calendar");
  if (!type.empty() && !has_right_type) {
    co_return AsConflict(FailureOf(
        {vobject::Flaw::kUnsupportedFormat, "The collection does not take that Content-Type."}, target.has_cards()));
  }
  std::string bytes = mail::JoinSplitCharacters(call->request.body);
  ASSIGN_OR_CO_RETURN(vobject::Object object, ParseOrMend(target, &bytes));
  const bool is_as_sent = bytes == call->request.body;
  CO_RETURN_IF_ERROR(CheckRight(target, &object.summary));
  CO_RETURN_IF_ERROR(CheckConditions(*call));
  ASSIGN_OR_CO_RETURN(auto stored, co_await Store(call, &target, std::move(bytes), std::move(object)));
  if (!is_as_sent) stored.etag.clear();  // RFC 4791 §5.3.4.
  co_return WrittenResponse(target, stored);
}

Task<Reply> DeleteObject(Call* call) {
  CO_RETURN_IF_ERROR(CheckRight(call->target, nullptr));
  CO_RETURN_IF_ERROR(CheckConditions(*call));
  CO_RETURN_IF_ERROR(co_await RemoveTarget(call));
  co_return http::Response{.status = 204};
}

Task<Reply> DeleteCollection(Call* call) {
  CO_RETURN_IF_ERROR(CheckConditions(*call));
  CO_RETURN_IF_ERROR(co_await scheduling::RemoveCollection(call->services->world, &call->access, *call->target.view,
                                                           WriteTo(*call, call->target)));
  co_return http::Response{.status = 204};
}

Task<Reply> TransferObject(Call* call) {
  const Resource& source = call->target;
  const bool is_move = call->request.method == "MOVE";
  if (is_move) CO_RETURN_IF_ERROR(CheckRight(source, nullptr));
  CO_RETURN_IF_ERROR(CheckConditions(*call));
  ASSIGN_OR_CO_RETURN(const Resource place, co_await FindDestination(call));
  if (is_move && source.view->collection.account == place.view->collection.account) {
    CO_RETURN_IF_ERROR(CheckRight(place, &source.object->summary));
    CO_RETURN_IF_ERROR(co_await MoveWithinAccount(call, &place));
  } else {
    CO_RETURN_IF_ERROR(co_await CopyAndRemove(call, &place, is_move));
  }
  co_return WrittenResponse(place, {});
}

}  // namespace dav
