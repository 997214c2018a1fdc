#include "mail/mime/part_stream.h"

#include <algorithm>

#include "mail/byte_search.h"
#include "mail/wrappers/wrapper.h"

namespace mail {
namespace {

// Small enough that the batch and its decoded copies stay in the processor's cache.
constexpr std::size_t kBatchBytes = 16u << 10;

// The whole lines with which `bytes` begin, up to one that may be a delimiter. The walk need not see them.
std::string_view LinesWithoutDash(std::string_view bytes) {
  if (bytes.starts_with('-')) return {};
  const std::size_t end =
      FindFirst(bytes, [](__m128i one, __m128i next) { return IsAnyOf<'\n'>(one) & IsAnyOf<'-'>(next); });
  return bytes.substr(0, bytes.rfind('\n', end) + 1);
}

// A wrapper is read as far as UnpackedMessage reads it, or a file behind a padding would pass the filter unseen.
TransferDecoder DecoderOfBody(const MimePart& fields) {
  using enum TransferDecoder::AtPadding;
  return TransferDecoder(fields.transfer_encoding, MayBeWrapper(fields) ? kContinue : kStop);
}

}  // namespace

void PartStream::Add(std::string_view bytes, PartVisitor* visitor) {
  while (!bytes.empty()) {
    const bool is_in_body = place_ == EntityWalk::Place::kBody && lines_.is_between_lines();
    const std::size_t room = kBatchBytes - std::min(encoded_.size(), kBatchBytes);
    std::string_view taken = is_in_body ? LinesWithoutDash(bytes.substr(0, room)) : std::string_view();
    if (!taken.empty()) {
      TakeBody(taken, taken.ends_with("\r\n") ? 2 : 1, visitor);
    } else {
      taken = bytes.substr(0, FindAnyOf<'\n'>(bytes) + 1);
      lines_.Add(taken, [&](const LinePiece& piece) { Take(piece, visitor); });
    }
    bytes.remove_prefix(taken.size());
  }
}

void PartStream::Finish(PartVisitor* visitor) {
  lines_.Finish([&](const LinePiece& piece) { Take(piece, visitor); });
  if (place_ == EntityWalk::Place::kHeader) Take({}, visitor);
  line_end_size_ = 0;
  Flush(visitor);
}

void PartStream::Take(const LinePiece& piece, PartVisitor* visitor) {
  // The line end follows the text in memory.
  const std::string_view line(piece.text.data(), piece.text.size() + piece.line_end.size());
  place_ = walk_.Take(piece);
  switch (place_) {
    case EntityWalk::Place::kBody:
      TakeBody(line, piece.line_end.size(), visitor);
      break;
    case EntityWalk::Place::kDelimiter:
      Flush(visitor);
      decoder_.reset();
      break;
    case EntityWalk::Place::kHeader:
      if (walk_.entity().is_message && walk_.entity().is_enclosed) visitor->OnEnclosedHeader(line);
      break;
    case EntityWalk::Place::kHeaderEnd:
      visitor->OnPart(walk_.entity(), walk_.fields());
      encoded_.clear();
      line_end_size_ = 0;
      if (!walk_.entity().has_parts && visitor->WantsBody()) decoder_.emplace(DecoderOfBody(walk_.fields()));
      break;
    case EntityWalk::Place::kFiller:
      break;
  }
}

void PartStream::TakeBody(std::string_view lines, std::size_t line_end_size, PartVisitor* visitor) {
  if (!decoder_) return;
  encoded_ += lines;
  line_end_size_ = line_end_size;
  if (encoded_.size() - line_end_size_ >= kBatchBytes) Decode(kBatchBytes, visitor);
}

void PartStream::Flush(PartVisitor* visitor) {
  if (decoder_ && encoded_.size() > line_end_size_) Decode(encoded_.size() - line_end_size_, visitor);
}

void PartStream::Decode(std::size_t size, PartVisitor* visitor) {
  visitor->OnBody(decoder_->Add(std::string_view(encoded_).substr(0, size)));
  encoded_.erase(0, size);
  if (visitor->WantsBody()) return;
  decoder_.reset();
  encoded_.clear();
}

}  // namespace mail
