#include "imap/server/fetch_needs.h"

#include <algorithm>

#include "mail/header/list_fields.h"

namespace imap {
namespace {

store::MailPart PartFor(const mail::Section& section) {
  using mail::SectionKind;
  const bool is_of_header = section.kind == SectionKind::kHeader || section.kind == SectionKind::kHeaderFields ||
                            section.kind == SectionKind::kHeaderFieldsNot;
  if (!is_of_header || !section.path.empty()) return store::MailPart::kWhole;
  const bool are_list_fields =
      section.kind == SectionKind::kHeaderFields && std::ranges::all_of(section.fields, mail::IsListField);
  return are_list_fields ? store::MailPart::kListFields : store::MailPart::kHeader;
}

}  // namespace

NeedsOfMail NeedsOf(const std::vector<FetchItem>& items) {
  NeedsOfMail needs;
  std::size_t sections = 0;
  bool decodes = false;
  for (const FetchItem& item : items) {
    if (const auto* section = std::get_if<FetchSection>(&item)) {
      needs.index = needs.content = true;
      decodes = decodes || section->form != FetchSection::Form::kAsStored;
      needs.decodes_among_sections = ++sections > 1 && decodes;
      needs.seen = needs.seen || !section->peek;
      needs.part = std::max(needs.part, PartFor(section->section));
      continue;
    }
    const FetchField field = std::get<FetchField>(item);
    needs.index = needs.index || field != FetchField::kUid;
    needs.uid = needs.uid || field == FetchField::kUid;
    needs.flags = needs.flags || field == FetchField::kFlags;
    needs.modseq = needs.modseq || field == FetchField::kModseq;
    needs.threads = needs.threads || field == FetchField::kThreadId;
    needs.ids = needs.ids || needs.threads || field == FetchField::kEmailId;
    const bool needs_structure =
        field == FetchField::kBody || field == FetchField::kBodyStructure || field == FetchField::kPreview;
    if (needs_structure) needs.part = store::MailPart::kWhole;
    needs.content = needs.content || needs_structure || field == FetchField::kEnvelope;
  }
  return needs;
}

std::uint32_t BatchFor(const NeedsOfMail& needs) {
  if (!needs.content) return 512;
  return needs.seen || needs.part == store::MailPart::kWhole ? 32 : 128;
}

}  // namespace imap
