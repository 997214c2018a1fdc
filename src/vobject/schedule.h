// Schedule: when an event or a task takes place, with all its recurrences. docs/design/calendars.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "vobject/component.h"
#include "vobject/limits.h"
#include "vobject/time/date_time.h"

namespace vobject {

// A time range, and the work that may still be spent on it. One request uses one Query for all its objects.
struct Query {
  Period range;
  Zone floating;  // The zone of dates and floating times (RFC 4791 §7.3).
  std::int64_t steps_left = kStepsMax;
  std::int64_t expanded_bytes_left = kExpandedBytesMax;
};

// RFC 4791 §7.10: tasks, and events that are transparent or cancelled, leave their time free.
enum class BusyType { kFree, kTentative, kBusy };

struct Instance {
  Period period;
  DateTime start;
  std::optional<DateTime> recurrence_id;  // Nothing if the object does not recur.
  std::size_t component = 0;              // The index in the VCALENDAR's components of the one that describes it.
  BusyType busy = BusyType::kBusy;
  std::span<const std::string> declined;  // The ATTENDEE values, in lower case, that declined. The Schedule owns them.
};

// It knows RRULE, RDATE, EXDATE and RECURRENCE-ID with RANGE=THISANDFUTURE. The work of a query depends on the length
// of its range, not on the age of the series.
//
// Thread: any. It is immutable and cheap to copy, and keeps no reference to the calendar.
class Schedule {
 public:
  // The default has no instances, like a card.
  Schedule() = default;

  // Reads the VEVENTs or VTODOs of a VCALENDAR. Errors: kInvalid (a time or a rule is malformed, an event has no
  // start).
  static base::Result<Schedule> Of(const Component& calendar);

  // Covers all instances in any floating zone, with a margin. An endless series ends at kDistantFuture.
  const Period& span() const { return span_; }

  // False if a rule is not expanded: it has over 24 instances a day, RSCALE or an unknown part, or it is an EXRULE or a
  // second RRULE. Instances() then ignores that rule, and Overlaps() is true from the start of the series on.
  bool is_exact() const;

  // Says whether an instance, or one that `component` describes, lies in the range by the rules of RFC 4791 §9.9. If
  // the limits do not allow an answer it is true, so that no event vanishes.
  bool Overlaps(Query* query, std::optional<std::size_t> component = std::nullopt) const;

  // Returns the instances in the range, ordered by their start.
  // Errors: kLimit (kInstancesMax or kSearchedYearsMax for this object, or the query has no steps left).
  base::Result<std::vector<Instance>> Instances(Query* query) const;

  // Returns the instance with that RECURRENCE-ID, wherever it was moved. Dates and floating times are taken as UTC.
  std::optional<Instance> Find(const DateTime& recurrence_id) const;

 private:
  class Series;

  Period span_{.start = kDistantFuture, .end = kDistantPast};
  std::shared_ptr<const Series> series_;  // Shared by the copies. Null if there are no instances.
};

// Gives a RECURRENCE-ID, RDATE or EXDATE the type and zone of its series' DTSTART.
DateTime AlignWithStart(const DateTime& time, const DateTime& start);

}  // namespace vobject
