// Object: an event, a task or a card that is fit to be stored in a collection (RFC 4791 §4.1, RFC 6352 §5.1).
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "vobject/component.h"
#include "vobject/schedule.h"

namespace vobject {

enum class Kind { kEvent, kTask, kCard };

// What an index needs of an object.
struct Summary {
  Kind kind = Kind::kEvent;
  std::string uid;          // As it was written: not empty, at most kUidBytesMax, and without line breaks.
  std::string subject;      // SUMMARY or FN as plain text of at most 200 bytes. It may have line breaks.
  bool is_private = false;  // Some instance has a CLASS other than PUBLIC.
  Schedule schedule;
  // The valid EMAIL values of a card, each as a mail::Address::CanonicalKey(), as far as they fit into 1,000 bytes.
  std::vector<std::string> addresses{};
};

struct Object {
  Component root;  // The VCALENDAR or VCARD.
  Summary summary;
};

// Each stands for a precondition of RFC 4791 §5.3.2.1 or RFC 6352 §6.3.2.1.
enum class Flaw {
  kMalformed,             // valid-calendar-data, valid-address-data
  kUnsupportedFormat,     // supported-calendar-data, supported-address-data
  kUnsupportedComponent,  // supported-calendar-component
  kNotOneObject,          // valid-calendar-object-resource
  kTooLarge,              // max-resource-size
  kTooManyAttendees,      // max-attendees-per-instance
};

struct Refusal {
  Flaw flaw = Flaw::kMalformed;
  std::string message;  // A sentence for the user. It quotes nothing from the object.
};

// These parse and validate hostile bytes. A calendar object has no METHOD, and either events or tasks with one UID. A
// card has version 3.0 or 4.0, and a UID. Both are UTF-8 without control characters, so XML can carry them.
std::expected<Object, Refusal> ReadCalendarObject(std::string_view bytes);
std::expected<Object, Refusal> ReadCard(std::string_view bytes);

// Says whether a child of a VCALENDAR is a VEVENT or a VTODO.
bool IsEventOrTask(const Component& component);
// Says whether an event or a task has a CLASS other than PUBLIC.
bool HasPrivateClass(const Component& component);

// Returns the calendar as iCalendar text with only what its Schedule needs, which is about 100 bytes for a plain event.
// It grows with the exceptions of a series. ReadOutline() gives the same Schedule as the whole object.
std::string WriteOutline(const Component& calendar);
base::Result<Schedule> ReadOutline(std::string_view outline);

// Returns what others may see of a private object: its UID and its times, under the summary "Private".
Component Mask(const Component& calendar);

}  // namespace vobject
