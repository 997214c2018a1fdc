#include "scheduling/busy_time.h"

#include <algorithm>
#include <map>
#include <utility>

#include "scheduling/roster.h"
#include "vobject/itip/meeting.h"

namespace scheduling {

using async::Task;
using base::Result;
using vobject::BusyPeriod;

namespace {

Task<Result<bool>> HasDeclined(Roster* roster, store::AccountId account, const vobject::Instance* instance) {
  std::vector<std::string> addresses;
  for (const std::string& uri : instance->declined) addresses.push_back(vobject::itip::AddressOfUri(uri));
  CO_RETURN_IF_ERROR(co_await roster->Add(addresses));
  co_return std::ranges::any_of(addresses, [&](const std::string& one) { return roster->IdOfOwner(one) == account; });
}

Task<Result<bool>> IsMovedByItsUser(const World* world, collections::IndexPtr calendar, const MovedMeeting* moved) {
  const collections::ObjectPtr object = moved->uid.empty() ? nullptr : calendar->FindByUid(moved->uid);
  if (object == nullptr) co_return false;
  if (calendar->account() == moved->user) co_return true;
  const auto contents = co_await world->collections->Read(std::move(calendar), std::vector(1, object));
  if (!contents && contents.error().code() == base::Errc::kCorrupt) co_return false;
  CO_RETURN_IF_ERROR(contents);
  const vobject::Component root = vobject::Parse(contents->front().bytes).value_or(vobject::Component());
  const auto event = std::ranges::find_if(root.components, [](const auto& one) { return one.Find("ORGANIZER"); });
  if (event == root.components.end()) co_return false;
  const std::string organizer = vobject::itip::AddressOf(event->Find("ORGANIZER"));
  Roster roster(world);
  CO_RETURN_IF_ERROR(co_await roster.Add({organizer}));
  co_return roster.IdOfOwner(organizer) == moved->user;
}

Task<Result<std::vector<BusyPeriod>>> FindBusyTimeIn(const World* world, collections::IndexPtr calendar,
                                                     vobject::Query* query, const MovedMeeting* moved) {
  ASSIGN_OR_CO_RETURN(const bool is_moved, co_await IsMovedByItsUser(world, calendar, moved));
  const auto is_near = [&](const collections::Object& one) {
    return one.summary.schedule.span().Overlaps(query->range) && !(is_moved && one.summary.uid == moved->uid);
  };
  Roster roster(world);
  std::vector<BusyPeriod> periods;
  for (const collections::ObjectPtr& object : calendar->Select(is_near)) {
    const Result<std::vector<vobject::Instance>> instances = object->summary.schedule.Instances(query);
    // One absurd event must not hide all others.
    if (!instances && query->steps_left >= 0) continue;
    CO_RETURN_IF_ERROR(instances);
    std::map<std::size_t, bool> is_declined;  // By component, since a series has one list for all its instances.
    for (const vobject::Instance& instance : *instances) {
      if (!instance.declined.empty() && !is_declined.contains(instance.component)) {
        ASSIGN_OR_CO_RETURN(is_declined[instance.component],
                            co_await HasDeclined(&roster, calendar->account(), &instance));
      }
      if (!is_declined[instance.component]) periods.push_back({instance.period, instance.busy});
    }
  }
  co_return periods;
}

}  // namespace

Task<Result<std::vector<BusyPeriod>>> FindBusyTime(const World* world, std::vector<collections::Collection> calendars,
                                                   vobject::Query* query, MovedMeeting moved) {
  std::vector<BusyPeriod> all;
  for (collections::Collection& calendar : calendars) {
    if (calendar.properties.is_transparent) continue;
    query->floating = collections::ZoneOf(calendar);
    ASSIGN_OR_CO_RETURN(collections::IndexPtr index, co_await world->collections->Open(std::move(calendar)));
    ASSIGN_OR_CO_RETURN(const std::vector<BusyPeriod> periods,
                        co_await FindBusyTimeIn(world, std::move(index), query, &moved));
    all.insert(all.end(), periods.begin(), periods.end());
  }
  co_return all;
}

}  // namespace scheduling
