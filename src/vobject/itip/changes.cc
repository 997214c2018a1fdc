#include "vobject/itip/changes.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <utility>

namespace vobject::itip {
namespace {

using base::Errc;
using base::Error;
using base::Result;

enum class Role { kNone, kOrganizer, kAttendee };

Role RoleIn(const Meeting& meeting, const AddressTest& is_own) {
  const std::string organizer = AddressOf(meeting.organizer());
  if (organizer.empty()) return Role::kNone;
  if (is_own(organizer)) return Role::kOrganizer;
  return meeting.FindAttendee(is_own) != nullptr ? Role::kAttendee : Role::kNone;
}

bool HasOneOrganizer(const Meeting& meeting) {
  const std::string organizer = AddressOf(meeting.organizer());
  return std::ranges::all_of(meeting.parts(), [&organizer](const auto& keyed) {
    const Property* const own = keyed.second.Find("ORGANIZER");
    return own == nullptr || AddressOf(own) == organizer;
  });
}

// An attendee who has deleted a meeting sees it again only if it is rescheduled, or was cancelled and is revived.
Version FloorOfAttendee(const Meeting& deleted) {
  const Component& first = deleted.parts().begin()->second;
  Version floor{.sequence = VersionOf(first).sequence + (IsCancelled(first) ? 0 : 1)};
  for (const auto& [key, part] : deleted.parts())
    floor.stamp = std::max(floor.stamp, VersionOf(part).stamp + std::chrono::seconds(1));
  return floor;
}

Result<Plan> PlanByRole(const Meeting& before, const Meeting& after, const ChangeContext& context) {
  const Meeting none;
  const Role was = RoleIn(before, context.is_own);
  const Role is = RoleIn(after, context.is_own);
  if (is != Role::kNone && !HasOneOrganizer(after))
    return Error(Errc::kInvalid, "all instances need the same organizer");
  const bool needs_mail =
      (was != Role::kNone || is != Role::kNone) && !(before.IsOver(context.now) && after.IsOver(context.now));
  Result<Plan> plan;
  if (needs_mail && was == Role::kAttendee) {
    plan = PlanAsAttendee(before, after, context);
  } else if (needs_mail && (was == Role::kOrganizer || is == Role::kOrganizer)) {
    plan = PlanAsOrganizer(was == Role::kOrganizer ? before : none, is == Role::kOrganizer ? after : none, context);
  } else if (needs_mail) {
    plan = PlanAsAttendee(none, after, context);
  }
  RETURN_IF_ERROR(plan);
  plan->is_scheduled = is != Role::kNone;
  if (was == Role::kAttendee && after.parts().empty()) plan->floor = FloorOfAttendee(before);
  return plan;
}

// RFC 5545 §3.2.19 wants a VTIMEZONE for each TZID, and Outlook knows no IANA name without one.
void AddZones(const Meeting& meeting, const Parts& parts, Time from, Component* message) {
  std::set<std::string, std::less<>> used;
  for (const auto& [key, part] : parts) {
    for (const Property& property : part.properties) used.emplace(property.ParameterValue("TZID"));
  }
  used.erase(std::string());
  for (const Component& zone : meeting.frame().components) {
    if (zone.name == "VTIMEZONE" && used.erase(zone.Text("TZID")) > 0) message->components.push_back(zone);
  }
  for (const std::string& name : used) {
    if (std::optional<Component> zone = DescribeZone(name, from)) message->components.push_back(*std::move(zone));
  }
}

}  // namespace

Result<Plan> PlanChange(const Meeting& before, const Meeting& after, const ChangeContext& context) {
  Result<Plan> plan = PlanByRole(before, after, context);
  if (before.is_exhausted() || after.is_exhausted()) return Error(Errc::kLimit, "too many instances change at once");
  return plan;
}

Result<Plan> PlanHandOver(const Meeting& meeting, const std::string& successor, ChangeContext context) {
  const auto is_successor = [&successor](std::string_view address) { return address == successor; };
  Parts parts = meeting.parts();
  for (auto& [key, part] : parts) {
    part.Set("ORGANIZER", "mailto:" + successor);
    std::erase_if(part.properties,
                  [&](const Property& one) { return one.name == "ATTENDEE" && context.is_own(AddressOf(&one)); });
    if (Property* const own = FindAttendee(&part, is_successor)) own->SetParameter("PARTSTAT", kAccepted);
  }
  context.is_own = [is_successor, is_own = context.is_own](std::string_view one) {
    return is_own(one) || is_successor(one);
  };
  const Meeting handed(Join(meeting.frame(), std::move(parts)));
  ASSIGN_OR_RETURN(Plan plan, PlanAsOrganizer(meeting, handed, context));
  if (!plan.calendar) plan.calendar = Join(handed.frame(), handed.parts());
  for (Outgoing& message : plan.messages) message.from = AddressOf(meeting.organizer());
  plan.is_scheduled = true;
  return plan;
}

Result<Plan> PlanRoomNotice(const Meeting& before, const Meeting& after, const AddressTest& is_room,
                            const ChangeContext& context) {
  const auto has_declined = [&is_room](const Component* part) {
    const Property* const room = part == nullptr ? nullptr : FindAttendee(*part, is_room);
    return room != nullptr && AnswerOf(*room) == kDeclined;
  };
  Parts parts = after.parts();
  for (auto& [key, part] : parts) {
    if (has_declined(before.At(key)) == has_declined(&part)) continue;
    for (Property* const attendee : part.FindAll("ATTENDEE")) {
      if (is_room(AddressOf(attendee))) {
        attendee->SetParameter("CUTYPE", "ROOM");
      } else if (IsGuest(AddressOf(attendee), *attendee, context)) {
        attendee->SetParameter("SCHEDULE-FORCE-SEND", "REQUEST");
      }
    }
  }
  return parts == after.parts() ? Plan() : PlanChange(after, Meeting(Join(after.frame(), std::move(parts))), context);
}

Result<Plan> PlanTaking(const Meeting& stored, const Proposal& proposal, const ChangeContext& context) {
  Parts parts = stored.parts();
  stored.MoveTo(proposal.slot, &parts.emplace(proposal.key, *stored.At(proposal.key)).first->second);
  Component moved = Join(stored.frame(), std::move(parts));
  ASSIGN_OR_RETURN(Plan plan, PlanChange(stored, Meeting(moved), context));
  if (!plan.calendar) plan.calendar = std::move(moved);
  return plan;
}

// RFC 5546 §3.2.8
Plan PlanRefusal(const Meeting& stored, const Proposal& proposal, std::string_view comment,
                 const ChangeContext& context) {
  const auto is_proposer = [&proposal](std::string_view address) { return address == proposal.attendee; };
  const Time stamp = NextStamp(stored, context);
  Parts parts = stored.parts();
  Component& part = parts.emplace(proposal.key, *stored.At(proposal.key)).first->second;
  FindAttendee(&part, is_proposer)->SetParameter(kRefusedParameter, FormatUtc(proposal.stamp));
  Component refusal = MakeShortPart(part, is_proposer);
  if (!comment.empty()) refusal.Add("COMMENT", EscapeText(comment));
  return {.is_scheduled = true,
          .calendar = Join(stored.frame(), std::move(parts)),
          .messages = {{.from = AddressOf(stored.organizer()),
                        .to = {proposal.attendee},
                        .calendar = MakeMessage("DECLINECOUNTER", stored, {{proposal.key, refusal}}, stamp)}}};
}

bool IsGuest(std::string_view address, const Property& attendee, const ChangeContext& context) {
  return !address.empty() && IsScheduledByServer(attendee) && !context.is_own(address);
}

Time NextStamp(const Meeting& before, const ChangeContext& context) {
  Time stamp = std::max(context.now, context.floor.value_or(Version()).stamp);
  for (const auto& [key, part] : before.parts())
    stamp = std::max(stamp, StampOf(part.Find("ORGANIZER"), kSentParameter) + std::chrono::seconds(1));
  return stamp;
}

Component MakeShortPart(const Component& part, const AddressTest& is_attendee) {
  constexpr std::array<std::string_view, 10> kRepeated{"UID",       "RECURRENCE-ID",   "SEQUENCE", "DTSTART",
                                                       "DTEND",     "DURATION",        "DUE",      "SUMMARY",
                                                       "COMPLETED", "PERCENT-COMPLETE"};
  Component brief{.name = part.name, .properties = {}, .components = {}};
  std::ranges::copy_if(part.properties, std::back_inserter(brief.properties),
                       [&](const Property& one) { return std::ranges::count(kRepeated, one.name) > 0; });
  brief.Set(*FindAttendee(part, is_attendee)).RemoveParameter("RSVP");
  return brief;
}

Component MakeMessage(std::string_view method, const Meeting& meeting, Parts parts, Time stamp) {
  for (auto& [key, part] : parts) {
    part.Set(*meeting.organizer());
    part.Set("DTSTAMP", FormatUtc(stamp));
    part.Set("SEQUENCE", std::to_string(VersionOf(part).sequence));
    RemovePrivateParts(&part);
    for (Property& user : part.properties) {
      // RFC 6047 §2.3 allows only mailto.
      const std::string address = IsUser(user) ? AddressOf(&user) : "";
      if (!address.empty()) user.value = "mailto:" + address;
    }
  }
  Component message = NewCalendar();
  message.Add("METHOD", method);
  AddZones(meeting, parts, meeting.TimesOf(parts.begin()->second).start.value_or(stamp), &message);
  return Join(std::move(message), std::move(parts));
}

}  // namespace vobject::itip
