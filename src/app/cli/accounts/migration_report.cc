#include "app/cli/accounts/migration_report.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/migration/migration_json.h"
#include "admin/operations/migration.h"
#include "app/cli/text.h"
#include "base/counted.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

constexpr TextTable::Align kFigures = TextTable::Align::kRight;

std::string FigureOf(const json::object& row, std::string_view name) {
  return std::to_string(NumberOf(row, name));
}

bool FitsQuota(const json::object& report) {
  return FlagOf(ObjectOf(report, "quota"), "fits");
}

std::string NoteOnFolder(const json::object& folder) {
  const std::string skipped = TextOf(folder, "skipped");
  if (skipped == "shared") return "skipped: other users' or public folders";
  if (skipped == "gone") return "no longer at the old server";
  if (!skipped.empty()) return "skipped: " + skipped;
  if (std::string trouble = TextOf(folder, "trouble"); !trouble.empty()) return trouble;
  if (!FlagOf(folder, "compared")) return "not finished";
  return FlagOf(folder, "view") ? "a view: only what no other folder has" : "";
}

std::string TableOfFolders(const json::object& report) {
  struct Figure {
    const char* title;
    const char* name;
  };
  std::vector<Figure> figures = {{"COPIED", "copied_mails"}, {"LEFT OUT", "left_out"}, {"NOW HERE", "mails_here"}};
  if (FlagOf(report, "dry_run")) figures = {{"TO COPY", "missing_mails"}};
  std::vector<TextTable::Column> columns = {{"FOLDER"}, {"NAME HERE"}, {"SIZE", kFigures}, {"MAILS", kFigures}};
  for (const Figure& figure : figures) columns.push_back({figure.title, kFigures});
  columns.push_back({"NOTE"});
  TextTable table(std::move(columns));
  for (const json::object& folder : RowsOf(report, "folders")) {
    std::vector<std::string> cells = {TextOf(folder, "folder"), TextOf(folder, "mailbox"),
                                      BytesCell(folder, "source_bytes"), FigureOf(folder, "source_mails")};
    for (const Figure& figure : figures) cells.push_back(FigureOf(folder, figure.name));
    if (folder.contains("skipped")) std::fill(cells.begin() + 2, cells.end(), "");
    cells.push_back(NoteOnFolder(folder));
    table.AddRow(std::move(cells));
  }
  return table.size() == 0 ? "" : table.ToString() + "\n";
}

std::string TableOfCollections(const json::object& report) {
  TextTable table({{"KIND"}, {"NAME"}, {"ITEMS", kFigures}, {"COPIED", kFigures}, {"LEFT OUT", kFigures}, {"NOTE"}});
  std::string left_out;
  for (const json::object& row : RowsOf(report, "collections")) {
    table.AddRow({TextOf(row, "kind"), TextOf(row, "name"), FigureOf(row, "source_items"),
                  FigureOf(row, "copied_items"), FigureOf(row, "left_out"), NoteOnFolder(row)});
    for (const std::string& item : TextsOf(row, "left_out_items"))
      left_out += Printable(fmt::format("left out in {}: {}", TextOf(row, "name"), item)) + "\n";
  }
  return table.size() == 0 ? "" : table.ToString() + left_out + "\n";
}

std::string TableOfLeftOut(const json::object& report) {
  TextTable table(
      {{"LEFT OUT IN"}, {"UID", kFigures}, {"DATE"}, {"SIZE", kFigures}, {"FROM"}, {"SUBJECT"}, {"REASON"}});
  std::uint64_t all = 0;
  for (const json::object& folder : RowsOf(report, "folders")) {
    if (!folder.contains("skipped")) all += NumberOf(folder, "left_out");
    for (const json::object& mail : RowsOf(folder, "left_out_mails")) {
      table.AddRow({TextOf(folder, "folder"), FigureOf(mail, "uid"), LocalTimeOf(mail, "date", "%Y-%m-%d"),
                    SizeCell(mail, "bytes"), TextOf(mail, "from"), TextOf(mail, "subject"), TextOf(mail, "reason")});
    }
  }
  std::string text = table.size() == 0 ? "" : table.ToString();
  if (all > table.size()) text += fmt::format("{} more are left out, and are not listed\n", all - table.size());
  return text.empty() ? "" : text + "\n";
}

std::string CountsText(const json::object& report) {
  const std::string source = fmt::format("{} ({})", base::Counted(NumberOf(report, "source_mails"), "mail"),
                                         BytesCell(report, "source_bytes"));
  if (FlagOf(report, "dry_run")) {
    return fmt::format("{} of {} would be copied, which is {}", NumberOf(report, "missing_mails"), source,
                       BytesCell(report, "missing_bytes"));
  }
  return fmt::format("{} of {} are copied", NumberOf(report, "copied_mails"), source);
}

std::string StateText(const json::object& migration) {
  if (migration.empty()) return "";
  std::string text = "state: " + TextOf(migration, "state");
  if (migration.contains("last_round")) text += "; last round: " + TimeCell(migration, "last_round");
  if (migration.contains("paused_until")) text += "; paused until " + TimeCell(migration, "paused_until");
  if (const std::string trouble = TextOf(migration, "trouble"); !trouble.empty()) text += "; " + trouble;
  return text;
}

std::string QuotaText(const json::object& report) {
  const json::object quota = ObjectOf(report, "quota");
  std::vector<std::string> uses;
  if (NumberOf(quota, "bytes_max") > 0)
    uses.push_back(fmt::format("{} of {}", BytesCell(quota, "bytes"), BytesCell(quota, "bytes_max")));
  if (NumberOf(quota, "mails_max") > 0)
    uses.push_back(
        fmt::format("{} of {}", NumberOf(quota, "mails"), base::Counted(NumberOf(quota, "mails_max"), "mail")));
  if (uses.empty()) return "";
  const char* const advice = "; over its quota the account gets no new mail, so raise it with `posthorn user quota`";
  return fmt::format("quota: the account needs {}{}", fmt::join(uses, " and "), FitsQuota(report) ? "" : advice);
}

}  // namespace

Result<json::object> MakeImportReport(CommandCall* call, std::span<const transfer::FolderReport> folders,
                                      bool is_dry_run) {
  const std::string address = call->Text("address");
  json::object report = admin::ReportJson(address, folders, {.is_dry_run = is_dry_run});
  ASSIGN_OR_RETURN(json::object quota,
                   call->Call(op::MigrateFit::kDeclaration.name, {{"address", address},
                                                                  {"mails", NumberOf(report, "missing_mails")},
                                                                  {"bytes", NumberOf(report, "missing_bytes")}}));
  report["quota"] = std::move(quota);
  RETURN_IF_ERROR(AddRoom(call, &report));
  return report;
}

Result<> AddRoom(CommandCall* call, json::object* counts) {
  if (NumberOf(*counts, "missing_bytes") == 0) return {};
  ASSIGN_OR_RETURN(const json::object room, call->Call(op::MigrateRoom::kDeclaration.name, {}));
  (*counts)["room_bytes"] = NumberOf(room, "room_bytes");
  return {};
}

bool HasRoomOnVolumes(const json::object& counts) {
  return !counts.contains("room_bytes") || NumberOf(counts, "missing_bytes") <= NumberOf(counts, "room_bytes");
}

bool IsGoodReport(const json::object& report) {
  return TextOf(report, "outcome") == "complete" &&
         (!FlagOf(report, "dry_run") || (FitsQuota(report) && HasRoomOnVolumes(report)));
}

std::string ReportText(const json::object& report) {
  std::vector<std::string> lines = {
      StateText(ObjectOf(report, "migration")), QuotaText(report), RoomText(report),
      fmt::format("{}: {}; {}", TextOf(report, "address"), ShortOutcome(report), CountsText(report))};
  std::erase(lines, "");
  for (std::string& line : lines) line = Printable(line);
  return fmt::format("{}{}{}{}", TableOfFolders(report), TableOfLeftOut(report), TableOfCollections(report),
                     fmt::join(lines, "\n"));
}

std::string ShortOutcome(const json::object& report) {
  const std::string outcome = TextOf(report, "outcome");
  if (outcome == "unfinished") return "not finished";
  if (outcome == "left_out") return fmt::format("{} left out", NumberOf(report, "left_out"));
  if (!FlagOf(report, "dry_run")) return FitsQuota(report) ? "complete" : "complete, but over its quota";
  if (!FitsQuota(report)) return "too large for its quota";
  return HasRoomOnVolumes(report) ? "fits" : "too large for the volume";
}

std::string RoomText(const json::object& counts) {
  if (!counts.contains("room_bytes")) return "";
  const char* const advice = "; unless it compresses enough, add disk space";
  return fmt::format("disk: the missing mail has {}, and there is room for {}{}", BytesCell(counts, "missing_bytes"),
                     BytesCell(counts, "room_bytes"), HasRoomOnVolumes(counts) ? "" : advice);
}

}  // namespace app
