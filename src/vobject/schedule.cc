#include "vobject/schedule.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/text.h"
#include "vobject/object.h"
#include "vobject/time/rule.h"
#include "vobject/timing.h"

namespace vobject {
namespace {

namespace chrono = std::chrono;

// A wall-clock time is less than a day from UTC, and an instance that becomes all-day moves by less than another.
constexpr chrono::seconds kZoneMargin = chrono::days(2);
// What the conversions between zones cost for one instance.
constexpr std::int64_t kStepsPerInstance = 10;

LocalTime AsLocal(Time time) {
  return LocalTime(time.time_since_epoch());
}

Time AsUtc(LocalTime local) {
  return Time(local.time_since_epoch());
}

}  // namespace

// The master component with its recurrence set, and the overrides. An instance is identified by its original start in
// UTC, its "key", for which dates and floating times are taken as UTC.
class Schedule::Series {
 public:
  using Visit = std::function<bool(Instance)>;

  base::Result<> Read(const Component& calendar);
  Period Span() const;
  bool is_exact() const { return is_exact_; }
  // Says whether the rules that are not expanded could put an instance into the range.
  bool MayHaveMore(const Period& range, std::optional<std::size_t> component) const;
  // Visits the instances in the range, in any order. Returns false if `visit` did, or if a limit was reached.
  bool ForEach(Query* query, std::optional<std::size_t> component, const Visit& visit) const;
  std::optional<Instance> Find(const DateTime& recurrence_id) const;

 private:
  struct Override {
    Timing timing;
    DateTime id;
    Time key;
    bool is_onward = false;  // RANGE=THISANDFUTURE
  };
  struct Date {
    LocalTime local;
    std::optional<Duration> length;  // Only for a PERIOD.
  };
  // The instances with keys in `keys` take their properties from `timing`, and move by `shift` on the wall clock.
  struct Stretch {
    const Timing* timing = nullptr;
    Period keys;
    chrono::seconds shift{0};
  };

  base::Result<> ReadRules(const Component& master);
  base::Result<> ReadDates(const Property& list, const Zones& zones);
  DateTime Align(const DateTime& time) const;
  std::vector<Stretch> Stretches() const;
  bool ForEachIn(const Stretch& stretch, const Period& starts, Query* query, const Visit& visit) const;
  std::optional<Instance> InstanceOf(const Stretch& stretch, const Date& date, const Zone& floating) const;
  static Instance InstanceOf(const Override& changed, const Zone& floating);

  std::optional<Timing> master_;
  std::unique_ptr<const Rule> rule_;  // Null if there is none.
  std::vector<Date> dates_;           // DTSTART and the RDATEs, sorted. Empty unless the master recurs.
  chrono::seconds longest_date_{0};
  std::vector<Time> skipped_;        // The keys of EXDATEs and overrides, sorted.
  std::vector<Override> overrides_;  // Sorted by key.
  bool is_exact_ = true;
};

base::Result<> Schedule::Series::Read(const Component& calendar) {
  const Zones zones(calendar);
  for (std::size_t index = 0; index < calendar.components.size(); ++index) {
    const Component& source = calendar.components[index];
    if (!IsEventOrTask(source)) continue;
    ASSIGN_OR_RETURN(Timing timing, Timing::Read(calendar, index, zones));
    if (const Property* const id = source.Find("RECURRENCE-ID")) {
      const std::optional<DateTime> time = zones.Read(id);
      if (!time.has_value()) return base::Error(base::Errc::kInvalid, "RECURRENCE-ID is malformed");
      overrides_.push_back({std::move(timing), *time, {}, id->HasParameter("RANGE", "THISANDFUTURE")});
    } else if (!master_.has_value()) {
      master_ = std::move(timing);
    }
  }
  for (Override& changed : overrides_) {
    changed.id = Align(changed.id);
    changed.key = skipped_.emplace_back(changed.id.ToUtc());
  }
  std::ranges::sort(overrides_, {}, &Override::key);
  if (!master_.has_value()) return {};

  const Component& master = calendar.components[master_->component];
  RETURN_IF_ERROR(ReadRules(master));
  for (const Property& list : master.properties) {
    if (list.name == "RDATE" || list.name == "EXDATE") RETURN_IF_ERROR(ReadDates(list, zones));
  }
  if (rule_ != nullptr || !is_exact_ || !dates_.empty() || !skipped_.empty())
    dates_.push_back({.local = master_->start.local});
  std::ranges::sort(dates_, {}, [](const Date& date) { return std::pair(date.local, !date.length.has_value()); });
  dates_.erase(std::ranges::unique(dates_, {}, &Date::local).begin(), dates_.end());
  std::ranges::sort(skipped_);
  return {};
}

base::Result<> Schedule::Series::ReadRules(const Component& master) {
  is_exact_ = master.Value("EXRULE").empty() && master.FindAll("RRULE").size() <= 1;
  // RFC 5545 §3.8.2.4 requires DTSTART with a rule, but some clients repeat a task from its DUE.
  if (master.Value("RRULE").empty() || (master.Value("DTSTART").empty() && master.Value("DUE").empty())) return {};
  std::int64_t steps_left = kCountStepsMax;
  ASSIGN_OR_RETURN(std::optional<Rule> rule, Rule::Parse(master.Value("RRULE"), master_->start, &steps_left));
  is_exact_ = is_exact_ && rule.has_value();
  if (rule.has_value()) rule_ = std::make_unique<Rule>(*std::move(rule));
  return {};
}

base::Result<> Schedule::Series::ReadDates(const Property& list, const Zones& zones) {
  const std::optional<Zone> zone = zones.Find(list.ParameterValue("TZID"));
  for (std::string_view values = list.value; !values.empty();) {
    std::string_view end = base::TakeUntil(&values, ',');
    const std::optional<DateTime> start = ParseDateTime(base::TakeUntil(&end, '/'), zone);
    if (!start.has_value()) return base::Error(base::Errc::kInvalid, list.name + " is malformed");
    if (list.name == "EXDATE") {
      skipped_.push_back(Align(*start).ToUtc());
      continue;
    }
    const std::optional<DateTime> until = ParseDateTime(end, zone);
    const std::optional<Duration> length = until.has_value() ? LengthBetween(*start, *until) : ParseLength(end);
    if (!end.empty() && !length.has_value()) return base::Error(base::Errc::kInvalid, "RDATE is malformed");
    if (length.has_value()) longest_date_ = std::max(longest_date_, length->nominal + length->exact);
    dates_.push_back({.local = Align(*start).local, .length = length});
  }
  return {};
}

DateTime Schedule::Series::Align(const DateTime& time) const {
  return master_.has_value() ? AlignWithStart(time, master_->start) : time;
}

std::vector<Schedule::Series::Stretch> Schedule::Series::Stretches() const {
  if (dates_.empty()) return {};
  std::vector<Stretch> stretches = {{.timing = &*master_}};
  for (const Override& changed : overrides_) {
    if (!changed.is_onward) continue;
    stretches.back().keys.end = changed.key;
    stretches.push_back({&changed.timing, {.start = changed.key}, changed.timing.start.local - changed.id.local});
  }
  return stretches;
}

Period Schedule::Series::Span() const {
  Period span{.start = kDistantFuture, .end = kDistantPast};
  const auto cover = [&](LocalTime first, LocalTime last, const Timing& timing) {
    const chrono::seconds length = std::max(timing.length.nominal + timing.length.exact, longest_date_);
    span.start = std::min(span.start, std::max(AsUtc(first) - kZoneMargin, kDistantPast));
    span.end = std::max(span.end, std::min(AsUtc(last) + length + kZoneMargin, kDistantFuture));
  };
  if (master_.has_value()) cover(master_->start.local, master_->start.local, *master_);
  for (const Override& each : overrides_) cover(each.timing.start.local, each.timing.start.local, each.timing);
  for (const Stretch& stretch : Stretches()) {
    const LocalTime last = std::max(dates_.back().local, rule_ == nullptr ? dates_.back().local : rule_->last());
    cover(dates_.front().local + stretch.shift, last + stretch.shift, *stretch.timing);
  }
  if (!is_exact_) span.end = kDistantFuture;
  return span;
}

bool Schedule::Series::MayHaveMore(const Period& range, std::optional<std::size_t> component) const {
  return !is_exact_ && component.value_or(master_->component) == master_->component &&
         range.end > master_->start.ToUtc();
}

bool Schedule::Series::ForEach(Query* query, std::optional<std::size_t> component, const Visit& visit) const {
  const auto is_wanted = [&](const Timing& timing) { return component.value_or(timing.component) == timing.component; };
  const auto offer = [&](const Timing& timing, Instance instance) {
    return !timing.Matches(instance, query->range) || visit(std::move(instance));
  };
  // An object that does not recur needs no steps, so the series of others cannot hide it.
  if (dates_.empty() && master_.has_value()) {
    return !is_wanted(*master_) ||
           offer(*master_, master_->InstanceAt(master_->start, master_->length, query->floating));
  }
  query->steps_left -= std::ssize(overrides_);
  if (query->steps_left < 0) return false;
  for (const Override& changed : overrides_) {
    if (!is_wanted(changed.timing)) continue;
    query->steps_left -= kStepsPerInstance;
    if (!offer(changed.timing, InstanceOf(changed, query->floating))) return false;
  }
  return std::ranges::all_of(Stretches(), [&](const Stretch& stretch) {
    const Timing& timing = *stretch.timing;
    const chrono::seconds length = std::max(timing.length.nominal + timing.length.exact, longest_date_);
    const Period starts{query->range.start - length - stretch.shift, query->range.end - stretch.shift};
    return !is_wanted(timing) ||
           ForEachIn(stretch, starts, query, [&](Instance instance) { return offer(timing, std::move(instance)); });
  });
}

// Visits the instances whose original start is in `starts`, and perhaps a few around them.
bool Schedule::Series::ForEachIn(const Stretch& stretch, const Period& starts, Query* query, const Visit& visit) const {
  const LocalTime from = AsLocal(std::max(starts.start, stretch.keys.start)) - kZoneMargin;
  const LocalTime to = AsLocal(std::min(starts.end, stretch.keys.end)) + kZoneMargin;
  const auto visit_date = [&](const Date& date) {
    query->steps_left -= kStepsPerInstance;
    if (query->steps_left < 0) return false;
    std::optional<Instance> instance = InstanceOf(stretch, date, query->floating);
    return !instance.has_value() || visit(*std::move(instance));
  };
  for (auto date = std::ranges::lower_bound(dates_, from, {}, &Date::local); date != dates_.end() && date->local <= to;
       ++date) {
    if (!visit_date(*date)) return false;
  }
  if (rule_ == nullptr) return true;
  const LocalTime horizon = std::max(from, master_->start.local) + chrono::years(kSearchedYearsMax);
  const bool has_finished = rule_->ForEach(from, std::min(to, horizon), &query->steps_left, [&](LocalTime local) {
    return std::ranges::binary_search(dates_, local, {}, &Date::local) || visit_date({.local = local});
  });
  return has_finished && std::min(to, rule_->last()) <= horizon;
}

std::optional<Instance> Schedule::Series::InstanceOf(const Stretch& stretch, const Date& date,
                                                     const Zone& floating) const {
  DateTime id = master_->start;
  id.local = date.local;
  const Time key = id.ToUtc();
  if (key < stretch.keys.start || key >= stretch.keys.end || std::ranges::binary_search(skipped_, key)) {
    return std::nullopt;
  }
  DateTime start = stretch.timing->start;
  start.local = date.local + stretch.shift;
  if (start.is_date) start.local = chrono::floor<chrono::days>(start.local);
  Instance instance = stretch.timing->InstanceAt(start, date.length.value_or(stretch.timing->length), floating);
  instance.recurrence_id = std::move(id);
  return instance;
}

Instance Schedule::Series::InstanceOf(const Override& changed, const Zone& floating) {
  Instance instance = changed.timing.InstanceAt(changed.timing.start, changed.timing.length, floating);
  instance.recurrence_id = changed.id;
  return instance;
}

std::optional<Instance> Schedule::Series::Find(const DateTime& recurrence_id) const {
  const Time key = Align(recurrence_id).ToUtc();
  const auto found_override = std::ranges::lower_bound(overrides_, key, {}, &Override::key);
  if (found_override != overrides_.end() && found_override->key == key) return InstanceOf(*found_override, Zone());
  Query query;
  std::optional<Instance> found;
  for (const Stretch& stretch : Stretches()) {
    if (key < stretch.keys.start || key >= stretch.keys.end) continue;
    ForEachIn(stretch, {key, key}, &query, [&](Instance instance) {
      if (instance.recurrence_id->ToUtc() == key) found = std::move(instance);
      return !found.has_value();
    });
  }
  return found;
}

base::Result<Schedule> Schedule::Of(const Component& calendar) {
  const auto series = std::make_shared<Series>();
  RETURN_IF_ERROR(series->Read(calendar));
  Schedule schedule;
  schedule.span_ = series->Span();
  schedule.series_ = series;
  return schedule;
}

bool Schedule::is_exact() const {
  return series_ == nullptr || series_->is_exact();
}

bool Schedule::Overlaps(Query* query, std::optional<std::size_t> component) const {
  if (series_ == nullptr || !span_.Overlaps(query->range)) return false;
  return series_->MayHaveMore(query->range, component) ||
         !series_->ForEach(query, component, [](const Instance&) { return false; });
}

base::Result<std::vector<Instance>> Schedule::Instances(Query* query) const {
  std::vector<Instance> instances;
  if (series_ == nullptr || !span_.Overlaps(query->range)) return instances;
  const bool has_all = series_->ForEach(query, std::nullopt, [&](Instance instance) {
    instances.push_back(std::move(instance));
    return instances.size() <= kInstancesMax;
  });
  if (!has_all)
    return base::Error(base::Errc::kLimit, "the time range has too many recurrences; ask for a shorter one");
  const auto identity = [](const Instance& instance) { return std::pair(instance.period.start, instance.component); };
  std::ranges::sort(instances, {}, identity);
  // When the clocks skip an hour, two wall-clock times of a rule can be the same instant.
  instances.erase(std::ranges::unique(instances, {}, identity).begin(), instances.end());
  return instances;
}

std::optional<Instance> Schedule::Find(const DateTime& recurrence_id) const {
  return series_ == nullptr ? std::nullopt : series_->Find(recurrence_id);
}

// Outlook names an instance of an all-day series by its local midnight, and others exclude an instance of a timed
// series by its date.
DateTime AlignWithStart(const DateTime& time, const DateTime& start) {
  DateTime aligned = start;
  if (aligned.is_date || time.is_date) {
    aligned.local += chrono::floor<chrono::days>(time.local) - chrono::floor<chrono::days>(aligned.local);
  } else if (aligned.zone.has_value() && time.zone.has_value() && aligned.zone->ToUtc(time.local) != time.ToUtc()) {
    aligned.local = aligned.zone->ToLocal(time.ToUtc());
  } else {
    aligned.local = time.local;
  }
  return aligned;
}

}  // namespace vobject
