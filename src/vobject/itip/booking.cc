#include "vobject/itip/booking.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace vobject::itip {
namespace {

base::Result<std::vector<Instance>> BusyInstances(const Schedule& schedule, Query* query) {
  ASSIGN_OR_RETURN(std::vector<Instance> instances, schedule.Instances(query));
  std::erase_if(instances, [](const Instance& one) { return one.busy == BusyType::kFree; });
  return instances;
}

// Both are ordered by their start.
void AddClashes(const std::vector<Instance>& wanted, const std::vector<Instance>& booked,
                std::set<std::size_t>* clashes) {
  auto next = booked.begin();
  for (const Instance& instance : wanted) {
    while (next != booked.end() && next->period.end <= instance.period.start) ++next;
    if (next != booked.end() && next->period.start < instance.period.end) clashes->insert(instance.component);
  }
}

// Returns the indexes of the calendar's components that have an instance while the room is booked.
base::Result<std::set<std::size_t>> FindClashes(const Component& calendar, const Room& room) {
  constexpr std::chrono::days kWindow{100};  // No rule has more than kInstancesMax in it.
  ASSIGN_OR_RETURN(const Schedule wanted, Schedule::Of(calendar));
  if (!wanted.is_exact()) return base::Error(base::Errc::kLimit, "the rule cannot be expanded");
  Time end = room.now;
  for (const Schedule& booking : room.bookings) end = std::max(end, std::min(booking.span().end, wanted.span().end));
  std::set<std::size_t> clashes;
  Query query{.range = {}, .floating = room.zone};
  for (Time start = std::max(room.now, wanted.span().start); start < end; start += kWindow) {
    query.range = {start, std::min<Time>(start + kWindow, end)};
    ASSIGN_OR_RETURN(const std::vector<Instance> instances, BusyInstances(wanted, &query));
    if (instances.empty()) continue;
    query.steps_left -= std::ssize(room.bookings);
    if (query.steps_left < 0) return base::Error(base::Errc::kLimit, "the room has too many bookings");
    for (const Schedule& booking : room.bookings) {
      ASSIGN_OR_RETURN(const std::vector<Instance> booked, BusyInstances(booking, &query));
      AddClashes(instances, booked, &clashes);
    }
  }
  return clashes;
}

// Returns the meeting's parts, with an end for an endless series. It is New Year, so a repeated import finds no change.
Parts EndAtHorizon(const Meeting& meeting, Time now) {
  namespace chrono = std::chrono;
  Parts parts = meeting.parts();
  const Component* const series = meeting.series();
  if (series == nullptr || series->Value("RRULE").empty() || !meeting.ContentOf(*series).essence.rule_end.empty())
    return parts;
  const std::optional<DateTime> start = meeting.zones().Read(series->Find("DTSTART"));
  if (!start) return parts;
  const chrono::year year = chrono::year_month_day(chrono::floor<chrono::days>(now)).year() + kBookingHorizon;
  const LocalTime end = chrono::local_days(year / 1 / 1);
  // RFC 5545 §3.3.10: UNTIL has the type of DTSTART.
  const std::string until = start->is_date ? FormatDate(end) : FormatLocal(end) + (start->zone ? "Z" : "");
  std::string& rule = parts.at(kSeries).Find("RRULE")->value;
  rule += (rule.ends_with(';') ? "UNTIL=" : ";UNTIL=") + until;
  return parts;
}

// TRANSP decides whether a stored part occupies the room. A meeting that leaves its attendees free still does.
void SetRoomAnswer(std::string_view answer, const Room& room, Component* part) {
  Property* const own = FindAttendee(part, room.is_own);
  if (own != nullptr) own->SetParameter("PARTSTAT", answer);
  part->Set("TRANSP", own == nullptr || answer == kDeclined ? "TRANSPARENT" : "OPAQUE");
}

bool HasRoomAnswer(const Component& part, const AddressTest& is_own, std::string_view answer) {
  const Property* const own = FindAttendee(part, is_own);
  return own != nullptr && AnswerOf(*own) == answer;
}

}  // namespace

Component Book(const Meeting& meeting, const Room& room) {
  Parts parts = EndAtHorizon(meeting, room.now);
  for (auto& [key, part] : parts) SetRoomAnswer(kAccepted, room, &part);
  Component calendar = Join(meeting.frame(), std::move(parts));
  const base::Result<std::set<std::size_t>> clashes = FindClashes(calendar, room);
  bool declines_again = false;
  std::size_t index = meeting.frame().components.size();
  for (const auto& [key, former] : meeting.parts()) {
    if (!clashes || clashes->contains(index)) {
      SetRoomAnswer(kDeclined, room, &calendar.components[index]);
      declines_again = declines_again || HasRoomAnswer(former, room.is_own, kDeclined);
    }
    index += 1;
  }
  for (Component& part : calendar.components) {
    Property* const organizer = part.Find("ORGANIZER");
    if (declines_again && organizer != nullptr) organizer->SetParameter("SCHEDULE-FORCE-SEND", "REPLY");
  }
  return calendar;
}

std::optional<Version> FloorOfRoom(std::optional<Version> floor, const Meeting& sent, const AddressTest& is_own) {
  const auto asks = [&is_own](const auto& keyed) { return HasRoomAnswer(keyed.second, is_own, kNeedsAction); };
  if (floor && std::ranges::any_of(sent.parts(), asks)) floor->sequence = 0;
  return floor;
}

std::optional<Component> BookAsAnswered(const Meeting& meeting, const Room& room) {
  Parts parts = EndAtHorizon(meeting, room.now);
  for (auto& [key, part] : parts) {
    if (const Property* const own = FindAttendee(part, room.is_own)) SetRoomAnswer(AnswerOf(*own), room, &part);
  }
  Component calendar = Join(meeting.frame(), std::move(parts));
  const base::Result<std::set<std::size_t>> clashes = FindClashes(calendar, room);
  return clashes && clashes->empty() ? std::optional(std::move(calendar)) : std::nullopt;
}

}  // namespace vobject::itip
