#include "sieve/dates.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include "base/utc_time.h"
#include "mail/ascii.h"
#include "sieve/lexer.h"

namespace sieve {
namespace {

constexpr std::pair<std::string_view, const char*> kDateFormats[] = {
    {"year", "%Y"},   {"month", "%m"},  {"day", "%d"},        {"date", "%Y-%m-%d"}, {"hour", "%H"},
    {"minute", "%M"}, {"second", "%S"}, {"time", "%H:%M:%S"}, {"weekday", "%w"}};
constexpr int kJulianDayOf1970 = 40'587;  // Modified Julian Day.

std::string FormatZone(std::chrono::minutes zone, std::string_view separator) {
  const auto minutes = std::abs(zone.count());
  return fmt::format("{}{:02}{}{:02}", zone.count() < 0 ? '-' : '+', minutes / 60, separator, minutes % 60);
}

}  // namespace

base::Result<std::chrono::minutes> ParseZone(std::string_view zone) {
  const bool has_sign = zone.starts_with('+') || zone.starts_with('-');
  if (!has_sign || zone.size() != 5 || !std::ranges::all_of(zone.substr(1), mail::IsAsciiDigit)) {
    return base::Error(base::Errc::kInvalid, "a time zone looks like \"+0100\", not like " + Quoted(zone));
  }
  const auto two_digits = [zone](std::size_t at) { return (zone[at] - '0') * 10 + (zone[at + 1] - '0'); };
  const std::chrono::minutes offset(two_digits(1) * 60 + two_digits(3));
  return zone.starts_with('-') ? -offset : offset;
}

base::Result<std::string> FormatDatePart(const mail::HeaderDate& date, std::string_view part) {
  const std::string name = mail::LowerAscii(part);
  const auto local = std::chrono::floor<std::chrono::seconds>(date.time + date.zone);
  for (const auto& [known, format] : kDateFormats) {
    if (name == known) return base::FormatUtc(local, format);
  }
  if (name == "julian") {
    return std::to_string(std::chrono::floor<std::chrono::days>(local).time_since_epoch().count() + kJulianDayOf1970);
  }
  if (name == "iso8601") {
    return base::FormatUtc(local, "%Y-%m-%dT%H:%M:%S") + (date.zone.count() == 0 ? "Z" : FormatZone(date.zone, ":"));
  }
  if (name == "std11") return mail::FormatDate(date.time, date.zone);
  if (name == "zone") return FormatZone(date.zone, "");
  return base::Error(base::Errc::kInvalid, "there is no date part " + Quoted(part));
}

}  // namespace sieve
