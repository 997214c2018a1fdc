#include "collections/view.h"

#include <algorithm>
#include <array>
#include <bit>
#include <iterator>
#include <utility>

#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "vobject/object.h"

namespace collections {
namespace {

using vobject::Component;

constexpr int kLevelShift = std::countr_zero(store::right::kOnCollection);
// Marks an alarm that somebody other than the owner has set. Its value is that user's account id.
constexpr std::string_view kAlarmOf = "X-POSTHORN-ALARM-OF";
constexpr std::string_view kMasked = "X-POSTHORN-MASKED";

Level LevelOfMember(store::Rights on_all_folders) {
  using namespace store::right;
  if (!store::HasAll(on_all_folders, kLookup | kRead)) return Level::kNone;
  if (!store::HasAll(on_all_folders, kInsert | kDeleteMessage | kExpunge)) return Level::kRead;
  return store::HasAll(on_all_folders, kAdminister) ? Level::kAdminister : Level::kWrite;
}

std::string AlarmMarkOf(const View& view) {
  return view.is_own() ? std::string() : std::to_string(view.user.value());
}

// False for most objects, which then pass without being parsed, byte for byte.
bool MayHaveAlarmsToSort(const View& view, std::string_view bytes) {
  if (view.collection.key.kind != Kind::kCalendar) return false;
  return view.is_own() ? bytes.contains(kAlarmOf) : mail::UpperAscii(bytes).contains("VALARM");
}

bool IsAlarm(const Component& component) {
  return component.name == "VALARM";
}

void KeepAlarmsOf(std::string_view mark, Component* event) {
  std::erase_if(event->components,
                [mark](const Component& one) { return IsAlarm(one) && one.Value(kAlarmOf) != mark; });
  for (Component& alarm : event->components) alarm.Remove(kAlarmOf);
}

void MarkAlarms(std::string_view mark, Component* event) {
  for (Component& alarm : event->components) {
    alarm.Remove(kAlarmOf);
    if (IsAlarm(alarm) && !mark.empty()) alarm.Add(kAlarmOf, mark);
  }
}

// An instance that has just become an exception keeps the alarms that it had as a part of its series.
const Component* FindPredecessor(const Component& stored, const Component& event) {
  const Component* series = nullptr;
  for (const Component& one : stored.components) {
    if (!vobject::IsEventOrTask(one)) continue;
    if (one.Value("RECURRENCE-ID") == event.Value("RECURRENCE-ID")) return &one;
    if (one.Find("RECURRENCE-ID") == nullptr) series = &one;
  }
  return series;
}

}  // namespace

std::string_view ToString(Level level) {
  constexpr std::array<std::string_view, 6> kNames{"none", "freebusy", "read", "write", "admin", "owner"};
  return kNames.at(std::to_underlying(level));
}

// One bit for each level that it includes, so that two grants can be combined like other rights.
store::Rights RightsOf(Level level) {
  return (((1u << std::to_underlying(level)) - 1) << kLevelShift) & store::right::kOnCollection;
}

Level LevelOf(const store::Grant& grant) {
  return static_cast<Level>(std::countr_one((grant.rights & store::right::kOnCollection) >> kLevelShift));
}

// As with folders, a user's own grant takes the place of those that the user has as one of many.
Level LevelOn(const store::AccessList& list, std::string_view owner, std::uint32_t uid_validity,
              std::string_view user) {
  Level level = list.is_team ? LevelOfMember(list.RightsOf(user, store::kAllMailboxes)) : Level::kNone;
  for (const store::Grant& grant : list.grants) {
    if (grant.uid_validity != uid_validity) continue;
    if (grant.user == user) return LevelOf(grant);
    if (grant.user == store::kAnyone && mail::DomainOf(user) == mail::DomainOf(owner))
      level = std::max(level, LevelOf(grant));
  }
  return level;
}

base::Result<std::string> View::Show(const Object& object, std::string stored) const {
  if (!Masks(object) && !MayHaveAlarmsToSort(*this, stored)) return stored;
  base::Result<Component> calendar = vobject::Parse(stored);
  if (!calendar)
    return base::Error(base::Errc::kCorrupt, "a stored event cannot be read: " + calendar.error().message());
  if (Masks(object)) calendar = vobject::Mask(*calendar);
  for (Component& event : calendar->components) {
    if (!vobject::IsEventOrTask(event)) continue;
    KeepAlarmsOf(AlarmMarkOf(*this), &event);
    if (Masks(object)) event.Set(kMasked, "TRUE");
  }
  return vobject::Write(*calendar);
}

base::Result<> View::CheckWrite(const Object* stored, const vobject::Summary* next) const {
  if (level < Level::kWrite) return base::Error(base::Errc::kDenied, "you may only read this calendar or address book");
  if (stored != nullptr && Masks(*stored))
    return base::Error(base::Errc::kDenied, "only its owner can change a private event");
  // The user could not read it back.
  if (next != nullptr && next->is_private && !sees_private())
    return base::Error(base::Errc::kDenied, "only the owner of this calendar can store a private event in it");
  return {};
}

base::Result<std::string> View::Merge(std::string_view stored, std::string sent) const {
  // A client may still have the masked copy from before its user became an administrator of the team.
  if (sent.contains(kMasked) && !stored.empty() && !stored.contains(kMasked))
    return base::Error(base::Errc::kDenied, "this is the masked copy of a private event; load the calendar again");
  if (!MayHaveAlarmsToSort(*this, stored) && !MayHaveAlarmsToSort(*this, sent)) return sent;
  ASSIGN_OR_RETURN(Component next, vobject::Parse(sent));
  const Component before = vobject::Parse(stored).value_or(Component());
  const std::string mark = AlarmMarkOf(*this);
  const auto is_of_another = [&mark](const Component& one) { return IsAlarm(one) && one.Value(kAlarmOf) != mark; };
  for (Component& event : next.components) {
    if (!vobject::IsEventOrTask(event)) continue;
    MarkAlarms(mark, &event);
    if (const Component* const old = FindPredecessor(before, event))
      std::ranges::copy_if(old->components, std::back_inserter(event.components), is_of_another);
  }
  return vobject::Write(next);
}

}  // namespace collections
