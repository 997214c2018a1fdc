#include "transfer/from_line.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <vector>

#include <fmt/format.h>

#include "base/text.h"
#include "imap/proto/flags.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "transfer/text_pieces.h"

namespace transfer {

namespace {

using Words = std::vector<std::string_view>;

constexpr std::array<std::string_view, 7> kDays = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
constexpr std::array<std::string_view, 12> kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                      "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
constexpr std::string_view kDaemon = "MAILER-DAEMON";
// One of these begins any mail. X- is the beginning of a name.
constexpr std::string_view kMailFields[] = {"ARC-Seal",
                                            "Authentication-Results",
                                            "Bcc",
                                            "Cc",
                                            "Content-Type",
                                            "Content-Transfer-Encoding",
                                            "Date",
                                            "Delivered-To",
                                            "DKIM-Signature",
                                            "DomainKey-Signature",
                                            "Envelope-To",
                                            "From",
                                            "In-Reply-To",
                                            "Message-ID",
                                            "MIME-Version",
                                            "Newsgroups",
                                            "Path",
                                            "Received",
                                            "Received-SPF",
                                            "References",
                                            "Reply-To",
                                            "Return-Path",
                                            "Sender",
                                            "Status",
                                            "Subject",
                                            "To",
                                            "User-Agent"};

template <std::size_t N>
std::optional<unsigned> PositionIn(const std::array<std::string_view, N>& names, std::string_view word) {
  const auto found = std::ranges::find(names, word);
  if (found == names.end()) return std::nullopt;
  return static_cast<unsigned>(found - names.begin());
}

// "22:13:20" or "22:13".
std::optional<std::chrono::seconds> ParseClock(std::string_view word) {
  unsigned parts[3] = {0, 0, 0};
  if (!word.contains(':')) return std::nullopt;
  for (unsigned& part : parts) {
    const auto number = base::ParseNumber<std::uint32_t>(base::TakeUntil(&word, ':'));
    if (!number) return std::nullopt;
    part = *number;
    if (word.empty()) break;
  }
  if (!word.empty() || parts[0] > 23 || parts[1] > 59 || parts[2] > 60) return std::nullopt;
  return std::chrono::hours(parts[0]) + std::chrono::minutes(parts[1]) + std::chrono::seconds(parts[2]);
}

// "+0130", "GMT+0130"; names of zones count as UTC.
std::chrono::minutes OffsetOf(std::string_view word) {
  if (word.starts_with("GMT") || word.starts_with("UTC")) word.remove_prefix(3);
  if (word.size() != 5 || (word[0] != '+' && word[0] != '-')) return {};
  const auto digits = base::ParseNumber<std::uint32_t>(word.substr(1));
  if (!digits) return {};
  const std::chrono::minutes offset(*digits / 100 * 60 + *digits % 100);
  return word[0] == '-' ? -offset : offset;
}

// The words behind the name of the day: day and month in any order, then the clock, and in any place a year and a zone.
std::optional<std::int64_t> ParseDate(const Words& words, std::size_t at) {
  if (at + 2 >= words.size()) return std::nullopt;
  const bool month_is_first = PositionIn(kMonths, words[at]).has_value();
  const auto month = PositionIn(kMonths, words[month_is_first ? at : at + 1]);
  const auto day = base::ParseNumber<std::uint32_t>(words[month_is_first ? at + 1 : at]);
  if (!month || !day) return std::nullopt;
  std::optional<std::uint32_t> year;
  std::optional<std::chrono::seconds> clock;
  std::chrono::minutes offset{};
  for (std::size_t i = at + 2; i < words.size() && i < at + 6; ++i) {
    const auto number = words[i].size() == 4 ? base::ParseNumber<std::uint32_t>(words[i]) : std::nullopt;
    const auto time = clock ? std::nullopt : ParseClock(words[i]);
    if (number) year = number;
    if (time) clock = time;
    // A year stands in front of the clock at most.
    if (!number && !time && !clock) return std::nullopt;
    if (!number && !time && offset.count() == 0) offset = OffsetOf(words[i]);
  }
  if (!year || !clock) return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::year(static_cast<int>(*year)), std::chrono::month(*month + 1),
                                         std::chrono::day(*day)};
  if (!date.ok()) return std::nullopt;
  const auto time = std::chrono::sys_days(date) + *clock - offset;
  return std::chrono::duration_cast<std::chrono::microseconds>(time.time_since_epoch()).count();
}

std::optional<std::int64_t> FindDate(const Words& words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view day = words[i].ends_with(',') ? words[i].substr(0, words[i].size() - 1) : words[i];
    if (!PositionIn(kDays, day).has_value()) continue;
    if (const auto date = ParseDate(words, i + 1); date.has_value()) return date;
  }
  return std::nullopt;
}

bool IsSender(std::string_view word) {
  return word == "-" || word == kDaemon || word.contains('@');
}

// "10:00:00", "2020-01-06T10:00:00Z".
bool HasClock(const Words& words) {
  return std::ranges::any_of(words, [](std::string_view word) {
    const std::size_t colon = word.find(':');
    const auto is_digit = [&](std::size_t at) { return at < word.size() && word[at] >= '0' && word[at] <= '9'; };
    return colon != std::string_view::npos && colon > 0 && is_digit(colon - 1) && is_digit(colon + 1);
  });
}

// Empty: the line is no field.
std::string_view FieldNameOf(std::string_view line) {
  std::string_view name = line.substr(0, std::min(line.find(':'), line.size()));
  if (name.size() == line.size()) return {};
  while (name.ends_with(' ') || name.ends_with('\t')) name.remove_suffix(1);
  const bool is_name = std::ranges::all_of(name, [](char c) { return c > 0x20 && c < 0x7f; });
  return is_name ? name : std::string_view();
}

bool IsMailField(std::string_view name) {
  if (name.size() > 2 && imap::EqualsIgnoreCase(name.substr(0, 2), "X-")) return true;
  return std::ranges::any_of(kMailFields, [&](std::string_view known) { return imap::EqualsIgnoreCase(known, name); });
}

}  // namespace

FromLine ReadFromLine(std::string_view line) {
  FromLine from;
  if (!line.starts_with("From ")) return from;
  const Words words = WordsOf(line.substr(5));
  from.has_sender = !words.empty() && IsSender(words[0]);
  from.is_ours = from.has_sender && words[0] == kDaemon;
  from.date_us = FindDate(words);
  if (from.date_us.has_value()) {
    from.kind = FromLine::Kind::kDated;
  } else if (words.empty() || (from.has_sender && (words.size() == 1 || HasClock(words)))) {
    from.kind = FromLine::Kind::kBare;
  }
  return from;
}

bool BeginsMail(const FromLine& from, bool is_behind_empty_line, std::string_view next) {
  if (from.kind == FromLine::Kind::kText) return false;
  const std::string_view name = FieldNameOf(next);
  const bool is_mail_field = !name.empty() && IsMailField(name);
  // Some programs put no empty line behind a mail; they do write a sender and a date.
  if (!is_behind_empty_line) return from.kind == FromLine::Kind::kDated && from.has_sender && is_mail_field;
  if (from.kind == FromLine::Kind::kBare) return is_mail_field;
  const bool is_empty = next.empty() || next == "\n" || next == "\r\n";
  return !name.empty() || is_empty || from.is_ours || next.starts_with(">From ");
}

std::string FormatFromLine(std::int64_t date_us) {
  const auto time = std::chrono::floor<std::chrono::seconds>(
      std::chrono::sys_time<std::chrono::microseconds>(std::chrono::microseconds(std::max<std::int64_t>(date_us, 0))));
  const auto days = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(days);
  const std::chrono::hh_mm_ss clock(time - days);
  return fmt::format("From {} {} {} {:2} {:02}:{:02}:{:02} {:04}\n", kDaemon,
                     kDays[std::chrono::weekday(days).c_encoding()], kMonths[unsigned(date.month()) - 1],
                     unsigned(date.day()), clock.hours().count(), clock.minutes().count(), clock.seconds().count(),
                     std::min(9999, int(date.year())));
}

std::optional<std::int64_t> DeliveryDateOf(std::string_view mail) {
  const auto received = mail::FindHeader(mail, "Received");
  const auto semicolon = received.has_value() ? received->rfind(';') : std::string_view::npos;
  auto date = semicolon != std::string_view::npos ? mail::ParseDate(received->substr(semicolon + 1)) : std::nullopt;
  if (!date.has_value()) {
    const auto field = mail::FindHeader(mail, "Date");
    if (field.has_value()) date = mail::ParseDate(*field);
  }
  if (!date.has_value()) return std::nullopt;
  return date->time.time_since_epoch().count();
}

}  // namespace transfer
