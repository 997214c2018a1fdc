#include "vobject/files/calendar_file.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/text.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "vobject/limits.h"
#include "vobject/time/zones.h"

namespace vobject {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kTimeProperties[] = {"DTSTART", "DTEND", "DUE", "RECURRENCE-ID", "EXDATE", "RDATE"};
constexpr std::size_t kZoneBytesMax = 64u << 10;  // A zone with its whole history has about 10 kB.

// What the items of a file share.
struct CalendarFile {
  Blocks found;
  CalendarHints hints;
  std::map<std::pair<std::size_t, std::string>, const Block*> zones;  // By calendar and TZID.
};

bool IsFromReadpst(const Component& calendar) {
  return calendar.Value("PRODID").starts_with("LibPST");
}

// Google writes times in UTC, and means the wall clock of the calendar's zone. That matters only for a series, which
// would otherwise move by an hour when the clocks change. Floating times belong to that zone too.
void MoveIntoZone(const std::string& name, const Zone& zone, bool is_series, Property* property) {
  if (property->FindParameter("TZID") != nullptr) return;
  std::string values;
  for (const std::string_view value : SplitValue(property->value, ',')) {
    const std::optional<DateTime> time = ParseDateTime(value);
    if (!time || time->is_date || (time->zone && !is_series)) return;
    values += (values.empty() ? "" : ",") + FormatLocal(time->zone ? zone.ToLocal(time->ToUtc()) : time->local);
  }
  property->value = std::move(values);
  property->SetParameter("TZID", name);
}

void MendTimes(const std::string& zone_name, bool is_series, Component* event) {
  const std::optional<Zone> zone = Zone::Named(zone_name);
  for (Property& property : event->properties) {
    if (std::ranges::count(kTimeProperties, property.name) == 0) continue;
    const std::optional<DateTime> first = ParseDateTime(SplitValue(property.value, ',').front());
    if (first && first->is_date) property.SetParameter("VALUE", "DATE");
    if (zone) MoveIntoZone(zone_name, *zone, is_series, &property);
  }
}

// Returns the day that begins at this time.
std::optional<std::string> DayBeginningAt(std::string_view utc, const Zone& zone) {
  const std::optional<Time> time = ParseUtc(utc);
  if (!time) return std::nullopt;
  const LocalTime local = zone.ToLocal(*time);
  return local == std::chrono::floor<std::chrono::days>(local) ? std::optional(FormatDate(local)) : std::nullopt;
}

// Its rules end with BYSETPOS and BYDAY, if they have those.
void MendReadpstRule(std::string* rule) {
  // It leaves Saturday out.
  if (rule->contains("BYSETPOS=") && !rule->contains("BYDAY=")) *rule += ";BYDAY=SA";
  // Outlook's fifth week is the last ([MS-OXOCAL] §2.2.1.44.1).
  constexpr std::string_view kFifth = "BYSETPOS=5";
  if (rule->contains(kFifth)) rule->replace(rule->find(kFifth), kFifth.size(), "BYSETPOS=-1");
  // It separates the days by semicolons.
  if (rule->contains("BYDAY=")) std::ranges::replace(rule->begin() + rule->find("BYDAY="), rule->end(), ';', ',');
}

void MendReadpstEvent(const CalendarHints& hints, Component* event) {
  if (!hints.has_no_private_events) event->Set("CLASS", "PRIVATE");
  event->Remove("DTSTAMP");  // It is the time of readpst's run.
  event->Remove("LAST-MOD");
  if (event->Has("CATEGORIES", "NONE")) event->Remove("CATEGORIES");
  if (Property* const rule = event->Find("RRULE")) MendReadpstRule(&rule->value);
  // It writes an all-day event as the times of two midnights.
  const Zone zone = Zone::Named(hints.zone).value_or(Zone());
  const std::optional<std::string> first_day = DayBeginningAt(event->Value("DTSTART"), zone);
  const std::optional<std::string> end_day = DayBeginningAt(event->Value("DTEND"), zone);
  if (!first_day || !end_day || first_day == end_day) return;
  event->Set("DTSTART", *first_day);
  event->Set("DTEND", *end_day);
}

Result<Component> ReadEvent(const CalendarFile& file, const Block& block, bool has_overrides) {
  const Component& calendar = file.found.calendars[block.calendar];
  if (!IsEventOrTask(block.head)) return Error(Errc::kInvalid, "it is neither an event nor a task");
  // These have only a part of the event, and would take the place of the whole.
  if (calendar.Has("METHOD", "REPLY") || calendar.Has("METHOD", "CANCEL") || calendar.Has("METHOD", "COUNTER"))
    return Error(Errc::kInvalid, "it answers or cancels an invitation, and is not an event");
  ASSIGN_OR_RETURN(Component event, ReadBlock(block));
  const std::string zone = calendar.Value("X-WR-TIMEZONE").empty() ? file.hints.zone : calendar.Text("X-WR-TIMEZONE");
  // readpst's UID is a position in the PST file, which another file gives to another event.
  const std::string_view uid = IsFromReadpst(calendar) ? "" : block.head.Value("UID");
  event.Set("UID", uid.empty() ? DeriveUid(event) : std::string(uid));
  if (IsFromReadpst(calendar)) MendReadpstEvent(file.hints, &event);
  if (event.Find("DTSTAMP") == nullptr)
    event.Add("DTSTAMP", FormatUtc(ParseUtc(event.Value("CREATED")).value_or(Time())));
  MendTimes(zone, has_overrides || event.Find("RRULE") != nullptr, &event);
  return event;
}

// A zone that the file lacks is described from the system's data.
Result<Component> FindZone(const CalendarFile& file, std::size_t calendar, const std::string& name, Time from) {
  if (const auto defined = file.zones.find({calendar, name}); defined != file.zones.end()) {
    if (Result<Component> zone = ReadBlock(*defined->second)) return zone;
  }
  if (std::optional<Component> zone = DescribeZone(name, from)) return *std::move(zone);
  return Error(Errc::kInvalid,
               fmt::format("its time zone \"{}\" is unknown, and the file has no valid VTIMEZONE for it",
                           base::CutText(name, 100)));
}

Result<Component> MakeObject(const CalendarFile& file, const std::vector<const Block*>& blocks) {
  constexpr std::size_t kZonesMax = 32;
  struct ZoneUse {
    std::size_t calendar = 0;
    Time from = kDistantFuture;
  };
  std::vector<Component> events;
  std::map<std::string, ZoneUse> used;
  std::size_t size_bytes = 0;
  for (const Block* const block : blocks) {
    size_bytes += block->text.size();
    if (size_bytes > kObjectBytesMax) return Error(Errc::kLimit, "it is larger than 1 MiB");
    ASSIGN_OR_RETURN(Component event, ReadEvent(file, *block, blocks.size() > 1));
    for (const Property& property : event.properties) {
      if (property.ParameterValue("TZID").empty()) continue;
      const DateTime time = ParseDateTime(SplitValue(property.value, ',').front()).value_or(DateTime());
      ZoneUse& use = used[std::string(property.ParameterValue("TZID"))];
      use = {.calendar = block->calendar, .from = std::min(use.from, time.ToUtc())};
    }
    events.push_back(std::move(event));
  }
  if (used.size() > kZonesMax) return Error(Errc::kLimit, "it has too many time zones");
  Component object = NewCalendar();
  for (const auto& [name, use] : used) {
    ASSIGN_OR_RETURN(object.components.emplace_back(), FindZone(file, use.calendar, name, use.from));
  }
  std::ranges::move(events, std::back_inserter(object.components));
  return object;
}

// Of two versions of an instance, the greater one counts (RFC 5546 §2.1.5).
std::pair<int, Time> SequenceAndStampOf(const Component& event) {
  return {base::ParseNumber<int>(event.Value("SEQUENCE")).value_or(0),
          ParseUtc(event.Value("DTSTAMP")).value_or(Time())};
}

// Overrides have versions of their own, which say nothing about the series.
std::optional<std::pair<int, Time>> VersionOfSeries(std::string_view object) {
  const Component calendar = Parse(object).value_or(Component());
  for (const Component& event : calendar.components) {
    if (IsEventOrTask(event) && event.Find("RECURRENCE-ID") == nullptr) return SequenceAndStampOf(event);
  }
  return std::nullopt;
}

// The blocks of one object, by their RECURRENCE-ID, so the series comes first.
using Instances = std::map<std::string_view, const Block*>;

// Keeps the newer version of an instance. Errors: kInvalid (two that differ are equally new).
Result<> AddInstance(const Block& block, Instances* instances) {
  const Block*& known = (*instances)[block.head.Value("RECURRENCE-ID")];
  const auto version = SequenceAndStampOf(block.head);
  if (known == nullptr || version > SequenceAndStampOf(known->head)) known = &block;
  if (version < SequenceAndStampOf(known->head) || mail::Trim(block.text) == mail::Trim(known->text)) return {};
  return RepeatsUid(known->line);
}

}  // namespace

Result<FileContents> ReadCalendarFile(Blocks found, const CalendarHints& hints) {
  const auto file = std::make_shared<CalendarFile>(CalendarFile{std::move(found), hints, {}});
  FileContents contents;
  for (const Component& calendar : file->found.calendars) {
    if (calendar.Has("VERSION", "1.0"))
      return Error(Errc::kInvalid, "it is a vCalendar 1.0 (.vcs); export the calendar as iCalendar (.ics)");
    if (contents.name.empty()) contents.name = calendar.Text("X-WR-CALNAME");
    if (contents.color.empty()) contents.color = calendar.Text("X-APPLE-CALENDAR-COLOR");
  }
  std::vector<Instances> objects;
  std::map<std::string_view, std::size_t> by_uid;
  for (const Block& block : file->found.blocks) {
    if (block.head.name == "VTIMEZONE") {
      if (block.text.size() <= kZoneBytesMax) file->zones.insert({{block.calendar, block.head.Text("TZID")}, &block});
      continue;
    }
    const std::string_view uid = block.head.Value("UID");
    const bool stands_alone = uid.empty() || IsFromReadpst(file->found.calendars[block.calendar]);
    const std::size_t index = stands_alone ? objects.size() : by_uid.emplace(uid, objects.size()).first->second;
    if (index == objects.size()) objects.emplace_back();
    if (const Result<> added = AddInstance(block, &objects[index]); !added)
      contents.items.push_back({block.line, [error = added.error()]() -> Result<Component> { return Error(error); }});
  }
  for (const Instances& instances : objects) {
    std::vector<const Block*> blocks;
    for (const auto& [recurrence_id, block] : instances) blocks.push_back(block);
    contents.items.push_back({blocks.front()->line, [file, blocks] { return MakeObject(*file, blocks); }});
  }
  return contents;
}

bool IsOlderVersion(std::string_view object, std::string_view other) {
  const auto version = VersionOfSeries(object);
  return version.has_value() && version < VersionOfSeries(other);
}

}  // namespace vobject
