#include "app/cli/queue/queue_text.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "app/cli/pages.h"
#include "app/cli/queue/trace_text.h"
#include "app/cli/text.h"
#include "queue/hold.h"
#include "queue/recipient_state.h"

namespace app {

namespace json = boost::json;

namespace {

constexpr std::size_t kKeyColumnsMax = 32;
constexpr std::string_view kCut = "\xe2\x80\xa6";  // U+2026, an ellipsis.

std::string SenderOf(const json::object& mail) {
  return "<" + TextOf(mail, "sender") + ">";
}

// "in 12 min", or "now"; empty when no attempt is planned. A past one is read as 0.
std::string DueOf(const json::object& object) {
  if (!object.contains("due_in_seconds")) return "";
  return NumberOf(object, "due_in_seconds") == 0 ? "now" : "in " + DurationOf(object, "due_in_seconds");
}

// The same, or "paused 12 min": what the destination waits for.
std::string NextOf(const json::object& object) {
  return object.contains("paused_seconds") ? "paused " + DurationOf(object, "paused_seconds") : DueOf(object);
}

// Why it waits.
std::string AnswerOf(const json::object& object) {
  return TextOf(object, object.contains("pause_reason") ? "pause_reason" : "last_answer");
}

std::string Cut(std::string_view text, std::size_t columns) {
  std::size_t seen = 0;
  std::size_t fits = 0;  // Where the text is cut if it is too long: room is left for the ellipsis.
  for (std::size_t i = 0; i < text.size(); ++i) {
    if ((text[i] & 0xc0) == 0x80) continue;
    seen += 1;
    if (seen == columns) fits = i;
    if (seen > columns) return std::string(text.substr(0, fits)) + std::string(kCut);
  }
  return std::string(text);
}

// Returns, for example, "tried 3 times, again in 12 min: 450 4.2.0 later" or "unbounceable, tried once: 550 no".
std::string FateOf(const json::object& recipient) {
  std::string text = TextOf(recipient, "hold");
  const auto add = [&text](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  const std::uint64_t attempts = NumberOf(recipient, "attempts");
  if (attempts > 0) add(fmt::format("tried {}", attempts == 1 ? "once" : fmt::format("{} times", attempts)));
  if (recipient.contains("paused_seconds")) {
    add("destination paused for " + DurationOf(recipient, "paused_seconds"));
  } else if (const std::string due = DueOf(recipient); !due.empty()) {
    add((attempts > 0 ? "again " : "due ") + due);
  }
  const std::string answer = AnswerOf(recipient);
  if (!answer.empty()) text += (text.empty() ? "" : ": ") + answer;
  return text;
}

// "3 waiting, 1 held": the states that some recipient is in.
std::string StatesOf(const json::object& mail) {
  std::string out;
  for (const auto& [state, name] : queue::kRecipientStates) {
    const std::uint64_t count = NumberOf(mail, name);
    if (count > 0) out += fmt::format("{}{} {}", out.empty() ? "" : ", ", count, name);
  }
  return out;
}

bool IsHeldByFilter(const json::object& mail) {
  return std::ranges::any_of(TextsOf(mail, "holds"), [](const std::string& name) {
    const std::optional<queue::Hold> hold = queue::ParseHold(name);
    return hold && queue::IsOfFilter(*hold);
  });
}

std::vector<std::string> TallyRow(const std::string& key, const json::object& group) {
  std::vector<std::string> cells{Cut(key, kKeyColumnsMax), std::to_string(NumberOf(group, "mails"))};
  for (const json::value& count : admin::ListIn(group, "mails_by_age")) {
    const auto number = count.is_number() ? count.to_number<std::uint64_t>() : 0;
    cells.push_back(number == 0 ? "." : std::to_string(number));
  }
  cells.push_back(DurationOf(group, "oldest_seconds"));
  const bool is_held = NumberOf(group, "waiting") + NumberOf(group, "claimed") == 0;
  std::string next = NextOf(group);
  if (next.empty()) next = is_held ? "held" : "claimed";
  cells.push_back(std::move(next));
  cells.push_back(AnswerOf(group));
  return cells;
}

std::size_t WidestLineOf(std::string_view text) {
  std::size_t widest = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    widest = std::max(widest, end - at);
    at = end + 1;
  }
  return widest;
}

// Why mail waits is what is looked for: where the terminal has no room for it beside the numbers, it has lines of its
// own.
std::string TallyTable(const std::string& by, const std::vector<std::string>& ages,
                       std::vector<std::vector<std::string>> rows, std::size_t columns) {
  using Align = TextTable::Align;
  constexpr std::size_t kAnswerColumnsMin = 40;
  std::vector<TextTable::Column> titles{{by}, {"MAILS", Align::kRight}};
  for (const std::string& name : ages) titles.push_back({name, Align::kRight});
  titles.insert(titles.end(), {{"OLDEST", Align::kRight}, {"NEXT"}});
  // A row of another width is of a node of another version.
  std::erase_if(rows, [&titles](const auto& row) { return row.size() != titles.size() + 1; });
  TextTable numbers(titles);
  for (const auto& row : rows) numbers.AddRow({row.begin(), row.end() - 1});
  const std::string beside = numbers.ToString();
  if (columns == 0 || WidestLineOf(beside) + 2 + kAnswerColumnsMin <= columns) {
    titles.push_back({"LAST ANSWER"});
    TextTable table(std::move(titles));
    for (auto& row : rows) table.AddRow(std::move(row));
    return table.ToString();
  }
  std::size_t at = beside.find('\n') + 1;  // Behind the header.
  std::string text = beside.substr(0, at);
  for (const auto& row : rows) {
    const std::size_t end = beside.find('\n', at) + 1;
    text += beside.substr(at, end - at);
    if (!row.back().empty()) text += "    " + Printable(row.back()) + "\n";
    at = end;
  }
  return text;
}

}  // namespace

std::string QueueListHead() {
  return fmt::format("{:<13} {:>7} {:>10}  {:<8}  {}\n", "ID", "AGE", "SIZE", "CLASS", "SENDER");
}

std::string QueueListLines(const json::object& mail) {
  std::string lines =
      fmt::format("{:<13} {:>7} {:>10}  {:<8}  {}\n", TextOf(mail, "id"), DurationOf(mail, "age_seconds"),
                  ReadableBytes(NumberOf(mail, "bytes")), TextOf(mail, "class"), Printable(SenderOf(mail)));
  const auto recipients = RowsOf(mail, "first_recipients");
  for (const json::object& recipient : recipients) {
    const std::string fate = FateOf(recipient);
    lines += fmt::format("    {:<9} {}{}{}\n", TextOf(recipient, "state"), Printable(TextOf(recipient, "address")),
                         fate.empty() ? "" : "  ", Printable(fate));
  }
  const std::uint64_t count = NumberOf(mail, "recipients");
  if (count > recipients.size()) {
    lines += fmt::format("    of {} recipients: {}\n", count, StatesOf(mail));
  }
  if (const std::string verdict = VerdictText(mail); !verdict.empty() && IsHeldByFilter(mail)) {
    lines += fmt::format("    verdict   {}\n", Printable(verdict));
  }
  return lines;
}

std::string QueueTallyText(const json::object& tally, std::size_t columns) {
  std::string by = TextOf(tally, "by");
  std::ranges::transform(by, by.begin(), [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
  std::vector<std::vector<std::string>> rows{TallyRow("all", ObjectOf(tally, "total"))};
  const auto groups = RowsOf(tally, "groups");
  for (const json::object& group : groups) {
    const std::string key = TextOf(group, "key");
    rows.push_back(TallyRow(by == "SENDER" ? "<" + key + ">" : key, group));
  }
  if (tally.contains("rest")) rows.push_back(TallyRow("(others)", ObjectOf(tally, "rest")));
  std::string text = TallyTable(by, TextsOf(tally, "ages"), std::move(rows), columns);
  const std::uint64_t count = NumberOf(tally, "group_count");
  if (count > groups.size()) text += fmt::format("and {} more; --limit shows them\n", count - groups.size());
  return text;
}

std::string QueuedMailText(const json::object& mail) {
  const std::pair<const char*, std::string> facts[] = {
      {"id", TextOf(mail, "id")},
      {"mail id", TextOf(mail, "mail_id")},
      {"class", TextOf(mail, "class")},
      {"verdict", VerdictText(mail)},
      {"sender", SenderOf(mail)},
      {"subject", TextOf(mail, "subject")},
      {"queued", TextOf(mail, "queued_at") + " (" + DurationOf(mail, "age_seconds") + " ago)"},
      {"size", ReadableBytes(NumberOf(mail, "bytes"))},
      {"received", fmt::format("{} from {} ({}) with {}", TextOf(mail, "received_at"), TextOf(mail, "client_ip"),
                               TextOf(mail, "helo"), TextOf(mail, "protocol"))},
      {"account", TextOf(mail, "account")},
      {"origin", TextOf(mail, "origin")},
      {"owner", TextOf(mail, "owner")},
  };
  std::string text;
  for (const auto& [name, value] : facts) {
    if (!value.empty()) text += fmt::format("{:<10}{}\n", name, Printable(value));
  }
  TextTable table(
      {{"RECIPIENT"}, {"STATE"}, {"ATTEMPTS", TextTable::Align::kRight}, {"NEXT ATTEMPT"}, {"LAST ANSWER"}});
  for (const json::object& recipient : RowsOf(mail, "recipients")) {
    const std::string hold = recipient.contains("hold") ? " (" + TextOf(recipient, "hold") + ")" : "";
    table.AddRow({TextOf(recipient, "address"), TextOf(recipient, "state") + hold,
                  std::to_string(NumberOf(recipient, "attempts")), NextOf(recipient), AnswerOf(recipient)});
  }
  return text + "\n" + table.ToString();
}

}  // namespace app
