// The changes that clients make to calendars, with the invitations and replies that they cause (RFC 6638 §3.2).
//
// Each call is one attempt of collections::RetryOnConflict: the caller opens the index, checks rights and preconditions
// in it, and calls. The object and its mail are then committed together. The mail is sent as the calendar's owner.
//
// Thread: any. Errors: those of Collections::Commit(), among them kExists for a conflict, and kLimit.
#pragma once

#include <expected>
#include <string>

#include "scheduling/own_calendars.h"
#include "scheduling/world.h"
#include "vobject/object.h"

namespace scheduling {

struct Write {
  collections::IndexPtr calendar;
  std::string name;       // Of the object.
  store::AccountId user;  // Who writes. It need not be the owner.
  std::string client_ip{};
  // Of a put: its If-Schedule-Tag-Match has held, so the answers that have come since are kept (RFC 6638 §3.2.10.1).
  bool keeps_answers = false;
  // Of a delete: false if it has "Schedule-Reply: F" (RFC 6638 §8.1).
  bool sends_reply = true;
  // Of a put: a meeting that was brought back after its deletion stays cancelled for its guests.
  bool leaves_cancelled = false;
  // A put under a new name is the next version of this object of the same account, which it deletes.
  Located former{};
};

struct Stored {
  std::string etag;          // Empty: scheduling has changed the bytes, so none is sent (RFC 4791 §5.3.4).
  std::string schedule_tag;  // Empty: it is no scheduling object.
  bool has_sent = false;     // The put has caused a message to an attendee or the organizer.
};

struct Refused {
  // The name of a CalDAV precondition of RFC 6638 §3.2.4. It is empty if none fits, as when the room is taken.
  std::string precondition;
  std::string message;
  bool is_denied = false;  // Only the organizer has the right to this change.
};

// `object` is what vobject::ReadCalendarObject() has made of `bytes`.
async::Task<base::Result<std::expected<Stored, Refused>>> PutObject(const World* world, Write write, std::string bytes,
                                                                    vobject::Object object);

// The index has an object of that name.
async::Task<base::Result<>> DeleteObject(const World* world, Write write);

}  // namespace scheduling
