#include "vobject/itip/own_parts.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "vobject/object.h"

namespace vobject::itip {
namespace {

// On an EXDATE, this parameter holds "SEQUENCE DTSTAMP START END" of the date that the attendee has deleted.
constexpr std::string_view kHiddenParameter = "X-POSTHORN-HIDDEN";

enum class Owner {
  kOrganizer,
  kAttendee,
  kBoth,  // The attendee may change it, and it stays until a message has one of that name.
};

struct OwnerRow {
  std::string_view prefix;
  Owner owner;
};

// The first row that fits the name of a property or component counts. Without one, it is the organizer's.
constexpr OwnerRow kOwners[] = {
    {"VALARM", Owner::kAttendee},
    {"CLASS", Owner::kAttendee},  // The organizer can make it private.
    {"TRANSP", Owner::kAttendee},
    {"CATEGORIES", Owner::kAttendee},
    {"COLOR", Owner::kAttendee},
    {"PRIORITY", Owner::kAttendee},
    {"COMPLETED", Owner::kAttendee},
    {"PERCENT-COMPLETE", Owner::kAttendee},
    {"X-MOZ-", Owner::kAttendee},
    {"X-APPLE-TRAVEL-", Owner::kAttendee},
    {"X-MICROSOFT-CDO-BUSYSTATUS", Owner::kAttendee},
    // These repeat the organizer's texts and links, and must not outlast them.
    {"X-ALT-DESC", Owner::kOrganizer},
    {"X-APPLE-STRUCTURED-LOCATION", Owner::kOrganizer},
    {"X-GOOGLE-", Owner::kOrganizer},
    {"X-MICROSOFT-", Owner::kOrganizer},
    {kAskedProperty, Owner::kOrganizer},
    {"X-", Owner::kBoth},
    {"COMMENT", Owner::kBoth},
    {"CREATED", Owner::kBoth},
    {"DTSTAMP", Owner::kBoth},
    {"LAST-MODIFIED", Owner::kBoth},
};

Owner OwnerOf(std::string_view name, bool is_open_task) {
  if (name == "STATUS" && is_open_task) return Owner::kAttendee;
  const auto* const row =
      std::ranges::find_if(kOwners, [name](const OwnerRow& one) { return name.starts_with(one.prefix); });
  return row == std::end(kOwners) ? Owner::kOrganizer : row->owner;
}

bool IsOpenTask(const Component& stored, const Component& part) {
  return part.name == "VTODO" && !IsCancelled(stored) && !IsCancelled(part);
}

// Replaces the properties and components whose names pass the test. Nothing moves if they are the same.
void TakeItems(const Component& from, const std::function<bool(std::string_view name)>& is_taken, Component* to) {
  const auto take = [&is_taken]<class Item>(const std::vector<Item>& source, std::vector<Item>* target) {
    const auto passes = [&is_taken](const Item& one) { return is_taken(one.name); };
    std::vector<Item> wanted;
    std::vector<Item> present;
    std::ranges::copy_if(source, std::back_inserter(wanted), passes);
    std::ranges::copy_if(*target, std::back_inserter(present), passes);
    if (wanted == present) return;
    std::erase_if(*target, passes);
    std::ranges::move(wanted, std::back_inserter(*target));
  };
  take(from.properties, &to->properties);
  take(from.components, &to->components);
}

std::optional<Time> HiddenDateIn(const Property& property, const Meeting& meeting) {
  if (property.name != "EXDATE" || property.FindParameter(kHiddenParameter) == nullptr) return std::nullopt;
  const std::optional<DateTime> date = meeting.zones().Read(&property);
  return date ? std::optional(date->ToUtc()) : std::nullopt;
}

Component RevealDate(Component part, std::string_view mark, const Meeting& meeting, const AddressTest& is_own) {
  SetSequence(base::ParseNumber<std::uint32_t>(base::TakeUntil(&mark, ' ')).value_or(0), &part);
  const std::string_view stamp = base::TakeUntil(&mark, ' ');
  if (Property* const organizer = part.Find("ORGANIZER")) organizer->SetParameter(kReceivedParameter, stamp);
  const std::string_view start = base::TakeUntil(&mark, ' ');
  const std::optional<Slot> slot = ParseSlot(start, mark);
  const std::optional<Slot> usual = meeting.SlotOf(part);
  if (slot && usual && *slot != *usual) meeting.MoveTo(*slot, &part);
  if (Property* const own = FindAttendee(&part, is_own)) own->SetParameter("PARTSTAT", kDeclined);
  return part;
}

}  // namespace

void KeepOrganizersParts(Component stored, const AddressTest& is_own, Component* part) {
  Property* const own = FindAttendee(&stored, is_own);
  const Property* const written = FindAttendee(*part, is_own);
  if (own != nullptr && written != nullptr) CopyAnswer(*written, own);
  if (own == nullptr && written != nullptr) stored.properties.push_back(*written);
  const bool is_open_task = IsOpenTask(stored, *part);
  TakeItems(stored, [&](std::string_view name) { return OwnerOf(name, is_open_task) == Owner::kOrganizer; }, part);
}

void KeepOwnParts(const Component& stored, Component* part) {
  std::set<std::string, std::less<>> sent;
  for (const Property& property : part->properties) sent.insert(property.name);
  const bool is_open_task = IsOpenTask(stored, *part);
  const bool becomes_private = HasPrivateClass(*part) && !HasPrivateClass(stored);
  const auto survives = [&](std::string_view name) {
    if (name == "CLASS" && becomes_private) return false;
    const Owner owner = OwnerOf(name, is_open_task);
    return owner == Owner::kAttendee || (owner == Owner::kBoth && !sent.contains(name));
  };
  TakeItems(stored, survives, part);
}

void KeepOwnParts(const Meeting& stored, Parts* parts, std::chrono::seconds shift) {
  if (stored.parts().empty()) return;
  // A sender can have one huge property copied into thousands of new dates. An object of this size is never stored.
  constexpr std::size_t kCopiedBytesMax = 8 * kObjectBytesMax;
  std::size_t bytes = 0;
  for (auto& [key, part] : *parts) {
    const Component* old = stored.At(key);
    if (old == nullptr && key) old = stored.At(*key - shift);
    KeepOwnParts(old != nullptr ? *old : stored.parts().begin()->second, &part);
    bytes += Write(part).size();
    if (bytes > kCopiedBytesMax) break;
  }
  // One private instance hides the whole object from colleagues, and may be gone with this version.
  const auto is_private = [](const auto& keyed) { return HasPrivateClass(keyed.second); };
  if (std::ranges::none_of(stored.parts(), is_private) || std::ranges::any_of(*parts, is_private)) return;
  for (auto& [key, part] : *parts) part.Set("CLASS", "PRIVATE");
}

bool HasOwnParts(const Meeting& stored, InstanceKey key) {
  const Component* const usual = stored.Derive(key);
  if (usual == nullptr) return false;
  Component part = *usual;
  KeepOwnParts(*stored.At(key), &part);
  return part != *usual;
}

std::chrono::seconds ShiftBetween(const Meeting& before, const Meeting& after) {
  if (before.series() == nullptr || after.series() == nullptr) return {};
  const std::optional<Time> from = before.TimesOf(*before.series()).start;
  const std::optional<Time> to = after.TimesOf(*after.series()).start;
  return from && to ? *to - *from : std::chrono::seconds();
}

void CopyAnswer(const Property& from, Property* to) {
  for (const std::string_view name : {"PARTSTAT", "RSVP", "DELEGATED-TO", "X-NUM-GUESTS", "X-RESPONSE-COMMENT"})
    CopyParameter(name, &from, to);
}

std::set<Time> HiddenDates(const Meeting& stored) {
  std::set<Time> dates;
  if (stored.series() == nullptr) return dates;
  for (const Property& property : stored.series()->properties) {
    if (const std::optional<Time> date = HiddenDateIn(property, stored)) dates.insert(*date);
  }
  return dates;
}

Meeting WithHiddenDates(const Meeting& stored, const AddressTest& is_own) {
  if (HiddenDates(stored).empty()) return stored;
  Parts parts = stored.parts();
  std::erase_if(parts.at(kSeries).properties,
                [&](const Property& one) { return HiddenDateIn(one, stored).has_value(); });
  const Meeting whole(Join(stored.frame(), parts));
  for (const Property& property : stored.series()->properties) {
    const std::optional<Time> date = HiddenDateIn(property, stored);
    if (!date) continue;
    if (const Component* const usual = whole.Derive(date)) {
      parts.emplace(date, RevealDate(*usual, property.ParameterValue(kHiddenParameter), whole, is_own));
    } else {
      parts.at(kSeries).properties.push_back(property);
    }
  }
  return Meeting(Join(stored.frame(), std::move(parts)));
}

Component HideDates(const Meeting& meeting, const std::set<Time>& dates, const AddressTest& is_own) {
  Parts parts = meeting.parts();
  for (const Time date : dates) {
    const Component* const usual = meeting.Derive(date);
    if (usual == nullptr) continue;
    const Component& part = *meeting.At(date);
    const Property* const own = FindAttendee(part, is_own);
    if (!IsCancelled(part) && own != nullptr && AnswerOf(*own) != kDeclined) continue;
    Property excluded = *usual->Find("RECURRENCE-ID");
    excluded.name = "EXDATE";
    if (!IsCancelled(part)) {
      const Version version = VersionOf(part);
      const Slot slot = meeting.SlotOf(part).value_or(Slot());
      excluded.SetParameter(kHiddenParameter,
                            fmt::format("{} {} {} {}", version.sequence, FormatUtc(std::max(version.stamp, Time())),
                                        slot.Format(slot.start), slot.Format(slot.end)));
    }
    parts.at(kSeries).properties.push_back(std::move(excluded));
    parts.erase(date);
  }
  return Join(meeting.frame(), std::move(parts));
}

}  // namespace vobject::itip
