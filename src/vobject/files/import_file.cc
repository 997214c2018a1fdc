#include "vobject/files/import_file.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "mail/text/typed_text.h"
#include "vobject/files/blocks.h"
#include "vobject/files/calendar_file.h"
#include "vobject/files/card_file.h"
#include "vobject/files/contacts_csv.h"

namespace vobject {
namespace {

using base::Errc;
using base::Error;
using base::Result;

Result<> CheckIsSavedText(std::string_view text) {
  if (text.starts_with("PK\3\4"))
    return Error(Errc::kInvalid, "it is an archive or a spreadsheet; unpack it, or save it as \"CSV UTF-8\"");
  if (text.contains('\0')) return Error(Errc::kInvalid, "it is not an .ics, .vcf or .csv file; is it compressed?");
  return {};
}

Result<FileContents> ReadContents(std::string_view text, const CalendarHints& hints) {
  RETURN_IF_ERROR(CheckIsSavedText(text));
  // Only the beginning decides, because the notes of a contact in a table can quote a card or an invitation.
  const std::string_view trimmed = mail::Trim(text);
  if (!mail::StartsWithIgnoreCase(trimmed, "BEGIN:")) return ReadContactsCsv(text);
  ASSIGN_OR_RETURN(Blocks found, FindBlocks(text));
  const auto is_card = [](const Block& block) { return block.head.name == "VCARD"; };
  if (found.calendars.size() == 1 && std::ranges::all_of(found.blocks, is_card)) return ReadCardFile(found.blocks);
  ASSIGN_OR_RETURN(FileContents contents, ReadCalendarFile(std::move(found), hints));
  if (!mail::EqualsIgnoreCase(trimmed.substr(trimmed.rfind('\n') + 1), "END:VCALENDAR"))
    contents.warnings.emplace_back("it does not end with END:VCALENDAR; is it cut off?");
  return contents;
}

}  // namespace

Result<ValidObject> Validate(std::string bytes, bool is_card) {
  std::expected<Object, Refusal> object = is_card ? ReadCard(bytes) : ReadCalendarObject(bytes);
  if (!object) return Error(Errc::kInvalid, object.error().message);
  return ValidObject{.bytes = std::move(bytes), .summary = std::move(object->summary)};
}

Result<ValidObject> Mend(std::string bytes, bool is_card) {
  ASSIGN_OR_RETURN(const ImportFile file, ImportFile::Open(std::move(bytes)));
  if (file.size() != 1 || file.contents().has_cards != is_card)
    return Error(Errc::kInvalid, is_card ? "it is not one card" : "it is not one event or task");
  // A text that is cut off may have lost the exceptions of its series.
  if (!file.contents().warnings.empty()) return Error(Errc::kInvalid, file.contents().warnings.front());
  return file.Read(0);
}

Result<ImportFile> ImportFile::Open(std::string bytes, const CalendarHints& hints) {
  ImportFile file;
  file.text_ = std::make_unique<const std::string>(mail::LabelledTextOfFile(std::move(bytes)));
  ASSIGN_OR_RETURN(file.contents_, ReadContents(*file.text_, hints));
  if (file.size() == 0) file.contents_.warnings.emplace_back("it has no events, tasks or contacts");
  return file;
}

Result<ValidObject> ImportFile::Read(std::size_t index) const {
  const FileContents::Item& item = contents_.items.at(index);
  Result<ValidObject> object = [&]() -> Result<ValidObject> {
    ASSIGN_OR_RETURN(const Component root, item.make());
    return Validate(Write(root), contents_.has_cards);
  }();
  if (!object) return std::move(object).error().In(fmt::format("line {}", item.line));
  return object;
}

}  // namespace vobject
