// posthorn status
#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/node.h"
#include "app/backup/status_commands.h"
#include "app/cli/node/cluster.h"
#include "app/cli/node/search.h"
#include "app/cli/node/space_text.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "base/counted.h"

namespace app {

namespace json = boost::json;

namespace {

std::string FirstDomains(const std::vector<std::string>& domains) {
  const std::size_t shown = std::min<std::size_t>(domains.size(), 3);
  const std::string first = fmt::format("{}", fmt::join(std::span(domains).first(shown), ", "));
  return shown == domains.size() ? first : fmt::format("{} and {} more", first, domains.size() - shown);
}

// Empty where the node does not tell.
std::string ServingLine(const json::object& serving) {
  if (serving.empty()) return {};
  const std::vector<std::string> domains = TextsOf(serving, "domains");
  const std::vector<std::string> relayed = TextsOf(serving, "relay_domains");
  std::string line = domains.empty() ? "no domain of its own" : FirstDomains(domains);
  if (!relayed.empty()) line += "; relaying " + FirstDomains(relayed);
  if (serving.contains("accounts")) {
    const std::uint64_t accounts = NumberOf(serving, "accounts");
    line += fmt::format("; {}{} account{}", FlagOf(serving, "has_more_accounts") ? "over " : "", accounts,
                        accounts == 1 ? "" : "s");
  }
  if (TextOf(serving, "certificate").empty()) return line + "; self-signed certificate";
  const std::string until = TextOf(serving, "certificate_until");
  const std::size_t count = RowsOf(serving, "certificates").size();
  if (count > 1) return line + fmt::format("; {} certificates, the next expires on {}", count, until);
  return until.empty() ? line : line + "; certificate until " + until;
}

std::string VolumeLine(const json::object& volume) {
  const std::uint64_t capacity = NumberOf(volume, "capacity_bytes");
  const std::uint64_t live = NumberOf(volume, "live_bytes");
  const double percent = capacity == 0 ? 0 : 100.0 * static_cast<double>(live) / static_cast<double>(capacity);
  std::string line =
      fmt::format("{} of {} used ({:.1f} %), {} of {} segments free", ReadableBytes(live), ReadableBytes(capacity),
                  percent, NumberOf(volume, "free_segments"), NumberOf(volume, "segments"));
  if (TextOf(volume, "space_level") == "parked_refused") line += "; SUSPECTED SPAM IS DEFERRED";
  if (TextOf(volume, "space_level") == "new_refused") line += "; NEW MAIL IS DEFERRED";
  if (FlagOf(volume, "read_only")) line += "; READ-ONLY: " + TextOf(volume, "read_only_reason");
  return line;
}

std::string WrittenLine(const json::object& volume) {
  return fmt::format("{} records in {} writes, {} in all, {} segments cleaned, {} damaged blocks found",
                     NumberOf(volume, "records"), NumberOf(volume, "commits"),
                     ReadableBytes(NumberOf(volume, "bytes_written")), NumberOf(volume, "segments_cleaned"),
                     NumberOf(volume, "corrupt_blocks"));
}

std::string RecoveryLine(const json::object& recovery) {
  std::string line = fmt::format("took {} ms, {} records in {} blocks", NumberOf(recovery, "took_milliseconds"),
                                 NumberOf(recovery, "records_found"), NumberOf(recovery, "blocks_scanned"));
  if (FlagOf(recovery, "torn_tail"))
    line += "; the last unacknowledged write was incomplete (normal after a power cut)";
  if (FlagOf(recovery, "ambiguous_tail")) line += "; THE LAST BLOCK IS DAMAGED";
  return line;
}

std::string LogLine(const json::object& log) {
  std::string line =
      fmt::format("{} entries committed, {} pending, {} snapshots written", NumberOf(log, "entries_committed"),
                  NumberOf(log, "proposals_pending"), NumberOf(log, "snapshots_written"));
  const std::uint64_t damaged = NumberOf(log, "damaged_entries");
  if (damaged > 0) line += fmt::format("; {} DAMAGED ENTRIES LEFT OUT: see the log's log_entries_damaged", damaged);
  return line;
}

std::string SessionsLine(const json::object& sessions) {
  std::string line;
  for (const auto& session : sessions) {
    line += fmt::format("{}{} {}", line.empty() ? "" : ", ", std::string_view(session.key()),
                        NumberOf(sessions, session.key()));
  }
  return line.empty() ? "none" : line;
}

void PrintCorruptions(const Invocation& invocation, const json::object& recovery) {
  const std::uint64_t count = NumberOf(recovery, "corruption_count");
  if (count == 0) return;
  invocation.Print(fmt::format("\n{} places of acknowledged mail are damaged:\n", count));
  for (const std::string& sentence : TextsOf(recovery, "corruptions"))
    invocation.Print("  " + Printable(sentence) + "\n");
}

void PrintNodeStatus(const Invocation& invocation, const json::object& status) {
  constexpr std::size_t kLabelColumns = 10;
  const json::object volume = ObjectOf(status, "volume");
  const json::object log = ObjectOf(status, "log");
  const json::object queue = ObjectOf(status, "queue");
  const std::pair<const char*, std::string> lines[] = {
      {"node", fmt::format("{}, version {}, up for {}", TextOf(status, "hostname"), TextOf(status, "version"),
                           DurationOf(status, "uptime_seconds"))},
      {"cluster", status.contains("cluster") ? ClusterLine(ObjectOf(status, "cluster")) : ""},
      {"domains", ServingLine(ObjectOf(status, "serving"))},
      {"sessions", SessionsLine(ObjectOf(status, "sessions"))},
      {"mail", MailSizeLine(ObjectOf(status, "space"))},
      {"volume", VolumeLine(volume)},
      {"forecast", ForecastLine(ObjectOf(status, "space"))},
      {"backup", BackupTimesLine(ObjectOf(status, "backups"))},
      {"search", AttachmentSearchLine(status)},
      {"written", WrittenLine(volume)},
      {"recovery", RecoveryLine(ObjectOf(status, "recovery"))},
      {"log", LogLine(log)},
      {"queue", fmt::format("{} ({}); recipients: {} waiting, {} claimed, {} held",
                            base::Counted(NumberOf(queue, "mails"), "mail"), ReadableBytes(NumberOf(queue, "bytes")),
                            NumberOf(queue, "recipients_waiting"), NumberOf(queue, "recipients_claimed"),
                            NumberOf(queue, "recipients_held"))},
  };
  PrintSummary(invocation, status);
  for (const auto& [name, value] : lines) {
    if (value.empty()) continue;
    const std::string line = fmt::format("{:<{}}{}\n", name, kLabelColumns, Printable(value));
    invocation.out() << WrapLines(line, TerminalColumns(invocation.out()), kLabelColumns);
  }
  const std::vector<json::object> warnings = RowsOf(status, "warnings");
  if (warnings.empty() && TextsOf(ObjectOf(status, "cluster"), "warnings").empty())
    invocation.Print("warnings  none\n");
  for (const json::object& warning : warnings) {
    const std::string text = Printable(TextOf(warning, "key") + ": " + TextOf(warning, "warning"));
    invocation.Print("warning: " + text + "\n");
  }
  for (const json::object& note : RowsOf(status, "notes")) {
    const std::string text = Printable(TextOf(note, "key") + ": " + TextOf(note, "note"));
    invocation.Print("note: " + text + "\n");
  }
  PrintFindingCodes(invocation, status);
  PrintCorruptions(invocation, ObjectOf(status, "recovery"));
}

}  // namespace

// clang-format off
Subcommand StatusSubcommand() {
  return {"status",
      Of<op::Status>("Show the state of the running node: domains, disk space, sessions, queue, recovery, cluster"),
      {"", "--json"}, PrintWith(PrintNodeStatus), {}, "{}\nExit code 75: the node is not running."};
}
// clang-format on

}  // namespace app
