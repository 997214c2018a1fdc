// Repetition: an RRULE with its DTSTART, which is compared by the dates that it yields. Clients write an unchanged rule
// in their own way: with or without its defaults, with BYSETPOS for an ordinal, or with COUNT for UNTIL.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "vobject/time/date_time.h"

namespace vobject::itip {

// Rules are expanded only if their texts or zones differ, and then over their first and last years. A rule that cannot
// be expanded equals only its own text. Thread: any.
class Repetition {
 public:
  // The default stands for an event without a rule.
  Repetition() = default;
  Repetition(std::string_view rule, DateTime start, std::string_view zone_name);

  bool empty() const { return pattern_.empty(); }
  bool has_end() const { return !end_.empty(); }
  Repetition WithoutEnd() const;

  // Says whether both are rules, and each date of `other` is one of this.
  bool Includes(const Repetition& other) const;
  // Equal texts are equal whatever their starts, which the caller compares.
  bool operator==(const Repetition& other) const;

 private:
  struct Dates {
    std::vector<Time> starts;
    Time last;  // The rule has no later date.
  };

  std::optional<Dates> List(Time from, std::size_t count_max) const;

  std::string pattern_;          // In upper case, without the end.
  std::string end_;              // UNTIL or COUNT.
  std::set<std::string> terms_;  // Of the pattern, without defaults.
  DateTime start_;
  std::string zone_name_;
};

}  // namespace vobject::itip
