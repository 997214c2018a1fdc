#include "mailboxes/read/message_reader.h"

#include <algorithm>
#include <chrono>

#include "async/deadline.h"
#include "mail/header/header.h"
#include "mail/mime/structure_scanner.h"

namespace mailboxes {

using base::Result;

void MessageReader::Provide(std::string text, store::MailPart part) {
  if (part == store::MailPart::kWhole) {
    head_ = std::move(text);
  } else {
    provided_header_ = std::move(text);
  }
}

async::Task<Result<std::string_view>> MessageReader::Header() {
  if (provided_header_.has_value()) co_return std::string_view(*provided_header_);
  const std::uint64_t limit = std::min<std::uint64_t>(size_bytes_, mail::MimeLimits().header_bytes_max);
  while (!header_size_.has_value()) {
    const std::uint64_t wanted = is_small() ? size_bytes_ : std::max<std::uint64_t>(kHeadBytes, head_.size() * 4);
    CO_RETURN_IF_ERROR(co_await ReadHead(std::min(wanted, limit)));
    const std::size_t size = mail::HeaderSize(head_);
    if (size < head_.size() || head_.size() >= limit) header_size_ = size;
  }
  co_return std::string_view(head_).substr(0, *header_size_);
}

async::Task<Result<const mail::MimePart*>> MessageReader::Structure() {
  if (structure_.has_value()) co_return &*structure_;
  if (is_small() || head_.size() == size_bytes_) {
    CO_RETURN_IF_ERROR(co_await ReadHead(size_bytes_));
    mail::MimeScan scan(head_);
    while (scan.Step(kStepBytes)) {
      if (turn_->IsOver()) co_await turn_->Pass();
    }
    structure_ = scan.Take();
  } else {
    CO_RETURN_IF_ERROR(co_await ScanLarge());
  }
  co_return &*structure_;
}

async::Task<Result<const mail::MimePart*>> MessageReader::UnpackedStructure() {
  ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await Structure());
  if (!mail::HasWrapper(*root)) co_return root;
  if (unpacked_ == nullptr) unpacked_ = std::make_unique<mail::UnpackedMessage>(*root, size_bytes_);
  while (!unpacked_->done()) {
    ASSIGN_OR_CO_RETURN(const std::string bytes, co_await Piece(unpacked_->wanted().offset, unpacked_->wanted().size));
    unpacked_->Step(bytes);
    if (turn_->IsOver()) co_await turn_->Pass();
  }
  co_return &unpacked_->root();
}

async::Task<Result<const mail::MimePart*>> MessageReader::UnpackedStructureInTurn() {
  constexpr std::chrono::milliseconds kBetweenLooks{2};
  thread_local std::weak_ptr<bool> taken;
  ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await Structure());
  if (!mail::HasWrapper(*root)) co_return root;
  if (turn_to_unpack_ == nullptr) {
    while (!taken.expired()) co_await async::Sleep(kBetweenLooks);
    turn_to_unpack_ = std::make_shared<bool>();
    taken = turn_to_unpack_;
  }
  co_return co_await UnpackedStructure();
}

async::Task<Result<>> MessageReader::ScanLarge() {
  mail::StructureScanner scanner;
  for (std::uint64_t at = 0; at < size_bytes_; at += kWholeBytesMax) {
    const std::uint64_t size = std::min(kWholeBytesMax, size_bytes_ - at);
    ASSIGN_OR_CO_RETURN(const std::string bytes, co_await Read(at, size));
    for (std::size_t taken = 0; taken < bytes.size(); taken += kStepBytes) {
      scanner.Add(std::string_view(bytes).substr(taken, kStepBytes));
      if (turn_->IsOver()) co_await turn_->Pass();
    }
  }
  scanner.End();
  while (scanner.Step(kStepBytes)) {
    if (turn_->IsOver()) co_await turn_->Pass();
  }
  structure_ = scanner.Take();
  co_return Result<>();
}

async::Task<Result<std::optional<mail::SectionBytes>>> MessageReader::Find(mail::Section section,
                                                                           std::optional<FoundSection>* last) {
  using mail::SectionKind;
  if (section.path.empty()) {
    if (section.kind == SectionKind::kWhole) {
      co_return mail::SectionBytes{.range = {.offset = 0, .size = size_bytes_}, .built = {}};
    }
    ASSIGN_OR_CO_RETURN(const std::string_view header, co_await Header());
    if (provided_header_.has_value() && section.kind == SectionKind::kHeader) {
      co_return mail::SectionBytes{.range = {}, .built = std::string(header)};
    }
    mail::MimePart message;
    message.header = {.offset = 0, .size = header.size()};
    message.body = {.offset = header.size(), .size = size_bytes_ - header.size()};
    co_return mail::FindSection(header, message, section);
  }
  if (section.kind == SectionKind::kHeaderFields || section.kind == SectionKind::kHeaderFieldsNot) {
    co_return co_await FindFields(std::move(section));
  }
  if (last->has_value() && (*last)->uid == uid_ && (*last)->section == section) {
    co_return mail::SectionBytes{.range = (*last)->range, .built = {}};
  }
  ASSIGN_OR_CO_RETURN(const mail::MimePart* root, co_await Structure());
  auto found = mail::FindSection({}, *root, section);
  if (found.has_value()) {
    *last = FoundSection{.uid = uid_, .section = std::move(section), .range = found->range};
  }
  co_return found;
}

// The fields are picked from the header of the enclosed message alone, which is all that is read of it.
async::Task<Result<std::optional<mail::SectionBytes>>> MessageReader::FindFields(mail::Section section) {
  ASSIGN_OR_CO_RETURN(const mail::MimePart* root, co_await Structure());
  const mail::Section whole_header{.path = section.path, .kind = mail::SectionKind::kHeader};
  const auto found = mail::FindSection({}, *root, whole_header);
  if (!found.has_value()) co_return std::optional<mail::SectionBytes>();
  ASSIGN_OR_CO_RETURN(const std::string header, co_await Bytes(found->range));
  mail::MimePart enclosed;
  enclosed.header = {.offset = 0, .size = header.size()};
  section.path.clear();
  co_return mail::FindSection(header, enclosed, section);
}

async::Task<Result<std::string>> MessageReader::Bytes(mail::Range range) {
  if (unpacked_ != nullptr && unpacked_->Holds(range)) co_return std::string(unpacked_->BytesOf(range));
  std::string bytes;
  while (bytes.size() < range.size) {
    const std::uint64_t size = std::min(kWholeBytesMax, range.size - bytes.size());
    const std::uint64_t offset = range.offset + bytes.size();
    if (offset + size <= head_.size()) {
      bytes.append(head_, offset, size);
      continue;
    }
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await ReadPart(offset, size));
    if (piece.empty()) co_return base::Error(base::Errc::kCorrupt, "a message is shorter than its index says");
    bytes += piece;
  }
  co_return bytes;
}

// A message may have thousands of small parts, and each read of the store costs as much as that of a large piece. So
// the second of two parts that lie near each other is read with what follows it.
async::Task<Result<std::string>> MessageReader::ReadPart(std::uint64_t offset, std::uint64_t size) {
  const std::uint64_t ahead_end = ahead_offset_ + ahead_.size();
  if (offset >= ahead_offset_ && offset + size <= ahead_end) co_return ahead_.substr(offset - ahead_offset_, size);
  const bool follows = offset >= last_end_ && offset - last_end_ < kWholeBytesMax;
  last_end_ = offset + size;
  // Each read from another node costs a round trip, so there the reads of a large part grow too.
  const bool is_remote = folder_ == nullptr ? source_.is_remote : folder_->IsReadRemotely();
  if (!follows || (size >= kPieceBytes && !is_remote)) co_return co_await Read(offset, size);
  const std::uint64_t wanted = is_remote && !ahead_.empty() ? kRemoteBytesMax : kWholeBytesMax;
  auto piece = co_await Read(offset, std::min(wanted, size_bytes_ - offset));
  if (!piece.has_value()) co_return co_await Read(offset, size);  // What follows may be damaged, and this not.
  ahead_ = *std::move(piece);
  ahead_offset_ = offset;
  last_end_ = offset + ahead_.size();
  co_return ahead_.substr(0, size);
}

async::Task<Result<std::string>> MessageReader::Piece(std::uint64_t offset, std::uint64_t size) {
  co_return co_await Bytes({.offset = offset, .size = std::min(size, kPieceBytes)});
}

async::Task<Result<std::string>> MessageReader::Read(std::uint64_t offset, std::uint64_t size) {
  return folder_ == nullptr ? source_.read(offset, size) : folder_->ReadMessage(uid_, offset, size);
}

async::Task<Result<>> MessageReader::ReadHead(std::uint64_t size) {
  while (head_.size() < size) {
    const std::uint64_t wanted = std::min(kWholeBytesMax, size - head_.size());
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await Read(head_.size(), wanted));
    if (piece.empty()) co_return base::Error(base::Errc::kCorrupt, "a message is shorter than its index says");
    head_ += piece;
  }
  co_return Result<>();
}

}  // namespace mailboxes
