#include "app/cli/calendars/files.h"

#include <filesystem>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/operations/calendars/collections.h"
#include "app/cli/calendars/file_import.h"
#include "base/counted.h"
#include "base/printable.h"
#include "transfer/files.h"
#include "transfer/maildir_folders.h"
#include "vobject/files/export.h"
#include "vobject/time/zone.h"

namespace app {
namespace {

using base::Result;

Result<> ImportCalendarFiles(CommandCall* call) {
  std::error_code failed;
  const std::filesystem::path path = std::filesystem::canonical(call->Text("path"), failed);
  if (failed) return base::ErrnoError("open " + call->Text("path"), failed.value());
  CollectionFileImport import(call);
  RETURN_IF_ERROR(import.Add(call->Text("address"), path));
  return import.Report();
}

// The failure of one account stops no other.
Result<> ImportSiteCalendars(CommandCall* call) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, transfer::ListNames(call->Text("path"), false));
  RETURN_IF_ERROR(call->Node());
  CollectionFileImport import(call);
  for (const std::string& name : names) {
    const std::filesystem::path path = std::filesystem::path(call->Text("path")) / name;
    std::error_code failed;
    const std::string address = std::filesystem::is_directory(path, failed) ? name : path.stem().string();
    const Result<> added = address.contains('@') ? import.Add(address, path)
                                                 : base::Error(base::Errc::kInvalid, "its name is not an address");
    if (!added) import.Fail(fmt::format("{}: {}", path.string(), added.error().message()));
  }
  return import.Report();
}

Result<> ExportCalendarFile(CommandCall* call) {
  // The file gets its name by a rename, which would replace a device or a link such as /dev/stdout.
  std::error_code failed;
  const std::filesystem::file_status status = std::filesystem::symlink_status(call->Text("path"), failed);
  if (std::filesystem::exists(status) && !std::filesystem::is_regular_file(status))
    return call->Misused(call->Text("path") + " is not a regular file");
  std::map<std::string, std::string> by_uid;
  ProgressBar progress(call->invocation, call->Flag("quiet"));
  boost::json::object request = call->Declared();
  boost::json::object page;
  do {
    ASSIGN_OR_RETURN(page, call->Call(request));
    for (const boost::json::object& row : RowsOf(page, "objects")) by_uid[TextOf(row, "uid")] = TextOf(row, "text");
    progress.Update("exporting", ProgressUnit::kThings, by_uid.size(), 0);
    request["after"] = TextOf(page, "next");
  } while (page.contains("next"));
  progress.Finish();
  const bool has_cards = call->Text("kind") == "contacts";
  vobject::FileWriter writer = has_cards ? vobject::FileWriter::ForCards() : vobject::FileWriter::ForCalendar();
  std::string text = writer.Begin(TextOf(page, "title"), TextOf(page, "color"));
  std::string damaged;
  for (const auto& [uid, bytes] : by_uid) {
    if (bytes.empty()) {
      damaged += ' ' + base::ReplaceUnprintable(uid, "?");
      continue;
    }
    ASSIGN_OR_RETURN(vobject::Component object, vobject::Parse(bytes));
    text += writer.Add(std::move(object));
  }
  RETURN_IF_ERROR(transfer::ReplaceFile(call->Text("path"), text + writer.End()));
  if (!damaged.empty()) {
    return base::Error(base::Errc::kCorrupt,
                       "the file is incomplete; run `posthorn mffs scrub` and `posthorn backup "
                       "repair`, because the objects with these UIDs are damaged:" +
                           damaged);
  }
  return call->Report({{"exported", by_uid.size()}},
                      "exported " + base::Counted(by_uid.size(), has_cards ? "card" : "item"));
}

std::string CheckZoneName(const std::string& name) {
  return vobject::Zone::Named(name) ? "" : "there is no such time zone; give a name such as Europe/Berlin";
}

// clang-format off
std::vector<CommandOption> WithFileImportOptions(std::vector<CommandOption> own) {
  using enum CommandOption::Kind;
  own.insert(own.end(), {
      {.spelling = "--time-zone ZONE", .argument = "time_zone", .kind = kText,
       .help = "The zone of calendars that name none; series and all-day events in a PST file need it",
       .check = CheckZoneName},
      {"--not-private", "not_private", kFlag, "Show a PST file's events to all who may read the calendar, even private ones"},
      {"--replace", "replace", kFlag, "Also replace what was changed here"},
      {"--dry-run", "dry_run", kFlag, "Read the files and count; import nothing"},
      {"--quiet", "quiet", kFlag, "Show no progress"}});
  return own;
}

constexpr std::string_view kFileImportFooter =
    "No invitation is sent. Running it again changes nothing.\n"
    "Exit codes: 0 all was imported, 1 something failed (details on standard error), 75 the node is not running.\n{}";

}  // namespace

Subcommand CalendarImportSubcommand() {
  using enum CommandOption::Kind;
  return {"import", About("Import calendars and contacts from .ics, .vcf, CSV or PST files"),
          {"alice@example.test Takeout/Calendar", "alice@example.test contacts.csv --into Customers"},
          ImportCalendarFiles, WithFileImportOptions({
              {"ADDRESS", "address", kText, "An existing account"},
              {"PATH", "path", kText, "A file, or a folder of files"},
              {"--into NAME", "into", kText,
               "The name or title of the collection (default: the title that the file has, or else `default`)"}}),
          kFileImportFooter};
}

Subcommand CalendarSiteImportSubcommand() {
  return {"import-site", About("Import the calendars and contacts of many accounts from files"),
          {"/srv/export --time-zone Europe/Berlin"}, ImportSiteCalendars, WithFileImportOptions({
              {"FOLDER", "path", CommandOption::Kind::kText,
               "Its files and subfolders are named by address: alice@example.test.pst, bob@example.test/"}}),
          kFileImportFooter};
}

Subcommand CalendarExportSubcommand() {
  using enum CommandOption::Kind;
  return {"export", Of<op::CollectionExport>("Write a calendar as an .ics file, or an address book as a .vcf file"),
          {"alice@example.test default alice.ics", "alice@example.test default alice.vcf --contacts"},
          ExportCalendarFile,
          {{"FILE", "path", kText, "It is replaced if it exists"}, {"--quiet", "quiet", kFlag, "Show no progress"}}};
}
// clang-format on

}  // namespace app
