#include "jmap/email/email_content.h"

#include <algorithm>
#include <utility>

#include "jmap/email/email_bytes.h"
#include "jmap/mime/body_parser.h"
#include "jmap/proto/request.h"
#include "mail/header/list_fields.h"
#include "search/message_text.h"

namespace jmap {

using mailboxes::MessageReader;

EmailContent::EmailContent(Context* context, const EmailShape* shape)
    : context_(context),
      turn_(&context->turn()),
      shape_(shape),
      text_rules_(TextRulesOf(*context)),
      bytes_left_(context->response_bytes_left()) {
  const bool has_values = shape->has_text_values || shape->has_html_values || shape->has_all_values;
  for (const Property<EmailField>& property : shape->properties) {
    const EmailField field = property.field;
    if (field == EmailField::kHeader || field == EmailField::kHeaders) {
      const bool is_listed = field == EmailField::kHeader && mail::IsListField(property.header.field);
      header_part_ = std::max(header_part_.value_or(store::MailPart::kListFields),
                              is_listed ? store::MailPart::kListFields : store::MailPart::kHeader);
    }
    has_summary_ = has_summary_ || field == EmailField::kHasAttachment || field == EmailField::kPreview;
    has_body_ = has_body_ || (field >= EmailField::kBodyStructure && (field != EmailField::kBodyValues || has_values));
  }
}

std::optional<store::MailPart> EmailContent::NeededPart(bool is_summary_known) const {
  return has_body_ || (has_summary_ && !is_summary_known) ? store::MailPart::kWhole : header_part_;
}

async::Task<Outcome<>> EmailContent::AddTo(json::object* email, MessageReader* reader, std::string blob_id,
                                           std::optional<BodySummary>* summary) {
  CO_RETURN_IF_ERROR(co_await Reserve(0));
  if (header_part_.has_value()) CO_RETURN_IF_ERROR(co_await AddHeaderProperties(email, reader));
  if (has_summary_) {
    if (!summary->has_value()) {
      ASSIGN_OR_CO_RETURN(*summary, co_await ReadSummary(reader));
    }
    if (shape_->Has(EmailField::kHasAttachment)) email->emplace("hasAttachment", (*summary)->has_attachment);
    if (shape_->Has(EmailField::kPreview)) email->emplace("preview", (*summary)->preview);
  }
  if (has_body_) co_return co_await AddBodyProperties(email, reader, std::move(blob_id));
  if (shape_->Has(EmailField::kBodyValues)) email->emplace("bodyValues", json::object());
  co_return Outcome<>();
}

Outcome<> EmailContent::Spend(std::uint64_t bytes) {
  if (bytes > bytes_left_) {
    return Failure("requestTooLarge", "the response is too large; ask for fewer Emails, or set maxBodyValueBytes");
  }
  bytes_left_ -= bytes;
  spent_bytes_ += bytes;
  return {};
}

async::Task<base::Result<>> EmailContent::ReserveBatch(std::uint64_t bytes) {
  batch_bytes_ = bytes;
  return Reserve(0);
}

async::Task<base::Result<>> EmailContent::Reserve(std::uint64_t bytes) const {
  return context_->Reserve(spent_bytes_ + batch_bytes_ + bytes);
}

async::Task<Outcome<>> EmailContent::AddHeaderProperties(json::object* email, MessageReader* reader) {
  // All properties of a shorter one are reserved together, with the next Email.
  constexpr std::size_t kShortHeaderBytesMax = 4u << 10;
  ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader->Header());
  for (const Property<EmailField>& property : shape_->properties) {
    if (property.field != EmailField::kHeader && property.field != EmailField::kHeaders) continue;
    const json::value& value = (*email)[property.name] =
        property.field == EmailField::kHeader ? HeaderValue(header, property.header, text_rules_) : HeaderList(header);
    CO_RETURN_IF_ERROR(Spend(property.name.size() + SerializedSize(value)));
    if (header.size() > kShortHeaderBytesMax) CO_RETURN_IF_ERROR(co_await Reserve(2 * header.size()));
    if (turn_->IsOver()) co_await turn_->Pass();
  }
  co_return Outcome<>();
}

async::Task<Outcome<>> EmailContent::AddBodyProperties(json::object* email, MessageReader* reader,
                                                       std::string blob_id) {
  ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await ReadParts(reader));
  BodyParser parser(root, shape_, std::move(blob_id));
  while (!parser.done() && parser.size_bytes() <= bytes_left_) {
    std::string bytes;
    if (const mail::Range wanted = parser.wanted(); wanted.size > 0) {
      ASSIGN_OR_CO_RETURN(bytes, co_await reader->Piece(wanted.offset, wanted.size));
    }
    // A body value is copied once when it is complete.
    CO_RETURN_IF_ERROR(
        co_await Reserve(MemoryOfReader(reader->size_bytes()) + reader->unpacked_bytes() + 2 * parser.size_bytes()));
    parser.Step(bytes);
    if (turn_->IsOver()) co_await turn_->Pass();
  }
  CO_RETURN_IF_ERROR(Spend(parser.size_bytes()));
  parser.MoveInto(email);
  co_return Outcome<>();
}

async::Task<base::Result<BodySummary>> EmailContent::ReadSummary(MessageReader* reader) const {
  constexpr std::uint64_t kStartBytes = search::kWholeMessageBytesMax / 2;
  if (!has_body_ && reader->size_bytes() > search::kWholeMessageBytesMax) {
    CO_RETURN_IF_ERROR(co_await Reserve(kStartBytes));
    ASSIGN_OR_CO_RETURN(const std::string start, co_await reader->Bytes({.offset = 0, .size = kStartBytes}));
    if (std::optional<BodySummary> summary = SummaryOfStart(start)) co_return *std::move(summary);
  }
  ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await ReadParts(reader));
  ASSIGN_OR_CO_RETURN(const std::string bytes, co_await reader->Bytes(PreviewRangeOf(*root)));
  co_return SummaryOf(*root, bytes);
}

async::Task<base::Result<const mail::MimePart*>> EmailContent::ReadParts(MessageReader* reader) const {
  CO_RETURN_IF_ERROR(co_await Reserve(MemoryOfScan(reader->size_bytes())));
  ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await reader->Structure());
  const std::uint64_t bytes = mail::MemoryOfUnpacking(*root);
  if (bytes == 0) co_return root;
  CO_RETURN_IF_ERROR(co_await Reserve(MemoryOfReader(reader->size_bytes()) + bytes));
  co_return co_await reader->UnpackedStructure();
}

}  // namespace jmap
