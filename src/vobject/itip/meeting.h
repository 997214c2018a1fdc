// Meeting: an event or a task as iTIP (RFC 5546) sees it, which is a series and its overridden instances, each with an
// organizer, attendees and a version. Everything here is pure. docs/design/calendars.md, "Scheduling"
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "vobject/component.h"
#include "vobject/itip/repetition.h"
#include "vobject/schedule.h"
#include "vobject/time/zones.h"

namespace vobject::itip {

// ---- Organizers and attendees ----

inline constexpr std::string_view kNeedsAction = "NEEDS-ACTION";
inline constexpr std::string_view kAccepted = "ACCEPTED";
inline constexpr std::string_view kTentative = "TENTATIVE";
inline constexpr std::string_view kDeclined = "DECLINED";

// The server keeps these parameters in stored objects, because clients rewrite DTSTAMP. No message carries them.
// On ORGANIZER or ATTENDEE, this is the DTSTAMP of the last message that was applied from that person.
inline constexpr std::string_view kReceivedParameter = "X-POSTHORN-RECEIVED";
// On ORGANIZER, this is the DTSTAMP of the last message that the calendar's owner has sent.
inline constexpr std::string_view kSentParameter = "X-POSTHORN-SENT";
// On ORGANIZER or ATTENDEE, this is another sender of that person's mail, as IncomingContext::author names it.
inline constexpr std::string_view kAuthorParameter = "X-POSTHORN-FROM";
// On ORGANIZER, this is the id of the account here that had the address when the last REQUEST was applied.
// An ATTENDEE has it too if its address may pass to another account (scheduling::NoteFormerAddresses).
inline constexpr std::string_view kAccountParameter = "X-POSTHORN-ACCOUNT";
// On ORGANIZER, this is another sender whose mail has brought the meeting or its new organizer: somebody who has
// forwarded it, or has handed it over.
inline constexpr std::string_view kIntroducerParameter = "X-POSTHORN-BROUGHT-BY";
// On ATTENDEE, this is the DTSTAMP of the last proposal that the organizer has refused.
inline constexpr std::string_view kRefusedParameter = "X-POSTHORN-REFUSED";
// On an ATTENDEE of the series, these are answers to dates that are deleted or moved: "20270308T090000Z/DECLINED ...".
inline constexpr std::string_view kFormerAnswersParameter = "X-POSTHORN-ANSWERS";

// The SEQUENCE at which the answers to a part were last reset. Messages carry this property, so that both sides know
// whether an answer to an earlier version still counts.
inline constexpr std::string_view kAskedProperty = "X-POSTHORN-ASKED";

using AddressTest = std::function<bool(std::string_view address)>;

// Says whether the property is an ORGANIZER or an ATTENDEE.
bool IsUser(const Property& property);
// These return the canonical mail address of a calendar user, or an empty text if there is none.
std::string AddressOfUri(std::string_view uri);
std::string AddressOf(const Property* user);

using Attendees = std::map<std::string, const Property*, std::less<>>;  // By address.
Attendees AttendeesOf(const Component& part);
const Property* FindAttendee(const Component& part, const AddressTest& is_wanted);
Property* FindAttendee(Component* part, const AddressTest& is_wanted);
// Returns the PARTSTAT in upper case.
std::string AnswerOf(const Property& attendee);
// Says whether the server sends the mail for this organizer or attendee (RFC 6638 §7.1).
bool IsScheduledByServer(const Property& user);
// `from` may be null. If it lacks the parameter, `to` loses it.
void CopyParameter(std::string_view name, const Property* from, Property* to);
// Returns kDistantPast if `user` is null or lacks that parameter.
Time StampOf(const Property* user, std::string_view parameter);

// ---- Components ----

// RFC 5546 §2.1.5: of two messages, the one with the greater version counts.
struct Version {
  std::int64_t sequence = 0;
  Time stamp = kDistantPast;

  auto operator<=>(const Version&) const = default;
};

// Returns the version of a message's component, or of the message that a stored component has come from.
Version VersionOf(const Component& part);
void SetSequence(std::int64_t sequence, Component* part);
// Returns kAskedProperty, or `otherwise` if the part lacks it.
std::int64_t AskedAt(const Component& part, std::int64_t otherwise);
bool IsCancelled(const Component& part);
// Says whether the part is a series of several dates.
bool Repeats(const Component& part);
// Removes the alarms, and the parameters that only the server and the owner's clients may see (RFC 6638 §7).
void RemovePrivateParts(Component* part);

// The RECURRENCE-ID in UTC. A date or a floating time is taken as UTC.
using InstanceKey = std::optional<Time>;
inline constexpr InstanceKey kSeries;  // The key of the component without one, which need not recur.
using Parts = std::map<InstanceKey, Component>;

// Returns the VCALENDAR `frame` with these components.
Component Join(Component frame, Parts parts);

// The time of one date. Floating times are taken as UTC.
struct Slot {
  Time start;
  Time end;
  bool is_date = false;

  // Writes its start or its end, as a date or in UTC.
  std::string Format(Time time) const { return is_date ? FormatDate(Zone().ToLocal(time)) : FormatUtc(time); }
  bool operator==(const Slot&) const = default;
};

// Reads what Slot::Format() writes. Returns nothing if the two differ in type, or the end comes first.
std::optional<Slot> ParseSlot(std::string_view start, std::string_view end);

// A change of this makes the attendees' answers void (RFC 6638 §3.2.8), unless it only takes dates away.
struct Times {
  std::optional<Time> start;
  std::optional<Time> end;
  Repetition rule;

  // Says whether `next` is the same, or has only dates that this has too.
  bool Includes(const Times& next) const;
  // The end of the rule does not count.
  bool operator==(const Times& other) const;
};

// A change of this is sent to the attendees. EXDATE and the attendees themselves are compared separately.
struct Content {
  // A change of this needs a greater SEQUENCE (RFC 5546 §2.1.4).
  struct Essence {
    Times times;
    Repetition rule_end;  // The rule, if it has an end.
    std::set<Time> extra_dates;
    bool is_cancelled = false;
    std::string organizer;

    bool operator==(const Essence&) const = default;
  };
  Essence essence;
  std::vector<std::string> texts;
  bool is_private = false;

  bool operator==(const Content&) const = default;
};

// Thread: one at a time. It does not change, and the pointers that it returns are valid as long as it lives.
class Meeting {
 public:
  // The default has no parts.
  explicit Meeting(Component calendar = {});

  const Component& frame() const { return frame_; }  // The VCALENDAR without the parts.
  const Parts& parts() const { return parts_; }
  const Zones& zones() const { return zones_; }
  // These return null if there is none.
  const Property* organizer() const { return organizer_ ? &*organizer_ : nullptr; }
  const Property* FindAttendee(const AddressTest& is_wanted) const;
  const Component* series() const { return At(kSeries); }
  // Returns those of all organizers and attendees, each once.
  std::vector<std::string> ListAddresses() const;

  // Returns the part with that key, or else Derive(key).
  const Component* At(InstanceKey key) const;
  // Returns the instance as the series alone describes it, or null if the series does not have it.
  const Component* Derive(InstanceKey key) const;
  // Returns the part whose answers hold for a new version's part with that key and these times, or null.
  const Component* FindUnmoved(InstanceKey key, const Times& times) const;
  // Says whether Derive() has returned null because its copies took too much memory. What was computed is then wrong.
  bool is_exhausted() const { return is_exhausted_; }

  // The component is one of this meeting's, or a copy.
  Content ContentOf(const Component& part) const;
  Times TimesOf(const Component& part) const;
  std::optional<Slot> SlotOf(const Component& part) const;
  // Keeps the part's zone where it can.
  void MoveTo(const Slot& slot, Component* part) const;
  // Says whether the part is an instance at the time that the series gives it.
  bool HasUsualTime(InstanceKey key, const Component& part) const;
  // Says whether neither the part nor the series is cancelled.
  bool TakesPlace(const Component& part) const;
  std::set<Time> ExcludedDates() const;
  // Says whether the override with that key differs from the series only in answers and in what is an attendee's own.
  bool FollowsSeries(InstanceKey key) const;
  // Says whether it is an event whose last instance has ended, or has no parts.
  bool IsOver(Time now) const;

 private:
  struct Source {
    Component calendar;
    Schedule schedule;
    std::size_t copies_max = 0;
  };

  InstanceKey KeyOf(const Component& part) const;
  std::optional<Instance> FindInSeries(InstanceKey key) const;
  std::set<Time> DatesOf(const Component& part, std::string_view property) const;

  Zones zones_;
  Component frame_;
  Parts parts_;
  std::optional<Property> organizer_;     // That of the first part that has one.
  mutable std::optional<Source> source_;  // Of FindInSeries(), from its first call on.
  mutable Parts derived_;
  mutable std::map<std::optional<Time>, InstanceKey> keys_by_start_;  // Of the overrides, once one was looked for.
  mutable bool is_exhausted_ = false;
};

// Returns the frame of `stored` with the further zones of `next`. The stored parts that stay may need their own.
Component FrameFor(const Meeting& next, const Meeting& stored);

}  // namespace vobject::itip
