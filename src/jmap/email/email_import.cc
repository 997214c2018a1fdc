#include "jmap/email/email_import.h"

#include <functional>
#include <string_view>
#include <utility>

#include "jmap/email/blob_reader.h"
#include "jmap/email/email_writing.h"
#include "jmap/mime/header_forms.h"
#include "mail/header/date.h"
#include "mail/header/header.h"

namespace jmap {
namespace {

using async::Task;

Task<Outcome<std::optional<std::string>>> NextOfBlob(mailboxes::MessageReader* blob, std::uint64_t* offset) {
  if (*offset == blob->size_bytes()) co_return std::optional<std::string>();
  ASSIGN_OR_CO_RETURN(std::string piece, co_await blob->Piece(*offset, blob->size_bytes() - *offset));
  *offset += piece.size();
  co_return std::optional(std::move(piece));
}

Task<Outcome<StoredMessage>> StoreBlob(const EmailWriting* writing, Placement placement,
                                       mailboxes::MessageReader* blob) {
  std::uint64_t offset = 0;
  co_return co_await writing->Store(std::move(placement),
                                    {blob->size_bytes(), std::bind_front(NextOfBlob, blob, &offset)});
}

// Of the most recent Received field, which is the first.
std::optional<base::WallTime> TimeOfReceipt(std::string_view header) {
  const std::string_view received = mail::FindHeader(header, "Received").value_or("");
  const std::size_t semicolon = received.rfind(';');
  if (semicolon == std::string_view::npos) return std::nullopt;
  const std::optional<mail::HeaderDate> date = mail::ParseDate(received.substr(semicolon + 1));
  return date ? std::optional(date->time) : std::nullopt;
}

Task<Outcome<StoredMessage>> StoreImported(const EmailWriting* writing, const json::object* record) {
  ObjectReader reader(record);
  ASSIGN_OR_CO_RETURN(Placement placement, ReadPlacement(*writing->context(), *writing->view(), &reader));
  reader.Require("blobId");
  const std::optional<std::string> blob_id = reader.Id("blobId");
  CO_RETURN_IF_ERROR(reader.FinishRecord());
  BlobReader blobs(writing->context(), writing->call()->account);
  const Outcome<mailboxes::MessageReader*> blob = co_await blobs.Open(blob_id.value_or(""));
  if (!blob && IsMissingBlob(blob.error())) co_return InvalidProperties({"blobId"}, "there is no such blob");
  CO_RETURN_IF_ERROR(blob);
  ASSIGN_OR_CO_RETURN(const std::string_view header, co_await (*blob)->Header());
  if (!BeginsLikeMessage(header)) co_return Failure("invalidEmail", "the blob does not begin with header fields");
  if (!placement.received_at) placement.received_at = TimeOfReceipt(header);
  co_return co_await StoreBlob(writing, std::move(placement), *blob);
}

Task<Outcome<StoredMessage>> StoreCopied(const EmailWriting* writing, const Account* from, const json::object* record) {
  Context* const context = writing->context();
  ObjectReader reader(record);
  ASSIGN_OR_CO_RETURN(Placement placement, ReadPlacement(*context, *writing->view(), &reader));
  reader.Require("id");
  const std::optional<std::string> id = reader.Id("id");
  CO_RETURN_IF_ERROR(reader.FinishRecord());
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const source, co_await context->View(from));
  const std::optional<store::EmailId> parsed = store::ParseEmailId(context->ResolveId(id.value_or("")).value_or(""));
  const std::optional<mailboxes::Email> original = parsed ? source->Find(*parsed) : std::nullopt;
  if (!original) co_return Failure("notFound");
  if (!placement.flags) placement.flags = original->flags();
  if (!placement.received_at) placement.received_at = original->received_at();
  BlobReader blobs(context, from);
  ASSIGN_OR_CO_RETURN(mailboxes::MessageReader* const blob,
                      co_await blobs.Open(FormatBlobId({.root = original->id()})));
  co_return co_await StoreBlob(writing, std::move(placement), blob);
}

}  // namespace

Task<Reply> ImportEmails(Call* call) {
  ObjectReader& arguments = call->arguments;
  const std::optional<std::string> if_in_state = arguments.String("ifInState");
  arguments.Require("emails");
  const json::object* const emails = arguments.Object("emails");
  CO_RETURN_IF_ERROR(arguments.Finish());
  if (emails->size() > call->context->limits().set_objects_max)
    co_return Failure("requestTooLarge", "more than maxObjectsInSet Emails");
  std::vector<SetRequest::Entry> entries;
  for (const auto& [id, record] : *emails) {
    if (!IsCreationId(id) || !record.is_object()) co_return InvalidArguments("emails must map creation ids to objects");
    entries.push_back({std::string(id), &record.get_object()});
  }
  EmailWriting writing(call);
  CO_RETURN_IF_ERROR(co_await writing.Begin(if_in_state));
  CO_RETURN_IF_ERROR(co_await writing.Create(entries, std::bind_front(StoreImported, &writing)));
  ASSIGN_OR_CO_RETURN(EmailWriting::States states, co_await writing.End());
  co_return std::move(*writing.response()).FinishCreations(std::move(states.before), states.after);
}

Task<Reply> CopyEmails(Call* call) {
  ASSIGN_OR_CO_RETURN(const CopyRequest request, co_await ReadCopy(call));
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const source, co_await call->context->View(request.from));
  CO_RETURN_IF_ERROR(CheckState(request.if_from_in_state, source->states().email));
  EmailWriting writing(call);
  CO_RETURN_IF_ERROR(co_await writing.Begin(request.if_in_state));
  CO_RETURN_IF_ERROR(co_await writing.Create(request.create, std::bind_front(StoreCopied, &writing, request.from)));
  ASSIGN_OR_CO_RETURN(EmailWriting::States states, co_await writing.End());
  co_return std::move(*writing.response()).FinishCopy(request, std::move(states.before), states.after);
}

}  // namespace jmap
