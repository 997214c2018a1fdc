// posthorn queue list, show, cat and page: what waits, and why.
#include "admin/operations/queue.h"

#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "app/cli/queue/queue_criteria.h"
#include "app/cli/queue/queue_text.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "base/base64.h"
#include "base/counted.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using enum CommandOption::Kind;

// `bytes` up to the empty line that ends a header, that line left out; nothing: it is not in there.
std::optional<std::string_view> HeaderIn(std::string_view bytes) {
  const std::size_t end = bytes.find("\r\n\r\n");
  if (end == std::string_view::npos) return std::nullopt;
  return bytes.substr(0, end + 2);
}

const char* NoQueuedMail(const CommandCall& call) {
  return CriteriaOf(call).empty() ? "the queue is empty\n" : "no queued mail matches\n";
}

Result<> PrintQueueTally(CommandCall* call) {
  json::object arguments = CriteriaOf(*call);
  arguments["by"] = call->Text("by");
  if (call->arguments.contains("limit")) arguments["limit"] = call->arguments.at("limit");
  ASSIGN_OR_RETURN(const json::object tally, call->Call("queue.tally", std::move(arguments)));
  call->invocation.Warn(WarningOfMissing(tally));
  if (call->PrintsJson(tally)) return {};
  const bool is_empty = NumberOf(ObjectOf(tally, "total"), "mails") == 0;
  call->invocation.Print(is_empty ? NoQueuedMail(*call)
                                  : QueueTallyText(tally, TerminalColumns(call->invocation.out())));
  return {};
}

Result<> ListQueuedMail(CommandCall* call) {
  if (call->arguments.contains("by")) return PrintQueueTally(call);
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  const Invocation& invocation = call->invocation;
  const auto limit = static_cast<std::uint32_t>(call->Number("limit"));
  const PagedCommand paged{.command = call->operation.name,
                           .rows = "mails",
                           .page_size = limit > 0 ? std::min(limit, 200u) : 200,
                           .arguments = CriteriaOf(*call),
                           .rows_max = limit};
  std::uint64_t mails = 0;
  std::uint64_t bytes = 0;
  // Printed as they come: there may be a million.
  RETURN_IF_ERROR(ForEachRowOrWarn(invocation, node, paged, [&](const json::object& mail) {
    mails += 1;
    bytes += NumberOf(mail, "bytes");
    if (call->PrintsJson(mail)) return;
    if (mails == 1) invocation.out() << QueueListHead();
    invocation.Print(QueueListLines(mail));
  }));
  if (invocation.is_json()) return {};
  invocation.Print(mails == 0 ? NoQueuedMail(*call)
                              : fmt::format("{}, {}\n", base::Counted(mails, "mail"), ReadableBytes(bytes)));
  return {};
}

void PrintQueuedMail(const Invocation& invocation, const json::object& mail) {
  invocation.Print(QueuedMailText(mail));
}

Result<> WriteQueuedMail(CommandCall* call) {
  std::string header;
  for (std::uint64_t offset = 0;;) {
    call->arguments["offset"] = offset;
    ASSIGN_OR_RETURN(const json::object answer, call->Call());
    ASSIGN_OR_RETURN(const std::string piece, base::DecodeBase64(TextOf(answer, "base64")));
    offset += piece.size();
    if (call->Flag("header")) header += piece;
    const auto found = HeaderIn(header);
    if (found.has_value() || piece.empty()) {
      call->invocation.out() << found.value_or(header);
      return {};
    }
    if (!call->Flag("header")) call->invocation.out() << piece;
  }
}

}  // namespace

// clang-format off
Subcommand QueueSubcommand() {
  std::vector<CommandOption> of_list{{.spelling = "--by WHAT", .argument = "by", .kind = kText,
      .help = "Count messages by destination, sender, class or hold, and by age, instead of listing them",
      .choices = {"destination", "sender", "class", "hold"}}, {.spelling = "--limit COUNT", .argument = "limit",
      .kind = kInteger, .help = "Maximum number of messages (default: all), or of rows with --by (default: 100)",
      .min = 1, .max = 10'000}};
  AppendCriteriaOptions(&of_list);
  std::vector<Subcommand> commands{
      {"list", Of<op::QueueList>("List queued messages, or summarize them to see why they are waiting"),
       {"", "--by destination", "--by hold", "--recipient @x.test --state held --json"}, ListQueuedMail,
       std::move(of_list)},
      {"show", Of<op::QueueShow>(), {"80000001-2a"}, PrintWith(PrintQueuedMail)},
      {"cat", Of<op::QueueCat>("Write a queued message to standard output unchanged"),
       {"80000001-2a --header", "80000001-2a > mail.eml"}, WriteQueuedMail,
       {{"--header", "header", kFlag, "Write only the header"}}},
  };
  AppendQueueChangeSubcommands(&commands);
  return Group("queue", "Manage the mail queue and the quarantine: list, show, hold, release, ...", std::move(commands),
      {"list --by destination", "list --destination x.test", "show 80000001-2a", "flush"});
}
// clang-format on

}  // namespace app
