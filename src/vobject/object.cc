#include "vobject/object.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "vobject/limits.h"

namespace vobject {
namespace {

constexpr std::size_t kSubjectBytesMax = 200;

// These say when an event or a task takes place, and whether its time is busy.
constexpr std::array<std::string_view, 13> kTimeProperties = {
    "DTSTART", "DTEND",         "DUE",    "DURATION", "RRULE",   "RDATE",    "EXDATE",
    "EXRULE",  "RECURRENCE-ID", "STATUS", "TRANSP",   "CREATED", "COMPLETED"};

std::unexpected<Refusal> RefuseObject(Flaw flaw, std::string message) {
  return std::unexpected(Refusal{.flaw = flaw, .message = std::move(message)});
}

// The bytes are stored as they are, so XML must be able to carry them, and every client to read them.
std::expected<Component, Refusal> ParseRoot(std::string_view bytes, std::string_view name) {
  base::Result<Component> root = Parse(bytes, {.mends = false});
  if (!root.has_value()) {
    return RefuseObject(root.error().code() == base::Errc::kLimit ? Flaw::kTooLarge : Flaw::kMalformed,
                        root.error().message());
  }
  const auto is_control = [](char c) { return !mail::IsHighByte(c) && c < ' ' && !mail::IsSpace(c); };
  if (!mail::IsValidUtf8(bytes) || std::ranges::any_of(bytes, is_control)) {
    return RefuseObject(Flaw::kMalformed, "the object is not UTF-8, or has control characters");
  }
  if (root->name != name) return RefuseObject(Flaw::kUnsupportedFormat, fmt::format("the object is not a {}", name));
  return *std::move(root);
}

std::expected<Summary, Refusal> Summarize(const Component& main, Kind kind) {
  const std::string_view uid = main.Value("UID");
  if (uid.empty() || uid.size() > kUidBytesMax || uid.contains('\r')) {
    return RefuseObject(Flaw::kMalformed, fmt::format("the object needs a UID of at most {} bytes", kUidBytesMax));
  }
  const std::string subject = main.Text(kind == Kind::kCard ? "FN" : "SUMMARY");
  return Summary{
      .kind = kind, .uid = std::string(uid), .subject = std::string(base::CutText(subject, kSubjectBytesMax))};
}

std::vector<std::string> AddressesOfCard(const Component& card) {
  constexpr std::size_t kBytesMax = 1000;
  std::vector<std::string> addresses;
  std::size_t bytes = 0;
  for (const Property* email : card.FindAll("EMAIL")) {
    const auto address = mail::Address::Parse(mail::Trim(UnescapeText(email->value)), mail::kStoredAddress);
    if (!address) continue;
    std::string key = address->CanonicalKey();
    bytes += key.size() + 1;
    if (bytes > kBytesMax) break;
    addresses.push_back(std::move(key));
  }
  return addresses;
}

// Returns the master, or else the first override.
std::expected<const Component*, Refusal> CheckComponents(const Component& calendar) {
  const Component* main = nullptr;
  bool has_master = false;
  for (const Component& each : calendar.components) {
    if (each.name == "VTIMEZONE" || each.name.starts_with("X-")) continue;
    if (!IsEventOrTask(each)) return RefuseObject(Flaw::kUnsupportedComponent, "only events and tasks can be stored");
    const bool is_master = each.Find("RECURRENCE-ID") == nullptr;
    const bool is_other = main != nullptr && (each.name != main->name || each.Value("UID") != main->Value("UID"));
    if (is_other || (is_master && has_master) || each.FindAll("UID").size() > 1) {
      return RefuseObject(Flaw::kNotOneObject, "the object has more than one event or task");
    }
    if (each.FindAll("ATTENDEE").size() > kAttendeesMax) {
      return RefuseObject(Flaw::kTooManyAttendees, fmt::format("there are over {} attendees", kAttendeesMax));
    }
    if (main == nullptr || is_master) main = &each;
    has_master = has_master || is_master;
  }
  if (main == nullptr) return RefuseObject(Flaw::kNotOneObject, "the object has no event or task");
  return main;
}

// Other parameters could hold any text.
Component CopyTimes(const Component& source) {
  Component copy{.name = source.name};
  for (const Property& property : source.properties) {
    if (std::ranges::count(kTimeProperties, property.name) == 0) continue;
    Property& kept = copy.Add(property.name, property.value);
    for (const std::string_view name : {"VALUE", "TZID", "RANGE"}) {
      if (const Parameter* const parameter = property.FindParameter(name)) kept.parameters.push_back(*parameter);
    }
  }
  return copy;
}

Component OutlineOf(const Component& source) {
  // Other components leave an empty one, so that Instance::component is the same for the outline and the object.
  if (!IsEventOrTask(source)) {
    const bool is_needed = source.name == "VTIMEZONE" && !Zone::Named(source.Text("TZID")).has_value();
    return is_needed ? source : Component{.name = "X"};
  }
  Component outline = CopyTimes(source);
  if (source.name == "VEVENT") outline.Remove("CREATED");
  for (const Property* attendee : source.FindAll("ATTENDEE")) {
    if (attendee->HasParameter("PARTSTAT", "DECLINED")) {
      outline.Add("ATTENDEE", attendee->value).SetParameter("PARTSTAT", "DECLINED");
    }
  }
  return outline;
}

}  // namespace

std::expected<Object, Refusal> ReadCalendarObject(std::string_view bytes) {
  auto root = ParseRoot(bytes, "VCALENDAR");
  if (!root.has_value()) return std::unexpected(root.error());
  if (root->Find("VERSION") != nullptr && !root->Has("VERSION", "2.0")) {
    return RefuseObject(Flaw::kUnsupportedFormat, "only iCalendar 2.0 can be stored");
  }
  if (root->Find("METHOD") != nullptr) return RefuseObject(Flaw::kNotOneObject, "a stored object must have no METHOD");
  const auto main = CheckComponents(*root);
  if (!main.has_value()) return std::unexpected(main.error());
  auto summary = Summarize(**main, (*main)->name == "VTODO" ? Kind::kTask : Kind::kEvent);
  if (!summary.has_value()) return std::unexpected(summary.error());
  base::Result<Schedule> schedule = Schedule::Of(*root);
  if (!schedule.has_value()) return RefuseObject(Flaw::kMalformed, schedule.error().message());
  summary->schedule = *std::move(schedule);
  summary->is_private = std::ranges::any_of(root->components, HasPrivateClass);
  return Object{.root = *std::move(root), .summary = *std::move(summary)};
}

std::expected<Object, Refusal> ReadCard(std::string_view bytes) {
  auto root = ParseRoot(bytes, "VCARD");
  if (!root.has_value()) return std::unexpected(root.error());
  if (!root->Has("VERSION", "3.0") && !root->Has("VERSION", "4.0")) {
    return RefuseObject(Flaw::kUnsupportedFormat, "only vCard 3.0 and 4.0 can be stored");
  }
  auto summary = Summarize(*root, Kind::kCard);
  if (!summary.has_value()) return std::unexpected(summary.error());
  summary->addresses = AddressesOfCard(*root);
  return Object{.root = *std::move(root), .summary = *std::move(summary)};
}

bool IsEventOrTask(const Component& component) {
  return component.name == "VEVENT" || component.name == "VTODO";
}

// RFC 5545 §3.8.1.3: an unknown class counts as private.
bool HasPrivateClass(const Component& component) {
  return std::ranges::any_of(component.FindAll("CLASS"), [](const Property* each) {
    return !each->value.empty() && !mail::EqualsIgnoreCase(each->value, "PUBLIC");
  });
}

std::string WriteOutline(const Component& calendar) {
  Component outline{.name = "X"};
  for (const Component& each : calendar.components) outline.components.push_back(OutlineOf(each));
  return Write(outline);
}

base::Result<Schedule> ReadOutline(std::string_view outline) {
  // Folding and CRLF can make the outline longer than its object, but they cannot double it.
  ASSIGN_OR_RETURN(const Component calendar, Parse(outline, {.bytes_max = 2 * kObjectBytesMax}));
  return Schedule::Of(calendar);
}

Component Mask(const Component& calendar) {
  Component masked = NewCalendar();
  for (const Component& source : calendar.components) {
    if (source.name == "VTIMEZONE") masked.components.push_back(source);
    if (!IsEventOrTask(source)) continue;
    Component& copy = masked.components.emplace_back(CopyTimes(source));
    for (const std::string_view name : {"UID", "DTSTAMP", "SEQUENCE"}) {
      if (source.Find(name) != nullptr) copy.Add(name, source.Value(name));
    }
    copy.Add("CLASS", "PRIVATE");
    copy.Add("SUMMARY", "Private");
  }
  return masked;
}

}  // namespace vobject
