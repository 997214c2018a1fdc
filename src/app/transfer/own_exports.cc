#include "app/transfer/own_exports.h"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <optional>
#include <utility>

#include <boost/json/parse.hpp>
#include <fcntl.h>
#include <fmt/format.h>

#include "app/cli/pages.h"
#include "base/counted.h"
#include "mail/text/charset.h"
#include "mail/text/csv.h"
#include "mail/text/typed_text.h"
#include "store/hidden_folders.h"
#include "transfer/files.h"

namespace app {
namespace {

constexpr std::string_view kWithdrawnInManifest = "(withdrawn)";

struct ExportedFile {
  std::string owner{};  // Empty: it is queued or withdrawn mail, or its account is not known.
  std::string folder{};
  std::vector<std::string> flags{};
  std::string received{};
  bool is_deleted = false;
  bool is_whole = true;
};
using ExportedFiles = std::map<std::string, ExportedFile>;

base::Result<ExportedFiles> DescribeExportedFiles(const std::vector<std::string>& paths);
transfer::ListedMessage PlaceOfExported(const ExportedFile& file, bool is_below_owner);

}  // namespace

base::Result<ExportListing> ListOwnExport(const std::vector<std::string>& paths, const std::string& owner,
                                          const std::string& address) {
  ASSIGN_OR_RETURN(const ExportedFiles files, DescribeExportedFiles(paths));
  std::map<std::string, std::uint64_t> owners;
  for (const auto& [path, file] : files) owners[file.owner] += 1;
  const bool takes_all = owner == kAllOwners;
  const std::string wanted =
      owner.empty() && owners.size() == 1 ? owners.begin()->first : mail::LowerUtf8(owner.empty() ? address : owner);
  if (files.empty() && owner.empty()) return {};
  if (files.empty()) return base::Error(base::Errc::kInvalid, "--owner is for a compliance export or a rescue");
  if (!takes_all && !owners.contains(wanted)) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("the export has no mail of {}; give --owner with an account that it has, such as "
                                   "{}, or --owner all",
                                   wanted, owners.rbegin()->first));
  }
  ExportListing listing;
  for (const auto& [path, file] : files) {
    transfer::ListedMessage& message = listing.messages[path] = PlaceOfExported(file, takes_all);
    message.is_wanted = takes_all || file.owner == wanted;
    if (message.is_wanted && !file.is_whole) listing.notes.push_back(path + ": parts of this mail are lost");
  }
  if (!takes_all && owners.size() > 1) {
    listing.notes.push_back(fmt::format("left out: {} in no mailbox of {}; see --owner",
                                        base::Counted(files.size() - owners.at(wanted), "mail"), wanted));
  }
  return listing;
}

namespace {

// mail::FormatCsvRow puts an apostrophe before what a spreadsheet would run.
std::string WithoutFormulaGuard(const std::string& cell) {
  return cell.size() > 1 && cell[0] == '\'' && std::string_view("=+-@").contains(cell[1]) ? cell.substr(1) : cell;
}

// Adds nothing if the folder has no manifest of ours.
base::Result<> ReadExportManifest(const std::string& folder, ExportedFiles* files) {
  constexpr std::uint64_t kManifestBytesMax = 4ull << 30;
  auto bytes = transfer::ReadWhole(AT_FDCWD, folder + "/manifest.csv", kManifestBytesMax);
  if (!bytes) return bytes.error().code() == base::Errc::kNotFound ? base::Result<>() : std::move(bytes).error();
  const std::string text = mail::LabelledTextOfFile(*std::move(bytes));
  mail::CsvReader reader(text);
  const std::vector<std::string> titles = reader.Next().value_or(std::nullopt).value_or(mail::CsvRow()).cells;
  if (std::ranges::count(titles, "account_id") == 0) return {};
  for (;;) {
    auto read = reader.Next();
    if (!read) return std::move(read).error().In(folder + "/manifest.csv");
    if (!*read) return {};
    const std::vector<std::string>& cells = (*read)->cells;
    const auto cell = [&](std::string_view title) {
      const auto column = static_cast<std::size_t>(std::ranges::find(titles, title) - titles.begin());
      return column < cells.size() ? WithoutFormulaGuard(cells[column]) : std::string();
    };
    (*files)[folder + "/" + cell("file")] = {.owner = cell("folder") == kWithdrawnInManifest ? "" : cell("account"),
                                             .folder = cell("folder"),
                                             .received = cell("received"),
                                             .is_deleted = cell("deleted") == "yes",
                                             .is_whole = cell("complete") != "no"};
  }
}

std::optional<ExportedFile> ReadRescuedJson(const std::string& path) {
  constexpr std::uint64_t kJsonBytesMax = 16u << 20;
  const std::string_view ending = path.ends_with(".partial.eml") ? ".partial.eml" : ".eml";
  if (!path.ends_with(ending)) return std::nullopt;
  const auto text = transfer::ReadWhole(AT_FDCWD, path.substr(0, path.size() - ending.size()) + ".json", kJsonBytesMax);
  if (!text) return std::nullopt;
  boost::system::error_code failed;
  const boost::json::value json = boost::json::parse(*text, failed);
  const boost::json::value* const found = json.is_object() ? json.get_object().if_contains("where") : nullptr;
  if (found == nullptr || !found->is_object()) return std::nullopt;
  const boost::json::object& where = found->get_object();
  const bool is_withdrawn = store::IsWithdrawnFolder(TextOf(where, "mailbox"));
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  const auto is_deleted = [](const std::filesystem::path& one) {
    return one.filename() == "deleted" || one.filename() == "perhaps-deleted";
  };
  return ExportedFile{.owner = is_withdrawn ? "" : TextOf(where, "account"),
                      .folder = is_withdrawn ? std::string(kWithdrawnInManifest) : TextOf(where, "mailbox"),
                      .flags = TextsOf(where, "flags"),
                      .received = TextOf(json.get_object(), "received"),
                      .is_deleted = is_deleted(folder) || is_deleted(folder.parent_path()),
                      .is_whole = ending == ".eml"};
}

base::Result<ExportedFiles> DescribeExportedFiles(const std::vector<std::string>& paths) {
  std::map<std::string, ExportedFiles> manifests;  // By folder.
  ExportedFiles files;
  for (const std::string& path : paths) {
    const auto [manifest, is_new] = manifests.try_emplace(std::filesystem::path(path).parent_path().string());
    if (is_new) RETURN_IF_ERROR(ReadExportManifest(manifest->first, &manifest->second));
    if (auto listed = manifest->second.extract(path)) {
      files.insert(std::move(listed));
    } else if (std::optional<ExportedFile> rescued = ReadRescuedJson(path)) {
      files.emplace(path, *std::move(rescued));
    }
  }
  return files;
}

transfer::ListedMessage PlaceOfExported(const ExportedFile& file, bool is_below_owner) {
  transfer::ListedMessage message{.flags = file.flags};
  if (is_below_owner) message.levels.push_back(file.owner.empty() ? "(no account)" : file.owner);
  if (file.is_deleted) message.levels.emplace_back("(deleted)");
  if (!file.folder.empty()) std::ranges::copy(transfer::LevelsOfName(file.folder), std::back_inserter(message.levels));
  if (std::tm time{}; ::strptime(file.received.c_str(), "%Y-%m-%dT%H:%M:%S", &time) != nullptr) {
    message.date_us = std::int64_t{::timegm(&time)} * 1'000'000;
  }
  return message;
}

}  // namespace
}  // namespace app
