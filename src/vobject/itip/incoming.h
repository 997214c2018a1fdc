// What a received message does to a stored object (RFC 5546 §3.2, RFC 6638 §4). These are pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "vobject/itip/changes.h"

namespace vobject::itip {

struct Incoming {
  std::string method;  // In upper case.
  std::string uid;
  Meeting meeting;                // It has parts, all with the same organizer or none, and nothing private.
  bool is_from_posthorn = false;  // Then a series comes with all its overrides.
};

// Parses hostile text. Errors: kInvalid (it is malformed, or has no METHOD or not exactly one UID), kLimit.
base::Result<Incoming> ReadIncoming(std::string_view text);

// How far the user vouches for a message. Each includes those before it.
enum class Consent {
  kNone,
  // The user has clicked. A new meeting is then added whoever has sent it to whom, and an uninvited guest can reply.
  kClick,
  // The click was for nothing but applying the message. That is enough for the sender who has brought the meeting, and
  // for an organizer whom the stored event lacks.
  kApply,
  // The click has named the author, who may then change this meeting from now on.
  kNamed,
};

struct IncomingContext {
  std::string owner;          // The main address of the calendar's owner.
  AddressTest is_own;         // The address is one of the owner's.
  AddressTest reaches_owner;  // It may also be a list that the owner is on.
  // The same two for the mail's author, whom the caller has authenticated.
  AddressTest is_authors;
  AddressTest reaches_author;
  std::string author{};  // The address, with the id of its account if it has one here. Empty: there is no author.
  bool is_author_here = false;
  std::string organizer_account{};    // See kAccountParameter. Empty: the organizer is not here.
  std::optional<Version> floor = {};  // See Plan::floor.
  Consent consent = Consent::kNone;
  bool is_room = false;  // A room answers whenever it is asked.
};

// What a message does, or why it does nothing.
enum class Effect {
  kAdded,
  kUpdated,
  kCancelled,
  kAnswered,
  kProposed,
  kProposalTaken,
  kProposalRefused,
  // The calendar needs no change.
  kKnown,
  kOutdated,
  kOldAnswer,
  kAbsent,
  kOwnMeeting,
  kTimeStays,
  // The message is refused.
  kNotOrganizer,
  kNoOrganizer,
  kCrossesSite,
  kNotAttendee,
  kUninvited,
  kNotInvited,
  kDeleted,
  kStillInvited,
  kNotOwnMeeting,
  kNoInstance,
  kUnknownAnswer,
  kAnonymous,
  kUnknownMethod,
  kTooLarge,
  kNoProposal,
};

// Why the author has no say in the meeting so far.
enum class Doubt { kNone, kOtherSender, kNewOrganizer, kNoOrganizer, kUninvited };

struct Applied {
  enum class State { kChanged, kCurrent, kRefused };

  State state = State::kRefused;
  std::string_view code;                   // The effect's name for programs. docs/reference/calendars.md
  std::string note;                        // The same as a short clause.
  std::optional<Component> calendar = {};  // The object to store. It has not been validated.
  std::optional<Version> floor = {};       // To be remembered, for a CANCEL that has overtaken its REQUEST.
  // The doubt is set only after a click, and only if the message changes the calendar with Consent::kNamed.
  Doubt doubt = Doubt::kNone;
  std::optional<Proposal> proposal = {};

  static Applied Of(Effect effect, std::optional<Component> calendar = {});
};

// `stored` has no parts if the owner has no object with that UID. Applying a message again changes nothing.
Applied Apply(const Incoming& message, const Meeting& stored, const IncomingContext& context);

// Returns the owner's answer to that instance. Empty: there is none.
std::string FindAnswer(const Meeting& stored, InstanceKey key, const AddressTest& is_own);

// ---- The organizer's side of Apply(), for a REPLY or a COUNTER ----
Applied ApplyReply(const Incoming& message, const Meeting& stored, const IncomingContext& context);

}  // namespace vobject::itip
