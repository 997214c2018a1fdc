#include "node/backup/schedule.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <ranges>
#include <utility>

#include "base/check.h"
#include "mail/ascii.h"

namespace node {
namespace {

constexpr std::array<std::string_view, 7> kScheduleWeekdays{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};

// One or two digits.
std::optional<int> ScheduleNumberBelow(int limit, std::string_view digits) {
  if (digits.empty() || digits.size() > 2 || !std::ranges::all_of(digits, mail::IsAsciiDigit)) return std::nullopt;
  int number = 0;
  for (const char digit : digits) number = number * 10 + (digit - '0');
  return number < limit ? std::optional(number) : std::nullopt;
}

}  // namespace

base::Result<Schedule> Schedule::Parse(std::string_view text, vobject::Zone zone) {
  Schedule schedule;
  schedule.zone_ = std::move(zone);
  for (const auto entry : std::views::split(mail::Trim(text), ',')) {
    RETURN_IF_ERROR(schedule.Add(mail::Trim(std::string_view(entry.begin(), entry.end()))));
  }
  std::ranges::sort(schedule.times_);
  return schedule;
}

base::Result<> Schedule::Add(std::string_view entry) {
  const std::size_t space = entry.find(' ');
  const std::string_view weekday = space == std::string_view::npos ? "" : entry.substr(0, space);
  const std::string_view time = mail::Trim(entry.substr(weekday.size()));
  const std::string_view hours = time.substr(0, time.find(':'));
  const std::optional<int> hour = ScheduleNumberBelow(24, hours);
  const std::optional<int> minute =
      time.size() == hours.size() + 3 ? ScheduleNumberBelow(60, time.substr(hours.size() + 1)) : std::nullopt;
  const std::size_t count_before = times_.size();
  for (int hour_of_week = 0; minute && hour_of_week < 7 * 24; ++hour_of_week) {
    const bool is_day = weekday.empty() || mail::EqualsIgnoreCase(weekday, kScheduleWeekdays.at(hour_of_week / 24));
    if (is_day && (hours == "*" || hour == hour_of_week % 24)) times_.emplace_back(hour_of_week * 60 + *minute);
  }
  if (times_.size() > count_before) return {};
  return base::Error(base::Errc::kInvalid,
                     R"(must be times such as "03:30", "*:15" or "Sun 03:30", separated by commas)");
}

base::WallTime Schedule::NextAfter(base::WallTime time) const {
  CHECK(!is_empty());
  const vobject::LocalTime local = zone_.ToLocal(std::chrono::floor<std::chrono::seconds>(time));
  const std::chrono::local_days day = std::chrono::floor<std::chrono::days>(local);
  std::chrono::local_days monday = day - (std::chrono::weekday(day) - std::chrono::Monday);
  for (;; monday += std::chrono::weeks(1)) {
    for (const std::chrono::minutes since_monday : times_) {
      if (monday + since_monday <= local) continue;
      // In an hour that occurs twice, a later local time may have passed already.
      const base::WallTime next = zone_.ToUtc(monday + since_monday);
      if (next > time) return next;
    }
  }
}

std::chrono::minutes Schedule::LongestGap() const {
  CHECK(!is_empty());
  std::chrono::minutes longest = times_.front() + std::chrono::weeks(1) - times_.back();
  for (std::size_t i = 1; i < times_.size(); ++i) longest = std::max(longest, times_[i] - times_[i - 1]);
  return longest;
}

}  // namespace node
