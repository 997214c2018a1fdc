// What is an attendee's own in the copy of a meeting. One table decides both what the attendee's client may change, and
// what survives the organizer's messages. These are pure functions. docs/reference/calendars.md, "Invitations"
#pragma once

#include <chrono>
#include <set>

#include "vobject/itip/meeting.h"

namespace vobject::itip {

// Gives `part`, which the attendee's client has written, all that is the organizer's in `stored`.
void KeepOrganizersParts(Component stored, const AddressTest& is_own, Component* part);
// Gives `part`, which comes from the organizer, all that is the attendee's own in `stored`, except the answer.
void KeepOwnParts(const Component& stored, Component* part);
// Does the same for all parts of a new version. If any part of `stored` is private, one of `parts` will be.
// A date that `stored` lacks gets what belongs to the one that was `shift` earlier.
void KeepOwnParts(const Meeting& stored, Parts* parts, std::chrono::seconds shift = {});
// Says whether the attendee has given that date something, other than an answer, that its series lacks.
bool HasOwnParts(const Meeting& stored, InstanceKey key);
// Returns how far the series has moved, or 0 if either version has none.
std::chrono::seconds ShiftBetween(const Meeting& before, const Meeting& after);
// Copies PARTSTAT and what goes with it.
void CopyAnswer(const Property& from, Property* to);

// ---- Dates that the attendee has deleted ----
//
// To the organizer they are declined, and the rules see them so too. Only the stored object has them as EXDATEs, each
// with a parameter that holds the times and the version of its instance.

std::set<Time> HiddenDates(const Meeting& stored);
// Returns the meeting with a declined override in place of each.
Meeting WithHiddenDates(const Meeting& stored, const AddressTest& is_own);
// Hides those of the dates that the owner declines. A cancelled one becomes an ordinary EXDATE.
Component HideDates(const Meeting& meeting, const std::set<Time>& dates, const AddressTest& is_own);

}  // namespace vobject::itip
