#include "jmap/email/email_parse.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jmap/api/standard_methods.h"
#include "jmap/email/blob_reader.h"
#include "jmap/email/email_content.h"
#include "jmap/proto/values.h"

namespace jmap {
namespace {

// Nothing: the blob is no message, or is nested so deeply that its parts would have no ids.
async::Task<Outcome<std::optional<json::object>>> ParseOneBlob(BlobReader* blobs, EmailContent* content,
                                                               const EmailShape* shape, std::string blob_id) {
  ASSIGN_OR_CO_RETURN(mailboxes::MessageReader* const reader, co_await blobs->Open(blob_id));
  ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader->Header());
  if (!BeginsLikeMessage(header) || ParseBlobId(blob_id)->parts.size() == kBlobNestingMax) co_return std::nullopt;
  json::object email;
  for (const Property<EmailField>& property : shape->properties) {
    if (property.field < EmailField::kHeader) email[property.name] = nullptr;
  }
  if (shape->Has(EmailField::kBlobId)) email["blobId"] = blob_id;
  if (shape->Has(EmailField::kSize)) email["size"] = reader->size_bytes();
  std::optional<BodySummary> summary;
  CO_RETURN_IF_ERROR(co_await content->AddTo(&email, reader, std::move(blob_id), &summary));
  co_return std::optional(std::move(email));
}

json::value IdsOrNull(const std::vector<std::string>& ids) {
  return ids.empty() ? json::value() : json::value(ArrayOf(ids));
}

}  // namespace

async::Task<Reply> ParseEmails(Call* call) {
  call->arguments.Require("blobIds");
  std::vector<std::string> ids = call->arguments.Ids("blobIds").value_or(std::vector<std::string>());
  const std::optional<std::vector<std::string>> names = call->arguments.Strings("properties");
  EmailShape shape = ReadBodyArguments(&call->arguments);
  CO_RETURN_IF_ERROR(call->arguments.Finish());
  ASSIGN_OR_CO_RETURN(shape.properties, ParseEmailProperties(names, DefaultProperties::kOfParse));
  CO_RETURN_IF_ERROR(CheckGetSize(*call, ids.size()));
  for (std::string& id : ids) id = call->context->ResolveId(id).value_or(id);
  // In this order the parts of one message follow each other, and share its scan.
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());

  BlobReader blobs(call->context, call->account);
  EmailContent content(call->context, &shape);
  json::object parsed;
  std::vector<std::string> not_parsable;
  std::vector<std::string> not_found;
  for (const std::string& id : ids) {
    auto email = co_await ParseOneBlob(&blobs, &content, &shape, id);
    if (!email.has_value() && !IsMissingBlob(email.error())) co_return std::move(email).error();
    if (email.has_value() && email->has_value()) {
      parsed[id] = **std::move(email);
    } else {
      (email.has_value() ? not_parsable : not_found).push_back(id);
    }
    if (call->context->turn().IsOver()) co_await call->context->turn().Pass();
  }
  json::object response;
  response["accountId"] = call->account->id;
  response["parsed"] = parsed.empty() ? json::value() : json::value(std::move(parsed));
  response["notParsable"] = IdsOrNull(not_parsable);
  response["notFound"] = IdsOrNull(not_found);
  co_return response;
}

}  // namespace jmap
