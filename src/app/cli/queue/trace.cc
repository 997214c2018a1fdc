#include "app/cli/queue/trace.h"

#include <algorithm>
#include <ctime>
#include <optional>
#include <string_view>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "admin/operations/queue.h"
#include "app/cli/queue/queue_criteria.h"
#include "app/cli/queue/trace_text.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "mail/ascii.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using enum CommandOption::Kind;

std::int64_t SecondsOf(base::WallTime time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
}

// Local time, or with a Z behind it, as in JSON, UTC. Nothing: the text has another form, or the day does not exist.
std::optional<base::WallTime> ReadTime(const std::string& text, const char* format) {
  std::tm read{};
  const char* const end = ::strptime(text.c_str(), format, &read);
  if (end == nullptr) return std::nullopt;
  const bool is_utc = std::string_view(end) == "Z" && text.contains('T');
  if (*end != '\0' && !is_utc) return std::nullopt;
  std::tm time = read;
  time.tm_isdst = -1;  // The library finds out.
  const std::time_t seconds = is_utc ? ::timegm(&time) : std::mktime(&time);
  // It makes 1 December of 31 November.
  if (seconds < 0 || time.tm_mday != read.tm_mday) return std::nullopt;
  return base::WallTime(std::chrono::seconds(seconds));
}

std::string ScheduledMailText(const json::object& mail) {
  const std::string reason = TextOf(mail, "reason");
  return fmt::format(
      "{}  from <{}>\n  Subject: {}\n  {}  submitted with JMAP by {}, due at {}\n  now: {}, and not in the queue yet{}\n",
      TextOf(mail, "id"), Printable(TextOf(mail, "sender")), Printable(TextOf(mail, "subject")),
      TimeCell(mail, "created"), Printable(TextOf(mail, "account")), TimeCell(mail, "send_at"), TextOf(mail, "state"),
      reason.empty() ? "" : ": " + Printable(reason));
}

void PrintTraces(const CommandCall& call, const json::object& answer) {
  const Invocation& invocation = call.invocation;
  std::size_t count = 0;
  for (const json::object& mail : RowsOf(answer, "mails")) {
    count += 1;
    if (!call.PrintsJson(mail)) invocation.Print((count > 1 ? "\n" : "") + TracedMailText(mail));
  }
  std::ostream& notes = invocation.is_json() ? *invocation.terminal().err : invocation.out();
  for (const json::object& mail : RowsOf(answer, "scheduled")) {
    notes << (++count > 1 ? "\n" : "") << ScheduledMailText(mail);
  }
  if (count == 0 && !invocation.is_json()) {
    notes << "the history has no such mail: it may be older than history.keep_days, or was never accepted\n"
             "refused mail is in the log of the node that refused it, by envelope sender and recipient:\n"
             "  journalctl -u posthorn | grep -E ' (sender|recipient|mail)_refused '\n";
  }
  if (FlagOf(answer, "more")) {
    notes << fmt::format("\nthese are the newest {}, and there are more: give --limit, --until or narrower criteria\n",
                         RowsOf(answer, "mails").size());
  }
  if (const json::value* const silent = answer.if_contains("silent_nodes")) {
    notes << fmt::format("\nthe nodes {} did not answer, so their part of the history is missing\n",
                         json::serialize(*silent));
  }
}

Result<> TraceMail(CommandCall* call) {
  const std::string what = call->Text("what");
  if (!what.empty()) call->arguments[what.contains('@') ? "address" : "id"] = what;
  // A blank subject is no criterion.
  if (mail::Trim(call->Text("subject")).empty()) call->arguments.erase("subject");
  RETURN_IF_ERROR(ParseTimeArguments(call));
  ASSIGN_OR_RETURN(const json::object answer, call->Call());
  PrintTraces(*call, answer);
  return {};
}

}  // namespace

base::Result<> ParseTimeArguments(CommandCall* call) {
  for (const char* const name : {"since", "until"}) {
    const std::string text = call->Text(name);
    call->arguments.erase(name);
    if (text.empty()) continue;
    ASSIGN_OR_RETURN(const base::WallTime time, ParseMoment(text, base::SystemClock().WallNow()));
    call->arguments[name] = SecondsOf(time);
  }
  return {};
}

base::Result<base::WallTime> ParseMoment(const std::string& typed, base::WallTime now) {
  const std::string text(mail::Trim(typed));
  // 20261120 is a day, and not the seconds of eight months.
  const bool is_day = text.size() == 8 && std::ranges::all_of(text, mail::IsAsciiDigit);
  if (const auto ago = ParseDuration(text); ago.has_value() && !is_day) return now - *ago;
  for (const char* const format :
       {"%Y-%m-%dT%H:%M:%S", "%Y-%m-%dT%H:%M", "%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d", "%Y%m%d"}) {
    if (const auto time = ReadTime(text, format)) return *time;
  }
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is not a time; give a duration as 90s, 5m, 2h or 3d, or "
                                                       "a day as 2026-11-20, or a time as 2026-11-20T08:30",
                                                       Printable(text)));
}

// clang-format off
Subcommand TraceSubcommand() {
  return {"trace", Of<op::TraceFind>("Trace a message: its acceptance, each delivery attempt, and where it is now"),
      {"4f2a9c01d3e8b765", "alice@example.test --since 2h",
      "--from @news.test --to bob@example.test --since 2026-11-20", "80000001-2a --json"}, TraceMail, {{"[WHAT]",
      "what", kText,
      "A message's id (from its Received field, the log or `queue list`), or a sender, From or recipient address"},
      {"--since TIME", "since", kText,
      "Accepted since this time: 2h (ago), 3d, 2026-11-20, 2026-11-20T08:30 (local time)"},
      {"--until TIME", "until", kText, "Accepted before this time"}, {.spelling = "--limit COUNT", .argument = "limit",
      .kind = kInteger, .help = "Maximum number of messages, newest first (default: 100)", .min = 1, .max = 1000}},
      "All criteria must match. The newest message comes first.\n{}"};
}
// clang-format on

}  // namespace app
