#include "vobject/itip/repetition.h"

#include <algorithm>
#include <utility>

#include "mail/ascii.h"
#include "vobject/content_line.h"
#include "vobject/limits.h"
#include "vobject/time/rule.h"

namespace vobject::itip {
namespace {

// The calendar repeats after 28 years, and so many dates of a daily rule meet both changes of the clocks.
constexpr std::chrono::days kComparedDays{28 * 366};
constexpr std::size_t kComparedDatesMax = 400;
// Wall-clock times and Rule::last() are off by less than this.
constexpr std::chrono::days kComparisonMargin{3};

}  // namespace

Repetition::Repetition(std::string_view rule, DateTime start, std::string_view zone_name)
    : start_(std::move(start)), zone_name_(zone_name) {
  const std::string upper = mail::UpperAscii(rule);
  for (const std::string_view part : SplitValue(upper, ';')) {
    if (part.empty()) continue;
    const bool is_end = part.starts_with("UNTIL=") || part.starts_with("COUNT=");
    (is_end ? end_ : pattern_).append(";").append(part);
    if (is_end || part == "INTERVAL=1" || part.starts_with("WKST=")) continue;
    const std::string name(part.substr(0, part.find('=') + 1));
    for (const std::string_view value : SplitValue(part.substr(name.size()), ','))
      terms_.insert(name + std::string(value));
  }
}

Repetition Repetition::WithoutEnd() const {
  Repetition endless = *this;
  endless.end_.clear();
  return endless;
}

bool Repetition::Includes(const Repetition& other) const {
  if (has_end() && !other.has_end()) return false;
  const std::optional<Dates> theirs = other.List(other.start_.ToUtc(), kComparedDatesMax);
  const std::optional<Dates> ours = List(other.start_.ToUtc(), kInstancesMax);
  if (!theirs || !ours || theirs->starts.empty() || ours->starts.empty()) return false;
  // A list that has been cut short says nothing about later dates.
  const Time until = ours->starts.size() == kInstancesMax ? ours->starts.back() : kDistantFuture;
  return std::ranges::all_of(theirs->starts,
                             [&](Time one) { return one > until || std::ranges::binary_search(ours->starts, one); });
}

bool Repetition::operator==(const Repetition& other) const {
  if (empty() || other.empty()) return empty() == other.empty();
  if (terms_ == other.terms_ && end_ == other.end_ && zone_name_ == other.zone_name_) return true;
  const Time first = std::min(start_.ToUtc(), other.start_.ToUtc());
  std::optional<Dates> ours = List(first, kComparedDatesMax);
  std::optional<Dates> theirs = other.List(first, kComparedDatesMax);
  if (!ours || !theirs || ours->starts != theirs->starts) return false;
  if (!has_end() && !other.has_end()) return true;
  const Time last = std::min(ours->last, theirs->last) - kComparisonMargin;
  ours = List(last, kComparedDatesMax);
  theirs = other.List(last, kComparedDatesMax);
  return ours && theirs && ours->starts == theirs->starts;
}

std::optional<Repetition::Dates> Repetition::List(Time from, std::size_t count_max) const {
  if (empty()) return std::nullopt;
  std::int64_t steps_left = kCountStepsMax;
  const auto rule = Rule::Parse((pattern_ + end_).substr(1), start_, &steps_left);
  if (!rule || !rule->has_value()) return std::nullopt;
  const Zone zone = start_.zone.value_or(Zone());
  const Time to = std::min<Time>(from + kComparedDays, kDistantFuture);
  Dates dates{.starts = {}, .last = Zone().ToUtc((*rule)->last())};
  const auto add = [&](LocalTime local) {
    if (const Time time = zone.ToUtc(local); time >= from && time < to) dates.starts.push_back(time);
    return dates.starts.size() < count_max;
  };
  add(start_.local);
  steps_left = kStepsMax / 10;
  (*rule)->ForEach(Zone().ToLocal(from) - kComparisonMargin, Zone().ToLocal(to) + kComparisonMargin, &steps_left, add);
  return steps_left < 0 ? std::nullopt : std::optional(std::move(dates));
}

}  // namespace vobject::itip
