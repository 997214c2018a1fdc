#include "smtp/intake/pending_body.h"

#include <array>
#include <string_view>
#include <utility>

#include "async/turn.h"
#include "base/check.h"
#include "mail/mime/calendar_part.h"
#include "replog/shared_messages.h"

namespace smtp {

PendingBody::PendingBody(gateway::Client* mail, replog::BodyWriter writer, std::size_t trace_bytes)
    : mail_(mail), trace_bytes_(trace_bytes) {
  if (writer.is_small()) {
    body_ = writer.FinishSmall();
  } else {
    writer_ = std::move(writer);
  }
}

async::Task<base::Result<>> PendingBody::Finish() {
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer_->Finish());
  Replace(std::move(body));
  co_return base::Result<>();
}

async::Task<base::Result<std::string>> PendingBody::Read(std::uint64_t offset) {
  offset += trace_bytes_;
  if (offset >= stored_bytes()) co_return std::string();
  if (!is_finished()) co_return std::string(writer_->ReadHeld(offset).substr(0, kPieceBytesMax));
  if (body_.has_parts()) co_return co_await mail_->ReadParts(&body_, offset, kPieceBytesMax);
  for (const std::string_view view : body_.in_memory()) {
    if (offset < view.size()) co_return std::string(view.substr(offset, kPieceBytesMax));
    offset -= view.size();
  }
  co_return std::string();
}

async::Task<base::Result<>> PendingBody::ReadAll(std::function<void(std::string_view)> take) {
  async::Turn turn;
  for (std::uint64_t offset = 0; offset < size_bytes();) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await Read(offset));
    if (piece.empty()) break;
    take(piece);
    offset += piece.size();
    if (turn.IsOver()) co_await turn.Pass();
  }
  co_return base::Result<>();
}

std::string PendingBody::CopyHead() const {
  if (is_finished()) return body_.CopyHead();
  // A held body has at least one full part, which is larger than the head.
  CHECK(is_held());
  constexpr std::size_t kHeadBytes = replog::BodyPieces::kHeadBytes;
  std::string head;
  while (head.size() < kHeadBytes) head += writer_->ReadHeld(head.size()).substr(0, kHeadBytes - head.size());
  return head;
}

bool PendingBody::MayHaveCalendarPart() const {
  if (is_finished() && !body_.has_parts()) return mail::MayHaveCalendarPart(body_.in_memory());
  const std::string head = CopyHead();
  return mail::MayHaveCalendarPart(std::array{std::string_view(head)});
}

async::Task<base::Result<replog::Body>> PendingBody::CopyTo(replog::BodyWriter writer,
                                                            std::vector<mail::Splice> splices) {
  std::uint64_t bytes = stored_bytes();
  for (const mail::Splice& splice : splices) bytes = bytes + splice.text.size() - splice.size;
  writer.Expect(bytes);
  const std::string trace = CopyHead().substr(0, trace_bytes_);
  CO_RETURN_IF_ERROR(co_await writer.Write(trace));
  splices.push_back({.offset = size_bytes()});
  std::uint64_t offset = 0;
  for (const mail::Splice& splice : splices) {
    while (offset < splice.offset) {
      ASSIGN_OR_CO_RETURN(const std::string piece, co_await Read(offset));
      if (piece.empty()) co_return base::Error(base::Errc::kCorrupt, "the mail is shorter than it should be");
      const std::string_view kept = std::string_view(piece).substr(0, splice.offset - offset);
      CO_RETURN_IF_ERROR(co_await writer.Write(kept));
      offset += kept.size();
    }
    CO_RETURN_IF_ERROR(co_await writer.Write(splice.text));
    offset += splice.size;
  }
  co_return co_await writer.Finish();
}

async::Task<base::Result<replog::Body>> PendingBody::ConvertTo(replog::BodyWriter writer,
                                                               const mail::SevenBitPlan* plan) {
  const std::string trace = CopyHead().substr(0, trace_bytes_);
  CO_RETURN_IF_ERROR(co_await writer.Write(trace));
  mail::SevenBitWriter converter(plan);
  async::Turn turn;
  for (std::uint64_t offset = 0; offset < size_bytes();) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await Read(offset));
    if (piece.empty()) co_return base::Error(base::Errc::kCorrupt, "the mail is shorter than it should be");
    offset += piece.size();
    std::string converted = converter.Convert(piece);
    if (offset == size_bytes()) converted += converter.Finish();
    CO_RETURN_IF_ERROR(co_await writer.Write(converted));
    if (turn.IsOver()) co_await turn.Pass();
  }
  co_return co_await writer.Finish();
}

async::Task<void> PendingBody::ShareAmong(std::size_t copies) {
  if (!mail_->shared_messages().ShouldShare(stored_bytes(), copies)) co_return;
  base::Result<replog::Body> shared = co_await mail_->MakeShared(&body_);
  if (shared) Replace(*std::move(shared));
}

async::Task<base::Result<replog::Body>> PendingBody::Duplicate(replog::BodyWriter writer) {
  if (auto message = body_.shared()) co_return replog::Body::Of(std::move(message));
  co_return co_await CopyTo(std::move(writer));
}

void PendingBody::Replace(replog::Body body) {
  writer_.reset();
  body_ = std::move(body);
}

replog::Body PendingBody::Take() {
  CHECK(is_finished());
  return std::move(body_);
}

}  // namespace smtp
