#include "app/cli/mail/undelete.h"

#include <functional>
#include <map>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/progress_bar.h"
#include "app/cli/queue/trace.h"
#include "app/cli/text.h"
#include "retention/undeleter.h"

namespace app {
namespace {

constexpr const char* kMomentHelp = "2h (ago), 3d, 2026-11-20, 2026-11-20T08:30 (local time)";
constexpr std::uint32_t kDeletedPageSize = 1000;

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

}  // namespace

UndeleteSubcommands::UndeleteSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const group = root->add_subcommand("undelete", "List and bring back expunged mail and deleted folders");
  group->require_subcommand(1);
  group->footer(
      "Examples:\n  posthorn undelete list alice@example.test\n  posthorn undelete folder alice@example.test Projects\n"
      "Deleted mail is kept for undelete.keep_days, unless the volume needs its space.");
  AddList(group);
  AddRestores(group);
}

CLI::App* UndeleteSubcommands::AddCommand(CLI::App* group, const char* name, const char* description,
                                          const char* example) {
  CLI::App* const command = group->add_subcommand(name, description);
  command->add_option("ADDRESS", address_, "The account: name@domain")->required()->type_name("");
  command->footer(fmt::format("Example:\n  posthorn undelete {} alice@example.test {}", name, example));
  return command;
}

void UndeleteSubcommands::AddList(CLI::App* group) {
  CLI::App* const list =
      AddCommand(group, "list", "List an account's deleted mail, the latest first", "--subject invoice --since 2d");
  list->add_option("--folder", folder_, "Only that of this folder and the folders below it")->type_name("NAME");
  list->add_option("--since", time_, fmt::format("Deleted since: {}", kMomentHelp))->type_name("TIME");
  list->add_option("--from", from_, "Only messages whose From field contains this")->type_name("TEXT");
  list->add_option("--subject", subject_, "Only messages whose subject contains this")->type_name("TEXT");
  list->add_option("--limit", limit_, "Show at most so many (50); 0: all")->type_name("NUMBER");
  invocation_->SetNodeAction(list, std::bind_front(&UndeleteSubcommands::List, this));
}

void UndeleteSubcommands::AddRestores(CLI::App* group) {
  CLI::App* const mail = AddCommand(group, "mail", "Bring single messages back into their folders", "17 18");
  mail->add_option("ID", ids_, "As `posthorn undelete list` shows them")->required()->type_name("");
  mail->add_option("--into", into_, "Put them into this folder instead")->type_name("NAME");
  invocation_->SetNodeAction(mail, std::bind_front(&UndeleteSubcommands::RestoreMail, this));
  CLI::App* const folder = AddCommand(group, "folder", "Bring a deleted folder back, with the folders below it",
                                      "Trash/Projects --into Projects");
  folder->add_option("FOLDER", folder_, "Its name when it was deleted")->required()->type_name("");
  folder->add_flag("--expunged", with_expunged_,
                   "Also the messages that were expunged from it, as from an emptied Trash");
  folder->add_option("--since", time_, fmt::format("Only what was deleted since: {}", kMomentHelp))->type_name("TIME");
  folder->add_option("--into", into_, "Give the folder this name instead")->type_name("NAME");
  invocation_->SetNodeAction(folder, std::bind_front(&UndeleteSubcommands::RestoreFolder, this));
  CLI::App* const account =
      AddCommand(group, "account", "Put all mail back where it was at a given minute; newer mail stays",
                 "--at 2026-11-20T08:30 --dry-run");
  account->add_option("--at", time_, kMomentHelp)->required()->type_name("TIME");
  invocation_->SetNodeAction(account, std::bind_front(&UndeleteSubcommands::RestoreAccount, this));
  for (CLI::App* const command : {mail, folder, account})
    command->add_flag("--dry-run", is_dry_run_, "Only show what would be done");
}

base::Result<> UndeleteSubcommands::List(admin::ControlClient* node) const {
  ASSIGN_OR_RETURN(const std::int64_t since, SecondsOfMoment(time_));
  TextTable table({{"ID", TextTable::Align::kRight},
                   {"DELETED"},
                   {"HOW"},
                   {"FOLDER"},
                   {"SIZE", TextTable::Align::kRight},
                   {"FROM"},
                   {"SUBJECT"}});
  std::string total;
  const PagedCommand command{.command = "undelete.list",
                             .rows = "items",
                             .page_size = kDeletedPageSize,
                             .arguments = {{"address", address_},
                                           {"folder", folder_},
                                           {"since", since},
                                           {"from", from_},
                                           {"subject", subject_}},
                             .rows_max = limit_,
                             .on_page = [&total](const boost::json::object& page) {
                               total = fmt::format("the account has {} deleted messages, {}", NumberOf(page, "mails"),
                                                   ReadableBytes(NumberOf(page, "bytes")));
                             }};
  RETURN_IF_ERROR(ForEachRow(node, command, [&](const boost::json::object& item) {
    if (invocation_->is_json()) {
      invocation_->PrintJson(item);
    } else {
      table.AddRow(CellsOfDeleted(item));
    }
  }));
  if (invocation_->is_json()) return {};
  invocation_->out() << (table.size() == 0 ? "nothing was found; " : table.ToString()) << total
                     << (table.size() == limit_ && limit_ != 0 ? "; --limit 0 shows all\n" : "\n");
  return {};
}

base::Result<> UndeleteSubcommands::RestoreMail(admin::ControlClient* node) const {
  return Restore(node, "undelete.mail", {{"ids", boost::json::array(ids_.begin(), ids_.end())}, {"into", into_}});
}

base::Result<> UndeleteSubcommands::RestoreFolder(admin::ControlClient* node) const {
  ASSIGN_OR_RETURN(const std::int64_t since, SecondsOfMoment(time_));
  return Restore(node, "undelete.folder",
                 {{"folder", folder_}, {"since", since}, {"expunged", with_expunged_}, {"into", into_}});
}

base::Result<> UndeleteSubcommands::RestoreAccount(admin::ControlClient* node) const {
  ASSIGN_OR_RETURN(const std::int64_t at, SecondsOfMoment(time_));
  return Restore(node, "undelete.account", {{"at", at}});
}

base::Result<> UndeleteSubcommands::Restore(admin::ControlClient* node, std::string_view command,
                                            boost::json::object arguments) const {
  arguments["address"] = address_;
  arguments["dry_run"] = is_dry_run_;
  const base::SystemClock clock;
  ProgressBar progress(invocation_->terminal().err, StyleFor(invocation_->terminal().err, invocation_->is_json()),
                       &clock);
  retention::UndeleteReport report;
  std::uint64_t done = 0;
  boost::json::object answer;
  do {
    ASSIGN_OR_RETURN(answer, node->Call(command, arguments));
    if (invocation_->is_json()) invocation_->PrintJson(answer);
    done += AddToReport(answer, &report);
    if (report.left > 0) progress.Update("undelete", ProgressUnit::kThings, done, done + report.left);
  } while (report.left > 0);
  progress.Finish();
  if (!invocation_->is_json())
    invocation_->out() << TextOfReport(report, is_dry_run_) << NoteOnAge(arguments, answer, clock.WallNow());
  return {};
}

}  // namespace app
