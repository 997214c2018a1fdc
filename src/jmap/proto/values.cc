#include "jmap/proto/values.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "mail/time_text.h"

namespace jmap {
namespace {

namespace chrono = std::chrono;

constexpr std::size_t kIdBytesMax = 255;

bool IsDecimalDigit(char c) {
  return c >= '0' && c <= '9';
}

// Whether the text ends with "Z" or with an offset like "+08:00". cctz also reads "z", "+08" and "+0800".
bool EndsWithNormalOffset(std::string_view text) {
  const std::string_view offset = text.substr(text.size() - std::min<std::size_t>(text.size(), 6));
  return text.ends_with('Z') || (offset.find_first_of("+-") == 0 && offset.find(':') == 3);
}

}  // namespace

bool IsId(std::string_view text) {
  return !text.empty() && text.size() <= kIdBytesMax && std::ranges::all_of(text, [](char c) {
    return IsDecimalDigit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '_';
  });
}

bool IsCreationId(std::string_view text) {
  return text.size() <= kIdBytesMax;
}

bool IsIdOrReference(std::string_view text) {
  return IsId(text.substr(text.starts_with('#') ? 1 : 0));
}

std::optional<std::int64_t> IntOf(const json::value& value) {
  if (!value.is_number()) return std::nullopt;
  const auto number = value.to_number<double>();
  if (std::abs(number) > static_cast<double>(kIntMax) || std::trunc(number) != number) return std::nullopt;
  return static_cast<std::int64_t>(number);
}

// A fraction of zero is accepted, though RFC 8620 §1.4 forbids it: JavaScript's toISOString() always writes one.
std::optional<Date> ParseDate(std::string_view text) {
  constexpr std::size_t kLocalTimeBytes = 19;
  const auto time = mail::ParseTimeAs(text, "%E4Y-%m-%dT%H:%M:%E*S%Ez");
  const auto local = mail::ParseTimeAs(text.substr(0, kLocalTimeBytes), "%E4Y-%m-%dT%H:%M:%S");
  if (!time || !local || !IsDecimalDigit(text.front()) || !EndsWithNormalOffset(text)) return std::nullopt;
  return Date{*time, chrono::floor<chrono::minutes>(*local - *time)};
}

std::optional<chrono::sys_seconds> ParseUtcDate(std::string_view text) {
  const std::optional<Date> date = text.ends_with('Z') ? ParseDate(text) : std::nullopt;
  return date ? std::optional(date->time) : std::nullopt;
}

std::string FormatDate(Date date) {
  constexpr chrono::sys_seconds kFirst = chrono::sys_days(chrono::year(0) / 1 / 1);
  constexpr chrono::sys_seconds kLast = chrono::sys_days(chrono::year(10000) / 1 / 1) - chrono::seconds(1);
  // A Date field of a mail may have an offset that RFC 3339 cannot express.
  if (chrono::abs(date.offset) >= chrono::hours(24)) date.offset = {};
  const chrono::sys_seconds local = std::clamp<chrono::sys_seconds>(date.time + date.offset, kFirst, kLast);
  const chrono::sys_days midnight = chrono::floor<chrono::days>(local);
  const chrono::year_month_day day(midnight);
  const chrono::hh_mm_ss time(local - midnight);
  std::string text = fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}", static_cast<int>(day.year()),
                                 static_cast<unsigned>(day.month()), static_cast<unsigned>(day.day()),
                                 time.hours().count(), time.minutes().count(), time.seconds().count());
  const auto minutes = chrono::abs(date.offset).count();
  if (minutes == 0) return text + 'Z';
  return fmt::format("{}{}{:02}:{:02}", text, date.offset.count() < 0 ? '-' : '+', minutes / 60, minutes % 60);
}

std::string FormatUtcDate(chrono::sys_seconds time) {
  return FormatDate({.time = time});
}

json::array ArrayOf(std::span<const std::string> texts) {
  json::array array;
  array.reserve(texts.size());
  for (const std::string& text : texts) array.emplace_back(std::string_view(text));
  return array;
}

}  // namespace jmap
