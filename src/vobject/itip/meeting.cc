#include "vobject/itip/meeting.h"

#include <algorithm>
#include <charconv>
#include <utility>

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

bool IsEndOfRule(std::string_view rule_part) {
  return mail::StartsWithIgnoreCase(rule_part, "UNTIL=") || mail::StartsWithIgnoreCase(rule_part, "COUNT=");
}

// Clients write an unchanged rule in their own order, and with or without its defaults.
std::set<std::string> PatternOf(std::string_view rule) {
  std::set<std::string> pattern;
  const std::string upper = mail::UpperAscii(rule);
  for (const std::string_view part : SplitValue(upper, ';')) {
    if (part.empty() || IsEndOfRule(part) || part == "INTERVAL=1" || part.starts_with("WKST=")) continue;
    const std::string name(part.substr(0, part.find('=') + 1));
    for (const std::string_view value : SplitValue(part.substr(name.size()), ','))
      pattern.insert(name + std::string(value));
  }
  return pattern;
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

bool IsCancelled(const Component& part) {
  return part.Has("STATUS", "CANCELLED");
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

const Component* Meeting::Derive(InstanceKey key) const {
  if (key == kSeries || !parts_.contains(kSeries)) return nullptr;
  if (const auto known = derived_.find(key); known != derived_.end()) return &known->second;
  if (!source_) {
    Component calendar = frame_;
    for (const auto& [own_key, part] : parts_) {
      if (own_key == kSeries || part.Find("RECURRENCE-ID")->FindParameter("RANGE") != nullptr)
        calendar.components.push_back(part);
    }
    source_ = {calendar, Schedule::Of(calendar).value_or(Schedule()), kDerivedBytesMax / Write(calendar).size()};
  }
  const std::optional<Instance> instance = source_->schedule.Find({.local = Zone().ToLocal(*key), .zone = Zone()});
  if (!instance) return nullptr;
  is_exhausted_ = derived_.size() == source_->copies_max;
  return is_exhausted_ ? nullptr : &derived_.emplace(key, MakeOverride(source_->calendar, *instance)).first->second;
}

Content Meeting::ContentOf(const Component& part) const {
  Content content{.essence = {.times = TimesOf(part),
                              .rule_end = {},
                              .extra_dates = DatesOf(part, "RDATE"),
                              .is_cancelled = IsCancelled(part),
                              .organizer = AddressOf(organizer())},
                  .texts = {}};
  for (const std::string_view rule_part : SplitValue(part.Value("RRULE"), ';')) {
    if (IsEndOfRule(rule_part)) content.essence.rule_end = rule_part;
  }
  for (const std::string_view name : {"SUMMARY", "LOCATION", "DESCRIPTION", "URL", "CONFERENCE", "ATTACH"}) {
    std::string& text = content.texts.emplace_back();
    for (const Property* const property : part.FindAll(name)) text += UnescapeText(property->value);
  }
  // Clients add and drop the default values of these two.
  content.texts.emplace_back(part.Has("CLASS", "PUBLIC") ? "" : part.Value("CLASS"));
  content.texts.emplace_back(part.Has("STATUS", "CONFIRMED") || part.name == "VTODO" ? "" : part.Value("STATUS"));
  return content;
}

Times Meeting::TimesOf(const Component& part) const {
  Times times{.start = {}, .end = {}, .pattern = PatternOf(part.Value("RRULE"))};
  const std::optional<DateTime> start = zones_.Read(part.Find("DTSTART"));
  const std::optional<DateTime> end = zones_.Read(part.Find(part.name == "VTODO" ? "DUE" : "DTEND"));
  if (start) {
    times.start = start->ToUtc();
    const Duration usual{.nominal = std::chrono::days(start->is_date ? 1 : 0)};  // RFC 5545 §3.6.1.
    times.end = ParseDuration(part.Value("DURATION")).value_or(usual).After(*start);
  }
  if (end) times.end = end->ToUtc();
  return times;
}

std::set<Time> Meeting::ExcludedDates() const {
  return series() == nullptr ? std::set<Time>() : DatesOf(*series(), "EXDATE");
}

std::set<Time> Meeting::DatesOf(const Component& part, std::string_view property) const {
  std::set<Time> dates;
  for (const Property* const list : part.FindAll(property)) {
    const std::optional<Zone> zone = zones_.Find(list->ParameterValue("TZID"));
    for (const std::string_view value : SplitValue(list->value, ',')) {
      const std::optional<DateTime> date = ParseDateTime(value.substr(0, value.find('/')));
      if (date) dates.insert(date->ToUtc(zone && !date->is_date ? *zone : Zone()));
    }
  }
  return dates;
}

bool Meeting::FollowsSeries(InstanceKey key) const {
  const Component* const usual = Derive(key);
  if (usual == nullptr || ContentOf(*usual) != ContentOf(parts_.at(key))) return false;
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

void KeepAnsweredInstances(const Meeting& before, const Meeting& after, Parts* parts) {
  if (before.series() == nullptr || after.series() == nullptr) return;
  if (before.TimesOf(*before.series()) != after.TimesOf(*after.series())) return;
  for (const auto& [key, part] : before.parts()) {
    if (parts->contains(key) || !before.FollowsSeries(key)) continue;
    if (const Component* const instance = after.Derive(key)) parts->emplace(key, *instance);
  }
}

}  // namespace vobject::itip
