// Whether a room is free for a meeting. These are pure functions.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "vobject/itip/meeting.h"

namespace vobject::itip {

// Two endless series could never be compared completely. So the room's copy of one ends after this many years.
inline constexpr std::chrono::years kBookingHorizon{20};

struct Room {
  std::vector<Schedule> bookings;  // All but the meeting in question.
  Zone zone;                       // Of dates and floating times.
  Time now;
  AddressTest is_own;
};

// Returns the meeting with the room's answers. It accepts each part whose future instances are all free, and declines
// the others. What cannot be compared with all bookings within the limits is declined. A refusal that stays is
// marked to be sent again, because an organizer who has asked again is waiting for it.
Component Book(const Meeting& meeting, const Room& room);

// Takes the Plan::floor of a booking that a member has deleted. A later message that asks the room for an answer gets
// one, also without a greater SEQUENCE.
std::optional<Version> FloorOfRoom(std::optional<Version> floor, const Meeting& sent, const AddressTest& is_own);

// For a meeting that is written into the room's calendar directly: returns it with the parts that the room has declined
// made transparent, or nothing if the room is taken.
std::optional<Component> BookAsAnswered(const Meeting& meeting, const Room& room);

}  // namespace vobject::itip
