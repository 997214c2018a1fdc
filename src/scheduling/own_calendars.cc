#include "scheduling/own_calendars.h"

#include <algorithm>
#include <utility>

#include "collections/damage.h"
#include "vobject/object.h"

namespace scheduling {

using async::Task;
using base::Errc;
using base::Result;
using collections::IndexPtr;

Task<Result<OwnCalendars>> OwnCalendars::Open(const World* world, store::AccountId account, IndexPtr known) {
  OwnCalendars calendars(world, account);
  ASSIGN_OR_CO_RETURN(calendars.bookings_, co_await Memory::OfBookings(world->mail(), account));
  ASSIGN_OR_CO_RETURN(std::vector<collections::Collection> all, co_await world->collections->List(account));
  for (collections::Collection& collection : all) {
    if (collection.key.kind != collections::Kind::kCalendar) continue;
    if (collection.key.is_default() || calendars.indexes_.empty()) calendars.main_ = collection;
    IndexPtr index = known;
    if (known == nullptr || known->mailbox().id != collection.mailbox.id) {
      ASSIGN_OR_CO_RETURN(index, co_await world->collections->Open(std::move(collection)));
    }
    calendars.indexes_.push_back(std::move(index));
  }
  co_return calendars;
}

Located OwnCalendars::FindByUid(std::string_view uid) const {
  for (const IndexPtr& index : indexes_) {
    if (collections::ObjectPtr object = index->FindByUid(uid)) return {index, std::move(object)};
  }
  return {};
}

Task<Result<IndexPtr>> OwnCalendars::FindDefault() const {
  const auto found = std::ranges::find_if(indexes_, [](const IndexPtr& index) { return index->key().is_default(); });
  if (found != indexes_.end()) co_return *found;
  collections::Key key{.kind = collections::Kind::kCalendar, .name = std::string(collections::kDefaultName)};
  CO_RETURN_IF_ERROR(co_await world_->collections->Find(account_, std::move(key)));
  co_return base::Error(Errc::kExists, "the default calendar has just been created");
}

vobject::itip::Room OwnCalendars::AsRoom(std::string_view uid, vobject::itip::AddressTest is_own) const {
  vobject::itip::Room room{
      .bookings = {}, .zone = collections::ZoneOf(main_), .now = world_->Now(), .is_own = std::move(is_own)};
  const auto is_booking = [&](const collections::Object& object) {
    return object.summary.schedule.span().end > room.now && object.summary.uid != uid;
  };
  for (const IndexPtr& index : indexes_) {
    for (const collections::ObjectPtr& object : index->Select(is_booking))
      room.bookings.push_back(object->summary.schedule);
  }
  return room;
}

void OwnCalendars::Guard(collections::Transaction* transaction) const {
  for (const IndexPtr& index : indexes_) {
    const auto is_same = [&](const collections::Edit& edit) { return edit.index->mailbox().id == index->mailbox().id; };
    if (std::ranges::none_of(transaction->edits, is_same)) transaction->edits.push_back({.index = index});
  }
  store::ValueChange booking = bookings_.Remember();
  if (std::ranges::count(transaction->values, booking.name, &store::ValueChange::name) == 0)
    transaction->values.push_back(std::move(booking));
}

Task<Result<vobject::itip::Meeting>> ReadMeeting(const World* world, Located located) {
  if (located.object == nullptr) co_return vobject::itip::Meeting();
  std::vector objects{located.object};
  ASSIGN_OR_CO_RETURN(const std::vector<collections::Content> read,
                      co_await ReadDespiteDamage(world->collections, located.calendar, std::move(objects)));
  if (read.front().object == nullptr || read.front().object->message_uid != located.object->message_uid)
    co_return base::Error(Errc::kExists, "the event has just been changed");
  if (IsDamaged(read.front())) co_return collections::DamagedObject();
  ASSIGN_OR_CO_RETURN(vobject::Component calendar, vobject::Parse(read.front().bytes));
  co_return vobject::itip::Meeting(std::move(calendar));
}

Result<collections::NewObject> MakeObject(std::string name, const vobject::Component& calendar) {
  std::string bytes = vobject::Write(calendar);
  auto object = vobject::ReadCalendarObject(bytes);
  if (!object) {
    const bool is_limit =
        object.error().flaw == vobject::Flaw::kTooLarge || object.error().flaw == vobject::Flaw::kTooManyAttendees;
    return base::Error(is_limit ? Errc::kLimit : Errc::kInvalid, object.error().message);
  }
  std::string tag = collections::EtagOf(bytes);
  return collections::NewObject{.name = std::move(name),
                                .bytes = std::move(bytes),
                                .summary = std::move(object->summary),
                                .schedule_tag = std::move(tag)};
}

}  // namespace scheduling
