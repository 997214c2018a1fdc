#include "jmap/email/new_message.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/random.h"
#include "jmap/proto/values.h"
#include "mail/address/address_domain.h"

namespace jmap {
namespace {

Failure BlobsNotFound(const std::vector<std::string>& ids) {
  return Failure("blobNotFound", "a body part names a blob that does not exist", {{"notFound", ArrayOf(ids)}});
}

Failure AsBlobFailure(const Failure& failure, const DraftPart& part) {
  return IsMissingBlob(failure) ? BlobsNotFound({part.blob_id}) : failure;
}

}  // namespace

async::Task<Outcome<std::unique_ptr<NewMessage>>> NewMessage::Prepare(Context* context, const Account* account,
                                                                      ObjectReader* email,
                                                                      std::uint64_t size_bytes_max) {
  const DraftDefaults defaults{
      .now = context->clock().WallNow(),
      .message_id = fmt::format("{}@{}", base::RandomHex(16), mail::DomainOf(account->address)),
      .boundary_token = base::RandomHex(16)};
  ASSIGN_OR_CO_RETURN(DraftPart draft, ReadDraft(email, defaults));
  auto message = std::make_unique<NewMessage>(context, account, std::move(draft));
  CO_RETURN_IF_ERROR(co_await message->Measure(size_bytes_max));
  co_return std::move(message);
}

NewMessage::NewMessage(Context* context, const Account* account, DraftPart draft)
    : context_(context), blobs_(context, account), draft_(std::move(draft)) {}

async::Task<Outcome<std::string>> NewMessage::Next() {
  DraftSegment& segment = segments_[next_];
  if (segment.content == nullptr) co_return std::move(segments_[next_++].text);
  if (!encoder_.has_value()) {
    const Outcome<> opened = co_await OpenContent(segment.content);
    if (!opened.has_value()) co_return AsBlobFailure(opened.error(), *segment.content);
    encoder_.emplace(segment.content->encoding, segment.content->ends_message);
    co_return std::move(segment.text);
  }
  if (unread_.size > 0) {
    ASSIGN_OR_CO_RETURN(const std::string bytes, co_await ReadContent());
    co_return encoder_->Add(bytes);
  }
  ++next_;
  co_return std::exchange(encoder_, std::nullopt)->Finish();
}

async::Task<Outcome<>> NewMessage::Measure(std::uint64_t size_bytes_max) {
  const Failure too_large("tooLarge", fmt::format("the message would have more than {} bytes", size_bytes_max));
  std::vector<std::string> missing;
  for (DraftPart* const part : ContentPartsOf(&draft_)) {
    const Outcome<> opened = co_await OpenContent(part);
    if (!opened.has_value()) {
      if (!IsMissingBlob(opened.error())) co_return opened;
      if (std::ranges::find(missing, part->blob_id) == missing.end()) missing.push_back(part->blob_id);
      continue;
    }
    if (size_bytes_ + unread_.size > size_bytes_max) co_return too_large;
    ContentSurvey survey(*part, unread_.size);
    while (unread_.size > 0 && survey.needs_content()) {
      ASSIGN_OR_CO_RETURN(const std::string bytes, co_await ReadContent());
      survey.Add(bytes);
    }
    const ContentSurvey::Choice choice = survey.Finish();
    part->encoding = choice.encoding;
    size_bytes_ += choice.size_bytes;
  }
  if (!missing.empty()) co_return BlobsNotFound(missing);
  segments_ = SegmentsOf(draft_);
  for (const DraftSegment& segment : segments_) size_bytes_ += segment.text.size();
  if (size_bytes_ > size_bytes_max) co_return too_large;
  co_return Outcome<>();
}

async::Task<Outcome<>> NewMessage::OpenContent(const DraftPart* part) {
  content_ = part;
  blob_ = nullptr;
  if (!part->blob_id.empty()) {
    ASSIGN_OR_CO_RETURN(blob_, co_await blobs_.Open(part->blob_id));
  }
  unread_ = {.offset = 0, .size = blob_ != nullptr ? blob_->size_bytes() : part->value.size()};
  co_return Outcome<>();
}

async::Task<Outcome<std::string>> NewMessage::ReadContent() {
  constexpr std::size_t kValuePieceBytes = 32u << 10;
  if (context_->turn().IsOver()) co_await context_->turn().Pass();
  base::Result<std::string> bytes;
  if (blob_ == nullptr) {
    bytes = std::string(content_->value.substr(unread_.offset, kValuePieceBytes));
  } else {
    bytes = co_await blob_->Piece(unread_.offset, unread_.size);
  }
  if (!bytes.has_value()) co_return AsBlobFailure(Failure(std::move(bytes).error()), *content_);
  unread_ = {.offset = unread_.offset + bytes->size(), .size = unread_.size - bytes->size()};
  co_return *std::move(bytes);
}

}  // namespace jmap
