#include "vobject/itip/meeting.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "vobject/expand.h"
#include "vobject/object.h"

namespace vobject::itip {
namespace {

constexpr std::size_t kDerivedBytesMax = 4 * kObjectBytesMax;

// The organizer is copied into every part, so a huge one would multiply.
void Shorten(Property* organizer) {
  constexpr std::size_t kOrganizerBytesMax = 1000;
  std::string line;
  AppendContentLine(*organizer, &line);
  if (line.size() > kOrganizerBytesMax)
    *organizer = {.name = organizer->name, .value = "mailto:" + AddressOf(organizer)};
}

// Clients reorder lists, and change line ends and the blanks around them.
std::string ComparableText(const Component& part, std::string_view name) {
  std::set<std::string> texts;
  for (const Property* const property : part.FindAll(name)) {
    std::string text;
    for (const char c : UnescapeText(property->value)) {
      if (!mail::IsSpace(c) || !text.ends_with(' ')) text += mail::IsSpace(c) ? ' ' : c;
    }
    texts.emplace(mail::Trim(text));
  }
  texts.erase(std::string());
  return fmt::to_string(fmt::join(texts, "\n"));
}

}  // namespace

bool IsUser(const Property& property) {
  return property.name == "ORGANIZER" || property.name == "ATTENDEE";
}

std::string AddressOfUri(std::string_view uri) {
  constexpr std::string_view kScheme = "mailto:";
  if (!mail::StartsWithIgnoreCase(uri, kScheme)) return {};
  const auto address =
      mail::Address::Parse(mail::Trim(uri.substr(kScheme.size())), {.utf8 = true, .underscores = true});
  return address ? address->CanonicalKey() : std::string();
}

// Apple's programs name a user by a URN or a URL, and give the address as EMAIL (RFC 7986 §6.2).
std::string AddressOf(const Property* user) {
  if (user == nullptr) return {};
  std::string address = AddressOfUri(user->value);
  return address.empty() ? AddressOfUri(std::string("mailto:").append(user->ParameterValue("EMAIL"))) : address;
}

Attendees AttendeesOf(const Component& part) {
  Attendees attendees;
  for (const Property* const attendee : part.FindAll("ATTENDEE")) attendees.emplace(AddressOf(attendee), attendee);
  attendees.erase(std::string());
  return attendees;
}

const Property* FindAttendee(const Component& part, const AddressTest& is_wanted) {
  const auto found = std::ranges::find_if(
      part.properties, [&](const Property& one) { return one.name == "ATTENDEE" && is_wanted(AddressOf(&one)); });
  return found == part.properties.end() ? nullptr : &*found;
}

Property* FindAttendee(Component* part, const AddressTest& is_wanted) {
  return const_cast<Property*>(FindAttendee(*part, is_wanted));
}

std::string AnswerOf(const Property& attendee) {
  const std::string_view answer = attendee.ParameterValue("PARTSTAT");
  return mail::UpperAscii(answer.empty() ? kNeedsAction : answer);
}

bool IsScheduledByServer(const Property& user) {
  return user.FindParameter("SCHEDULE-AGENT") == nullptr || user.HasParameter("SCHEDULE-AGENT", "SERVER");
}

void CopyParameter(std::string_view name, const Property* from, Property* to) {
  if (from != nullptr && from->FindParameter(name) != nullptr)
    return to->SetParameter(name, from->ParameterValue(name));
  to->RemoveParameter(name);
}

Time StampOf(const Property* user, std::string_view parameter) {
  return user == nullptr ? kDistantPast : ParseUtc(user->ParameterValue(parameter)).value_or(kDistantPast);
}

Version VersionOf(const Component& part) {
  std::uint32_t sequence = 0;
  const std::string_view text = part.Value("SEQUENCE");
  std::from_chars(text.data(), text.data() + text.size(), sequence);
  const Time received = StampOf(part.Find("ORGANIZER"), kReceivedParameter);
  return {sequence, received != kDistantPast ? received : ParseUtc(part.Value("DTSTAMP")).value_or(kDistantPast)};
}

void SetSequence(std::int64_t sequence, Component* part) {
  if (VersionOf(*part).sequence != sequence) part->Set("SEQUENCE", std::to_string(sequence));
}

std::int64_t AskedAt(const Component& part, std::int64_t otherwise) {
  const std::optional<std::uint32_t> sequence = base::ParseNumber<std::uint32_t>(part.Value(kAskedProperty));
  return sequence ? *sequence : otherwise;
}

bool IsCancelled(const Component& part) {
  return part.Has("STATUS", "CANCELLED");
}

bool Repeats(const Component& part) {
  return part.Find("RECURRENCE-ID") == nullptr && (!part.Value("RRULE").empty() || part.Find("RDATE") != nullptr);
}

void RemovePrivateParts(Component* part) {
  std::erase_if(part->components, [](const Component& child) { return child.name == "VALARM"; });
  for (Property& property : part->properties) {
    std::erase_if(property.parameters, [](const Parameter& parameter) {
      return parameter.name.starts_with("SCHEDULE-") || parameter.name.starts_with("X-POSTHORN-");
    });
  }
}

Component Join(Component frame, Parts parts) {
  for (auto& [key, part] : parts) frame.components.push_back(std::move(part));
  return frame;
}

std::optional<Slot> ParseSlot(std::string_view start, std::string_view end) {
  const std::optional<DateTime> first = ParseDateTime(start);
  const std::optional<DateTime> last = ParseDateTime(end);
  const auto is_plain = [](const DateTime& one) { return one.is_date || one.zone.has_value(); };
  if (!first || !last || !is_plain(*first) || !is_plain(*last)) return std::nullopt;
  if (first->is_date != last->is_date || last->local < first->local) return std::nullopt;
  return Slot{first->ToUtc(), last->ToUtc(), first->is_date};
}

bool Times::Includes(const Times& next) const {
  if (*this == next) return true;
  return start && next.start && *end - *start == *next.end - *next.start && rule.Includes(next.rule);
}

bool Times::operator==(const Times& other) const {
  return start == other.start && end == other.end && rule.WithoutEnd() == other.rule.WithoutEnd();
}

Meeting::Meeting(Component calendar) : zones_(calendar), frame_(std::move(calendar)) {
  for (Component& child : std::exchange(frame_.components, {})) {
    if (IsEventOrTask(child)) {
      const InstanceKey key = KeyOf(child);
      parts_.emplace(key, std::move(child));
    } else {
      frame_.components.push_back(std::move(child));
    }
  }
  for (auto& [key, part] : parts_) {
    Property* const found = part.Find("ORGANIZER");
    if (found != nullptr) Shorten(found);
    if (found != nullptr && !organizer_) organizer_ = *found;
  }
}

InstanceKey Meeting::KeyOf(const Component& part) const {
  const std::optional<DateTime> id = zones_.Read(part.Find("RECURRENCE-ID"));
  if (!id) return kSeries;
  // Exchange names an instance of an all-day series by its local midnight.
  const std::optional<DateTime> start = zones_.Read(part.Find("DTSTART"));
  const bool means_date = start && start->is_date && id->local == std::chrono::floor<std::chrono::days>(id->local);
  return means_date ? Zone().ToUtc(id->local) : id->ToUtc();
}

std::vector<std::string> Meeting::ListAddresses() const {
  std::set<std::string> addresses;
  for (const auto& [key, part] : parts_) {
    for (const Property& property : part.properties) {
      if (IsUser(property)) addresses.insert(AddressOf(&property));
    }
  }
  addresses.erase(std::string());
  return {addresses.begin(), addresses.end()};
}

const Property* Meeting::FindAttendee(const AddressTest& is_wanted) const {
  for (const auto& [key, part] : parts_) {
    if (const Property* const found = itip::FindAttendee(part, is_wanted)) return found;
  }
  return nullptr;
}

const Component* Meeting::At(InstanceKey key) const {
  const auto found = parts_.find(key);
  return found != parts_.end() ? &found->second : Derive(key);
}

std::optional<Instance> Meeting::FindInSeries(InstanceKey key) const {
  if (key == kSeries || !parts_.contains(kSeries)) return std::nullopt;
  if (!source_) {
    Component calendar = frame_;
    for (const auto& [own_key, part] : parts_) {
      if (own_key == kSeries || part.Find("RECURRENCE-ID")->FindParameter("RANGE") != nullptr)
        calendar.components.push_back(part);
    }
    source_ = {calendar, Schedule::Of(calendar).value_or(Schedule()), kDerivedBytesMax / Write(calendar).size()};
  }
  return source_->schedule.Find({.local = Zone().ToLocal(*key), .zone = Zone()});
}

const Component* Meeting::Derive(InstanceKey key) const {
  if (const auto known = derived_.find(key); known != derived_.end()) return &known->second;
  const std::optional<Instance> instance = FindInSeries(key);
  if (!instance) return nullptr;
  is_exhausted_ = derived_.size() == source_->copies_max;
  if (is_exhausted_) return nullptr;
  Component& part = derived_.emplace(key, MakeOverride(source_->calendar, *instance)).first->second;
  for (Property* const attendee : part.FindAll("ATTENDEE")) attendee->RemoveParameter(kFormerAnswersParameter);
  return &part;
}

const Component* Meeting::FindUnmoved(InstanceKey key, const Times& times) const {
  const Component* old = At(key);
  if (old != nullptr && TimesOf(*old).Includes(times)) return old;
  // A series that moves gives new keys also to the dates that stay where they are.
  if (key != kSeries && times.start) {
    if (keys_by_start_.empty()) {
      for (const auto& [own_key, part] : parts_) {
        if (own_key == kSeries) continue;
        InstanceKey& known = keys_by_start_.emplace(TimesOf(part).start, own_key).first->second;
        if (IsCancelled(parts_.at(known))) known = own_key;
      }
    }
    const auto found = keys_by_start_.find(times.start);
    const InstanceKey former = found != keys_by_start_.end() ? found->second : times.start;
    // A date that is moved to the usual time of another date must not get that one's answers.
    if (old != nullptr && former == times.start) return nullptr;
    old = At(former);
    if (old != nullptr && TimesOf(*old).Includes(times)) return old;
  }
  return nullptr;
}

Content Meeting::ContentOf(const Component& part) const {
  Content content{.essence = {.times = TimesOf(part),
                              .rule_end = {},
                              .extra_dates = DatesOf(part, "RDATE"),
                              .is_cancelled = IsCancelled(part),
                              .organizer = AddressOf(organizer())},
                  .texts = {},
                  .is_private = HasPrivateClass(part)};
  if (content.essence.times.rule.has_end()) content.essence.rule_end = content.essence.times.rule;
  // Some clients repeat DTSTART as an RDATE.
  content.essence.extra_dates.erase(content.essence.times.start.value_or(kDistantPast));
  for (const std::string_view name : {"SUMMARY", "LOCATION", "DESCRIPTION", "URL", "CONFERENCE", "ATTACH"})
    content.texts.push_back(ComparableText(part, name));
  // Clients add and drop STATUS:CONFIRMED.
  content.texts.emplace_back(part.Has("STATUS", "TENTATIVE") ? kTentative : "");
  return content;
}

Times Meeting::TimesOf(const Component& part) const {
  Times times;
  const std::optional<DateTime> start = zones_.Read(part.Find("DTSTART"));
  const std::optional<DateTime> end = zones_.Read(part.Find(part.name == "VTODO" ? "DUE" : "DTEND"));
  if (start) {
    times.start = start->ToUtc();
    const Duration usual{.nominal = std::chrono::days(start->is_date ? 1 : 0)};  // RFC 5545 §3.6.1.
    times.end = ParseDuration(part.Value("DURATION")).value_or(usual).After(*start);
  }
  if (end) times.end = end->ToUtc();
  // Some clients repeat a task from its DUE, and some copy the rule into overrides.
  const Property* const first = part.Find(start ? "DTSTART" : "DUE");
  if (first != nullptr && (start || end) && part.Find("RECURRENCE-ID") == nullptr)
    times.rule = Repetition(part.Value("RRULE"), start ? *start : *end, first->ParameterValue("TZID"));
  return times;
}

std::optional<Slot> Meeting::SlotOf(const Component& part) const {
  const std::optional<DateTime> start = zones_.Read(part.Find("DTSTART"));
  if (!start || part.name != "VEVENT") return std::nullopt;
  return Slot{start->ToUtc(), std::max(start->ToUtc(), *TimesOf(part).end), start->is_date};
}

void Meeting::MoveTo(const Slot& slot, Component* part) const {
  const std::optional<DateTime> old = zones_.Read(part->Find("DTSTART"));
  const std::string tzid(old ? part->Find("DTSTART")->ParameterValue("TZID") : "");
  const Zone zone = old && old->zone ? *old->zone : Zone();
  const bool is_local = !slot.is_date && old && !old->is_date && (!tzid.empty() || !old->zone);
  part->Remove("DURATION");
  for (const auto& [name, time] : {std::pair("DTSTART", slot.start), std::pair("DTEND", slot.end)}) {
    Property& property = part->Set(name, slot.Format(time));
    if (slot.is_date) property.SetParameter("VALUE", "DATE");
    // The second of two equal wall-clock times can only be written in UTC.
    if (!is_local || zone.ToUtc(zone.ToLocal(time)) != time) continue;
    property.value = FormatLocal(zone.ToLocal(time));
    if (!tzid.empty()) property.SetParameter("TZID", tzid);
  }
}

bool Meeting::HasUsualTime(InstanceKey key, const Component& part) const {
  const std::optional<Instance> usual = FindInSeries(key);
  if (!usual) return false;
  const Times times = TimesOf(part);
  return times.end == usual->period.end && times.start.value_or(usual->period.start) == usual->period.start;
}

bool Meeting::TakesPlace(const Component& part) const {
  return !IsCancelled(part) && (series() == nullptr || !IsCancelled(*series()));
}

std::set<Time> Meeting::ExcludedDates() const {
  return series() == nullptr ? std::set<Time>() : DatesOf(*series(), "EXDATE");
}

std::set<Time> Meeting::DatesOf(const Component& part, std::string_view property) const {
  std::set<Time> dates;
  const std::optional<DateTime> start = zones_.Read(part.Find("DTSTART"));
  for (const Property* const list : part.FindAll(property)) {
    const std::optional<Zone> zone = zones_.Find(list->ParameterValue("TZID"));
    for (const std::string_view value : SplitValue(list->value, ',')) {
      const std::optional<DateTime> date = ParseDateTime(value.substr(0, value.find('/')), zone);
      if (date) dates.insert((start ? AlignWithStart(*date, *start) : *date).ToUtc());
    }
  }
  return dates;
}

bool Meeting::FollowsSeries(InstanceKey key) const {
  const Component* const usual = Derive(key);
  if (usual == nullptr) return false;
  const Content series = ContentOf(*usual);
  const Content own = ContentOf(parts_.at(key));
  if (series.essence != own.essence || series.texts != own.texts) return false;
  const auto address = [](const auto& attendee) { return attendee.first; };
  return std::ranges::equal(AttendeesOf(*usual), AttendeesOf(parts_.at(key)), {}, address, address);
}

bool Meeting::IsOver(Time now) const {
  if (parts_.empty()) return true;
  // A day is over only when it has ended everywhere, because a room in the west stays booked until then.
  static const Zone westernmost = Zone::Named("Etc/GMT+12").value_or(Zone());
  Query future{.range = {.start = now}, .floating = westernmost};
  const base::Result<Schedule> schedule = Schedule::Of(Join(frame_, parts_));
  return parts_.begin()->second.name == "VEVENT" && schedule && !schedule->Overlaps(&future);
}

Component FrameFor(const Meeting& next, const Meeting& stored) {
  Component frame = stored.parts().empty() ? NewCalendar() : stored.frame();
  std::set<std::string_view> known;
  for (const Component& zone : stored.frame().components) known.insert(zone.Value("TZID"));
  for (const Component& zone : next.frame().components) {
    if (zone.name == "VTIMEZONE" && known.insert(zone.Value("TZID")).second) frame.components.push_back(zone);
  }
  return frame;
}

}  // namespace vobject::itip
