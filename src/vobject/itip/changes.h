// The messages that a change of a stored object causes (RFC 6638 §3.2). These are pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "vobject/itip/meeting.h"

namespace vobject::itip {

// These apply to one change. Attendees share a message if they attend the same instances.
inline constexpr std::size_t kMessagesMax = 100;
inline constexpr std::size_t kMessageBytesMax = 16 * kObjectBytesMax;  // Of all together.

struct Outgoing {
  std::string from;
  std::vector<std::string> to;
  Component calendar;      // It has the METHOD.
  bool is_update = false;  // It is a REQUEST to people who have been invited before.
};

struct ChangeContext {
  Time now;
  AddressTest is_own;                 // The address is one of the calendar's owner.
  AddressTest is_invalid;             // Mail to it would be refused.
  bool keeps_answers = false;         // The client may not have seen who else has answered (RFC 6638 §3.2.10.1).
  bool sends_reply = true;            // RFC 6638 §8.1.
  std::optional<Version> floor = {};  // The Plan::floor of an earlier deletion of this meeting.
  bool is_by_server = false;          // A room has answered, so the change needs no check.
};

struct Plan {
  bool is_scheduled = false;               // The new object is a scheduling object (RFC 6638 §3.1).
  std::optional<Component> calendar = {};  // What is stored instead of the client's object.
  std::vector<Outgoing> messages = {};
  // After a deletion, a message about the meeting is new only if it has at least this SEQUENCE and this DTSTAMP.
  std::optional<Version> floor = {};
};

// `before` has no parts for a new object, and `after` has none for a deletion. Nothing is sent for a meeting that is
// over, so a client that uploads an old calendar invites nobody.
// Errors: kDenied (an attendee may not change this), kInvalid (the parts have different organizers), kLimit.
base::Result<Plan> PlanChange(const Meeting& before, const Meeting& after, const ChangeContext& context);

// Makes `successor` the organizer of one of the owner's meetings. The messages come from the former organizer, because
// attendees accept a change from nobody else. Errors: kLimit.
base::Result<Plan> PlanHandOver(const Meeting& meeting, const std::string& successor, ChangeContext context);

// Tells the other attendees where a reply, which has made `after` of `before`, has lost them a room or won it back.
// Errors: kLimit.
base::Result<Plan> PlanRoomNotice(const Meeting& before, const Meeting& after, const AddressTest& is_room,
                                  const ChangeContext& context);

// ---- What the user asks for with a click ----

struct Answer {
  std::set<InstanceKey> keys;  // With the series, it is also for the dates that have no answer of their own.
  std::string partstat;
  std::optional<Slot> proposal = {};  // Another time for the one date that `keys` names.
  std::string comment{};
  std::string attendee{};  // The owner's address, for an imported meeting that lists none of them.
};

// Sends a REPLY, or a COUNTER with a proposal, even if the answer is the stored one. The plan is empty if the owner has
// nothing to answer, or if the proposal is for a whole series.
Plan PlanAnswer(const Meeting& stored, const Answer& answer, const ChangeContext& context);

// What an attendee's COUNTER asks of the organizer.
struct Proposal {
  enum class State { kOpen, kTaken, kRefused, kOutdated };

  State state = State::kOpen;
  InstanceKey key;
  Slot slot;
  bool is_for_series = false;  // Then it can only be refused.
  std::string attendee;
  std::string answer;  // The PARTSTAT that goes with it.
  std::string comment;
  Time stamp;
};

// The proposal must be open. Taking moves the date, and a refusal sends a DECLINECOUNTER. Both plans have a calendar.
// Errors: kLimit.
base::Result<Plan> PlanTaking(const Meeting& stored, const Proposal& proposal, const ChangeContext& context);
Plan PlanRefusal(const Meeting& stored, const Proposal& proposal, std::string_view comment,
                 const ChangeContext& context);

// ---- The two roles, between which PlanChange() chooses ----
base::Result<Plan> PlanAsOrganizer(const Meeting& before, const Meeting& after, const ChangeContext& context);
base::Result<Plan> PlanAsAttendee(const Meeting& before, const Meeting& after, const ChangeContext& context);

// Says whether the server invites this attendee of one of the owner's meetings.
bool IsGuest(std::string_view address, const Property& attendee, const ChangeContext& context);
// Returns the DTSTAMP for the owner's next message. It is later than the last one, even within the same second.
Time NextStamp(const Meeting& before, const ChangeContext& context);
// Returns what identifies the part in a message between the organizer and this attendee, who must be among its own.
Component MakeShortPart(const Component& part, const AddressTest& is_attendee);
// Returns the message with these parts, which come from that meeting.
Component MakeMessage(std::string_view method, const Meeting& meeting, Parts parts, Time stamp);

}  // namespace vobject::itip
