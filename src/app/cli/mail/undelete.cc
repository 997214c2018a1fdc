// posthorn undelete, and the commands of `posthorn calendar` that do the same for events and cards.
#include "app/cli/mail/undelete.h"

#include <map>

#include <fmt/format.h>

#include "admin/operations/calendars/deleted_objects.h"
#include "admin/operations/mail.h"
#include "admin/operations/removals.h"
#include "app/cli/progress_bar.h"
#include "app/cli/queue/trace.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "retention/undeleter.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using enum CommandOption::Kind;

// Seconds since 1970; 0 for no text.
base::Result<std::int64_t> SecondsOfMoment(const std::string& text) {
  if (text.empty()) return 0;
  const base::WallTime now = base::SystemClock().WallNow();
  ASSIGN_OR_RETURN(const base::WallTime time, ParseMoment(text, now));
  if (time > now) return base::Error(base::Errc::kInvalid, fmt::format("{} is in the future", Printable(text)));
  return std::max<std::int64_t>(std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count(), 1);
}

std::vector<std::string> CellsOfDeleted(const boost::json::object& item) {
  static const std::map<std::string, std::string> kHow{
      {"in_deleted_folder", "with folder"}, {"discarded", "Sieve"}, {"expired", "retention"}, {"folder", "folder"}};
  const auto how = kHow.find(TextOf(item, "what"));
  const bool is_message = item.contains("bytes");
  return {is_message ? std::to_string(NumberOf(item, "id")) : "",
          LocalTimeOf(item, "deleted", "%Y-%m-%d %H:%M"),
          how == kHow.end() ? TextOf(item, "what") : how->second,
          TextOf(item, "folder"),
          is_message ? ReadableBytes(NumberOf(item, "bytes")) : "",
          TextOf(item, "from"),
          TextOf(item, "subject")};
}

// Returns how many messages the answer has brought back.
std::uint64_t AddToReport(const boost::json::object& answer, retention::UndeleteReport* report) {
  std::uint64_t mails = 0;
  for (const boost::json::object& row : RowsOf(answer, "folders")) {
    retention::UndeleteReport::Folder& folder = report->folders[TextOf(row, "folder")];
    folder.restored += NumberOf(row, "restored");
    folder.moved_back += NumberOf(row, "moved_back");
    folder.is_made = folder.is_made || FlagOf(row, "created");
    mails += NumberOf(row, "restored") + NumberOf(row, "moved_back");
  }
  report->left = NumberOf(answer, "left");
  return mails;
}

std::string TextOfReport(const retention::UndeleteReport& report, bool is_dry_run) {
  if (report.folders.empty()) return "there is nothing to bring back\n";
  TextTable table(
      {{"FOLDER"}, {"UNDELETED", TextTable::Align::kRight}, {"MOVED BACK", TextTable::Align::kRight}, {""}});
  for (const auto& [name, folder] : report.folders) {
    table.AddRow({name, std::to_string(folder.restored), std::to_string(folder.moved_back),
                  folder.is_made ? "folder created" : ""});
  }
  return table.ToString() + (is_dry_run ? "this was a dry run: nothing was changed\n" : "");
}

std::string NoteOnAge(const boost::json::object& arguments, const boost::json::object& answer, base::WallTime now) {
  const std::chrono::days kept(NumberOf(answer, "keep_days"));
  const base::WallTime at{std::chrono::seconds(NumberOf(arguments, "at"))};
  if (!answer.contains("keep_days") || at >= now - kept) return {};
  return fmt::format("deleted mail is kept for {} days; what was deleted before that needs `posthorn restore`\n",
                     kept.count());
}

Result<> ListDeletedMail(CommandCall* call) {
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  ASSIGN_OR_RETURN(call->arguments["since"], SecondsOfMoment(call->Text("time")));
  call->arguments.emplace("limit", 50);
  const std::uint64_t limit = call->Number("limit");
  constexpr TextTable::Align kRight = TextTable::Align::kRight;
  TextTable table({{"ID", kRight}, {"DELETED"}, {"HOW"}, {"FOLDER"}, {"SIZE", kRight}, {"FROM"}, {"SUBJECT"}});
  std::string total;
  PagedCommand paged{.command = call->operation.name, .rows = "items", .page_size = 1000, .rows_max = limit};
  paged.arguments = call->Declared();
  paged.on_page = [&total](const json::object& page) {
    total = fmt::format("the account has {} deleted messages, {}", NumberOf(page, "mails"), BytesCell(page, "bytes"));
  };
  RETURN_IF_ERROR(ForEachRow(node, paged, [&](const json::object& item) {
    if (!call->PrintsJson(item)) table.AddRow(CellsOfDeleted(item));
  }));
  if (call->invocation.is_json()) return {};
  call->invocation.out() << (table.size() == 0 ? "nothing was found; " : table.ToString()) << total
                         << (table.size() == limit && limit != 0 ? "; --limit 0 shows all\n" : "\n");
  return {};
}

// Repeats the call until nothing is left.
Result<> RestoreDeleted(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  // Each operation has at most one of the two.
  ASSIGN_OR_RETURN(const std::int64_t seconds, SecondsOfMoment(call->Text("time")));
  for (const char* const name : {"since", "at"}) call->arguments[name] = seconds;
  const Invocation& invocation = call->invocation;
  const base::SystemClock clock;
  ProgressBar progress(invocation, invocation.is_json());
  retention::UndeleteReport report;
  std::uint64_t done = 0;
  json::object answer;
  do {
    ASSIGN_OR_RETURN(answer, call->Call());
    call->PrintsJson(answer);
    done += AddToReport(answer, &report);
    if (report.left > 0) progress.Update("undelete", ProgressUnit::kThings, done, done + report.left);
  } while (report.left > 0);
  progress.Finish();
  if (!invocation.is_json())
    invocation.out() << TextOfReport(report, call->Flag("dry_run"))
                     << NoteOnAge(call->arguments, answer, clock.WallNow());
  return {};
}

Result<> ListDeletedObjects(CommandCall* call) {
  ASSIGN_OR_RETURN(call->arguments["since"], SecondsOfMoment(call->Text("time")));
  return Table("items", {{"ID", "id"},
                         {"DELETED", "deleted", TimeCell},
                         {"STATE", "state"},
                         {"COLLECTION", "collection"},
                         {"TITLE", "title"},
                         {"UID", "uid"}})(call);
}

std::string TextOfUndeletedObjects(const json::object& total, bool replaces) {
  const std::string undeleted = fmt::format("undeleted events and cards: {}; calendars and address books: {}\n",
                                            NumberOf(total, "objects"), NumberOf(total, "collections"));
  if (replaces) {
    return fmt::format(
        "{}given an earlier version: {}\n"
        "left as they are, because the organizer has changed them since, or scheduling refuses: {}\n",
        undeleted, NumberOf(total, "replaced"), NumberOf(total, "not_replaced"));
  }
  const std::uint64_t left_out = NumberOf(total, "were_there");
  return fmt::format("{}left out, because the account has their name or UID, or the room is taken: {}\n{}", undeleted,
                     left_out, left_out > 0 ? "--replace gives an event or card an earlier version\n" : "");
}

// Repeats the call until nothing is left.
Result<> UndeleteObjects(CommandCall* call) {
  ASSIGN_OR_RETURN(call->arguments["since"], SecondsOfMoment(call->Text("time")));
  json::object arguments = call->Declared();
  json::object total;
  do {
    ASSIGN_OR_RETURN(const json::object answer, call->Call(arguments));
    for (const char* const name : {"collections", "objects", "were_there", "damaged", "replaced", "not_replaced"})
      total[name] = NumberOf(total, name) + NumberOf(answer, name);
    arguments["after"] = TextOf(answer, "next");
  } while (arguments["after"] != "");
  if (!call->PrintsJson(total)) call->invocation.Print(TextOfUndeletedObjects(total, call->Flag("replace")));
  if (NumberOf(total, "damaged") == 0) return {};
  return base::Error(base::Errc::kCorrupt,
                     fmt::format("damaged objects, which only `posthorn restore --account` brings back: {}",
                                 NumberOf(total, "damaged")));
}

// Repeats the call until nothing is left.
Result<> PurgeDeleted(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  RETURN_IF_ERROR(
      call->Confirm(fmt::format("Purge all mail and accounts that were deleted {} or more days ago, for good?",
                                NumberOf(call->arguments, "older_than_days"))));
  json::object total;
  for (bool has_more = true; has_more;) {
    ASSIGN_OR_RETURN(const json::object answer, call->Call());
    for (const char* const name : {"accounts", "mails"}) total[name] = NumberOf(total, name) + NumberOf(answer, name);
    has_more = FlagOf(answer, "more");
  }
  return call->Report(total, fmt::format("purged removed accounts: {}; deleted messages: {}",
                                         NumberOf(total, "accounts"), NumberOf(total, "mails")));
}

CommandOption DeletedSinceOption() {
  return {"--since TIME", "time", kText,
          "Only what was deleted since: 2h (ago), 3d, 2026-11-20, 2026-11-20T08:30 (local time)"};
}

}  // namespace

// clang-format off
Subcommand DeletedObjectsSubcommand() {
  return {"deleted", Of<op::CalendarDeleted>(), {"alice@example.test --since 2d"}, ListDeletedObjects,
          {DeletedSinceOption()}};
}

Subcommand UndeleteObjectsSubcommand() {
  return {"undelete", Of<op::CalendarUndelete>(), {"alice@example.test 17 18", "alice@example.test --since 2h"},
          UndeleteObjects, {DeletedSinceOption()}};
}

Subcommand UndeleteSubcommand() {
  const CommandOption at{.spelling = "--at TIME", .argument = "time", .kind = kText,
      .help = "2h (ago), 3d, 2026-11-20, 2026-11-20T08:30 (local time)", .is_required = true};
  return Group("undelete", "List and bring back expunged mail and deleted folders", {
      {"list", Of<op::UndeleteList>(), {"alice@example.test --subject invoice --since 2d"}, ListDeletedMail,
       {{"--since TIME", "time", kText, "Deleted since: 2h (ago), 3d, 2026-11-20, 2026-11-20T08:30 (local time)"},
       {"--limit NUMBER", "limit", kInteger, "Show at most so many (50); 0: all"}}},
      {"mail", Of<op::UndeleteMail>(), {"alice@example.test 17 18"}, RestoreDeleted},
      {"folder", Of<op::UndeleteFolder>(), {"alice@example.test Trash/Projects --into Projects"}, RestoreDeleted,
       {DeletedSinceOption()}},
      {"account", Of<op::UndeleteAccount>(), {"alice@example.test --at 2026-11-20T08:30 --dry-run"}, RestoreDeleted,
       {at}},
      {"purge", Of<op::UndeletePurge>(), {"--older-than 3"}, PurgeDeleted, {YesOption()}},
  }, {"list alice@example.test", "folder alice@example.test Projects"},
      "{}\nDeleted mail is kept for undelete.keep_days.");
}
// clang-format on

}  // namespace app
