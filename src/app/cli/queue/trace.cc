#include "app/cli/queue/trace.h"

#include <algorithm>
#include <ctime>
#include <optional>
#include <string_view>

#include <CLI/CLI.hpp>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/queue/queue_criteria.h"
#include "app/cli/queue/trace_text.h"
#include "app/cli/text.h"
#include "mail/ascii.h"

namespace app {

namespace json = boost::json;

namespace {

constexpr std::uint32_t kEventsMax = 1'000;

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

}  // namespace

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

TraceSubcommand::TraceSubcommand(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const trace =
      root->add_subcommand("trace", "Trace a message: its acceptance, each delivery attempt, and where it is now");
  trace
      ->add_option(
          "WHAT", what_,
          "A message's id (from its Received field, the log or `queue list`), or a sender, From or recipient address")
      ->type_name("");
  trace
      ->add_option("--from", from_,
                   "Envelope sender or From address; x.test or @x.test is a whole domain, <> the null sender")
      ->type_name("ADDRESS");
  trace->add_option("--to", to_, "A recipient; x.test or @x.test is a whole domain")->type_name("ADDRESS");
  trace->add_option("--subject", subject_, "Part of the subject, case-insensitive")->type_name("TEXT");
  trace
      ->add_option("--since", since_,
                   "Accepted since this time: 2h (ago), 3d, 2026-11-20, 2026-11-20T08:30 (local time)")
      ->type_name("TIME");
  trace->add_option("--until", until_, "Accepted before this time")->type_name("TIME");
  trace->add_option("--limit", limit_, "Maximum number of messages, newest first (default: 100)")
      ->type_name("COUNT")
      ->check(CLI::Range(std::uint32_t{1}, kEventsMax));
  trace->footer(
      "All criteria must match. The newest message comes first.\n"
      "Examples:\n"
      "  posthorn trace 4f2a9c01d3e8b765\n"
      "  posthorn trace alice@example.test --since 2h\n"
      "  posthorn trace --from @news.test --to bob@example.test --since 2026-11-20\n"
      "  posthorn trace 80000001-2a --json");
  invocation_->SetAction(trace, [this] { return Trace(); });
}

base::Result<json::object> TraceSubcommand::Arguments() const {
  json::object arguments;
  if (!what_.empty()) arguments[what_.contains('@') ? "address" : "id"] = what_;
  if (!from_.empty()) arguments["from"] = from_;
  if (!to_.empty()) arguments["to"] = to_;
  if (!mail::Trim(subject_).empty()) arguments["subject"] = subject_;
  const base::WallTime now = base::SystemClock().WallNow();
  if (!since_.empty()) {
    ASSIGN_OR_RETURN(const base::WallTime since, ParseMoment(since_, now));
    arguments["since"] = SecondsOf(since);
  }
  if (!until_.empty()) {
    ASSIGN_OR_RETURN(const base::WallTime until, ParseMoment(until_, now));
    arguments["until"] = SecondsOf(until);
  }
  arguments["limit"] = limit_;
  return arguments;
}

int TraceSubcommand::Trace() {
  auto arguments = Arguments();
  if (!arguments) return invocation_->Fail(arguments.error());
  auto node = invocation_->ConnectToNode();
  if (!node) return invocation_->Fail(node.error());
  const auto answer = node->Call("trace.find", *std::move(arguments));
  if (!answer) return invocation_->Fail(answer.error());
  Print(*answer);
  return kExitOk;
}

void TraceSubcommand::Print(const json::object& answer) const {
  std::size_t count = 0;
  const json::value* const mails = answer.if_contains("mails");
  if (mails != nullptr && mails->is_array()) {
    for (const json::value& mail : mails->get_array()) {
      if (!mail.is_object()) continue;
      count += 1;
      if (invocation_->is_json()) {
        invocation_->PrintJson(mail.get_object());
      } else {
        invocation_->Print((count > 1 ? "\n" : "") + TracedMailText(mail.get_object()));
      }
    }
  }
  const bool has_more = FlagOf(answer, "more");
  std::ostream& notes = invocation_->is_json() ? *invocation_->terminal().err : invocation_->out();
  if (count == 0 && !invocation_->is_json()) {
    notes << "the history has no such mail: it may be older than history.keep_days, or was never accepted\n"
             "refused mail is in the log of the node that refused it, by envelope sender and recipient:\n"
             "  journalctl -u posthorn | grep -E ' (sender|recipient|mail)_refused '\n";
  }
  if (has_more) {
    notes << fmt::format("\nthese are the newest {}, and there are more: give --limit, --until or narrower criteria\n",
                         count);
  }
  if (const json::value* const silent = answer.if_contains("silent_nodes")) {
    notes << fmt::format("\nthe nodes {} did not answer, so their part of the history is missing\n",
                         json::serialize(*silent));
  }
}

}  // namespace app
