#include "app/cli/calendars/file_import.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>

#include "admin/operations/calendars/collections.h"
#include "app/cli/text.h"
#include "app/transfer/pst_file.h"
#include "base/utf8.h"
#include "mail/digest.h"
#include "mail/text/charset.h"
#include "transfer/files.h"
#include "transfer/maildir_folders.h"
#include "transfer/saved_files.h"

namespace app {
namespace {

using base::Result;

constexpr std::uint64_t kCollectionFileBytesMax = 1ull << 30;
constexpr std::size_t kSentBatchBytes = 256u << 10;
// What Outlook, Apple and Google call the main calendar and address book.
// clang-format off
constexpr std::string_view kMainCollectionTitles[] = {
    "calendar", "kalender", "calendrier", "calendario", "calendário", "agenda",
    "contacts", "kontakte", "contactos", "contatos", "contatti", "contactpersonen"};
// clang-format on

Result<vobject::ImportFile> OpenCollectionFile(const std::filesystem::path& path, const CommandCall& call) {
  ASSIGN_OR_RETURN(std::string bytes, transfer::ReadWhole(AT_FDCWD, path, kCollectionFileBytesMax));
  return vobject::ImportFile::Open(std::move(bytes),
                                   {.zone = call.Text("time_zone"), .has_no_private_events = call.Flag("not_private")});
}

}  // namespace

Result<> CollectionFileImport::Add(const std::string& address, const std::filesystem::path& path) {
  if (std::exchange(address_, address) != address) sent_.clear();
  batch_ = {};
  // Unpacking a PST file can take an hour, which a mistyped address would waste.
  RETURN_IF_ERROR(call_->Call(op::CollectionList::kDeclaration.name, {{"address", address}}));
  RETURN_IF_ERROR(AddPath(path));
  return Send();
}

void CollectionFileImport::Fail(const std::string& sentence) {
  counts_.failed += 1;
  Tell(sentence);
}

Result<> CollectionFileImport::Report() {
  progress_.Finish();
  if (counts_.failed > 0) call_->exit_code = kExitFailed;
  std::string text = fmt::format("{}{} added, {} changed, {} there already", call_->Flag("dry_run") ? "dry run: " : "",
                                 counts_.added, counts_.changed, counts_.unchanged);
  if (counts_.kept > 0)
    text += fmt::format("; {} were changed here or are newer, and stay so without --replace", counts_.kept);
  if (counts_.failed > 0) text += fmt::format("; {} could not be imported", counts_.failed);
  return call_->Report({{"added", counts_.added},
                        {"changed", counts_.changed},
                        {"unchanged", counts_.unchanged},
                        {"kept", counts_.kept},
                        {"failed", counts_.failed}},
                       text);
}

// No link is followed, so whoever has supplied a folder cannot make the import read other people's files.
Result<> CollectionFileImport::AddPath(const std::filesystem::path& path) {
  std::error_code failed;
  const std::filesystem::file_status status = std::filesystem::symlink_status(path, failed);
  if (std::filesystem::is_directory(status)) return AddFolder(path, "");
  if (!std::filesystem::is_regular_file(status) || !IsPstFile(path)) return AddFile({path, path, ""});
  UnpackedPst unpacked;
  const Result<std::vector<std::string>> notes = unpacked.Fill(path, UnpackedPst::Items::kCalendarsAndContacts);
  if (!notes) {
    Fail(notes.error().message());
    return {};
  }
  Tell(path.string() + ": readpst gives no tasks, and events without attendees and exceptions");
  if (!call_->Flag("not_private"))
    Tell(path.string() + ": its events become private, because readpst does not say which are; see --not-private");
  return AddFolder(unpacked.folder(), path);
}

Result<> CollectionFileImport::AddFolder(const std::filesystem::path& folder, const std::string& pst) {
  const Result<std::vector<std::string>> names = transfer::ListNames(folder, !pst.empty());
  if (!names) Fail(names.error().message());
  for (const std::string& name : names.value_or(std::vector<std::string>())) {
    const std::filesystem::path path = folder / name;
    const std::string ending = transfer::EndingOfName(name);
    std::error_code failed;
    if (std::filesystem::is_directory(std::filesystem::symlink_status(path, failed))) {
      RETURN_IF_ERROR(AddFolder(path, pst));
    } else if (!pst.empty()) {
      RETURN_IF_ERROR(
          AddFile({path, fmt::format("{}, {}/{}", pst, folder.filename().string(), name), folder.filename()}));
    } else if (ending == ".ics" || ending == ".vcf" || ending == ".csv" || ending == ".pst" || ending == ".zip") {
      RETURN_IF_ERROR(AddPath(path));
    } else if (ending != ".jpg") {  // Google Takeout repeats the photos of the cards as files.
      Tell(path.string() + " is left out, because it is not an .ics, .vcf, .csv or .pst file");
    }
  }
  return {};
}

Result<> CollectionFileImport::AddFile(const Source& source) {
  const Result<vobject::ImportFile> file = OpenCollectionFile(source.path, *call_);
  if (!file) {
    Fail(source.shown + ": " + file.error().message());
    return {};
  }
  const vobject::FileContents& contents = file->contents();
  for (const std::string& warning : contents.warnings) Tell(source.shown + ": " + warning);
  const std::string into = TargetOf(source, contents);
  if (std::tie(batch_.has_cards, batch_.into) != std::tie(contents.has_cards, into)) RETURN_IF_ERROR(Send());
  std::tie(batch_.has_cards, batch_.into, batch_.color) =
      std::tuple(contents.has_cards, into, base::CutText(contents.color, 32));
  for (std::size_t i = 0; i < file->size(); ++i) {
    if (source.folder.empty()) progress_.Update(Printable(source.shown), ProgressUnit::kThings, i, file->size());
    const Result<vobject::ValidObject> object = file->Read(i);
    if (!object) {
      Fail(source.shown + ": " + object.error().message());
      continue;
    }
    // Two versions of an object would replace each other in every run.
    const std::string digest = mail::HexDigestOf(object->bytes);
    const auto [sent, is_new] = sent_.emplace(std::tuple(contents.has_cards, into, object->summary.uid), digest);
    if (is_new) {
      batch_.objects += object->bytes;
    } else if (sent->second == digest) {
      counts_.unchanged += 1;
    } else {
      Fail(fmt::format("{}: line {}: an earlier item has the same UID", source.shown, contents.items[i].line));
    }
    if (batch_.objects.size() >= kSentBatchBytes) RETURN_IF_ERROR(Send());
  }
  return {};
}

// Empty: the default collection.
std::string CollectionFileImport::TargetOf(const Source& source, const vobject::FileContents& contents) const {
  if (!call_->Text("into").empty()) return call_->Text("into");
  std::string title(base::CutText(source.folder.empty() ? contents.name : source.folder, 256));
  const std::string lower = mail::LowerUtf8(title);
  return lower == mail::LowerUtf8(address_) || std::ranges::count(kMainCollectionTitles, lower) > 0 ? "" : title;
}

Result<> CollectionFileImport::Send() {
  if (batch_.objects.empty()) return {};
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call_->Node());
  const boost::json::object request{{"address", address_},
                                    {"into", batch_.into},
                                    {"color", batch_.color},
                                    {"replace", call_->Flag("replace")},
                                    {"dry_run", call_->Flag("dry_run")}};
  ASSIGN_OR_RETURN(const boost::json::object answer, node->CallWithBody(op::CollectionImport::kDeclaration.name,
                                                                        request, {std::exchange(batch_.objects, {})}));
  counts_.Add({.added = NumberOf(answer, "added"),
               .changed = NumberOf(answer, "changed"),
               .unchanged = NumberOf(answer, "unchanged"),
               .kept = NumberOf(answer, "kept"),
               .failed = NumberOf(answer, "failed")});
  for (const std::string& problem : TextsOf(answer, "problems")) Tell(address_ + ": " + problem);
  return {};
}

void CollectionFileImport::Tell(const std::string& sentence) {
  progress_.Finish();
  call_->invocation.Warn("posthorn: " + Printable(sentence) + "\n");
}

}  // namespace app
