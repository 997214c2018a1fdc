#include "imap/proto/date_time.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "mail/time_text.h"

namespace imap {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using namespace std::chrono_literals;

constexpr std::array<std::string_view, 12> kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                      "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};

}  // namespace

Result<std::chrono::sys_seconds> ParseDateTime(std::string_view text) {
  const auto time = mail::ParseTimeAs(text, "%d-%b-%E4Y %H:%M:%S %z");
  if (!time) return Error(Errc::kInvalid, "a date and time looks like \"17-Jul-1996 02:44:25 -0700\"");
  // A leap second stays in its day, by which SEARCH finds the message.
  return text.contains(":60") ? *time - 1s : *time;
}

Result<std::chrono::sys_days> ParseDate(std::string_view text) {
  const auto midnight = mail::ParseTimeAs(text, "%d-%b-%E4Y");
  if (!midnight) return Error(Errc::kInvalid, "not a date as in 17-Jul-1996: " + std::string(text.substr(0, 40)));
  return std::chrono::floor<std::chrono::days>(*midnight);
}

std::string FormatDateTime(std::chrono::sys_seconds time) {
  using std::chrono::sys_days;
  constexpr std::chrono::sys_seconds kFirst = sys_days(0y / 1 / 1);
  constexpr std::chrono::sys_seconds kLast = sys_days(9999y / 12 / 31) + 23h + 59min + 59s;
  time = std::clamp(time, kFirst, kLast);
  const sys_days day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  return fmt::format("\"{:2}-{}-{:04} {:02}:{:02}:{:02} +0000\"", static_cast<unsigned>(date.day()),
                     kMonths[static_cast<unsigned>(date.month()) - 1], static_cast<int>(date.year()),
                     clock.hours().count(), clock.minutes().count(), clock.seconds().count());
}

}  // namespace imap
