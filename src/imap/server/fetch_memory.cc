#include "imap/server/fetch_memory.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "mailboxes/read/reader_memory.h"

namespace imap {
namespace {

// With what is made of it. As an ENVELOPE, a long list of addresses may take twenty times as much.
std::uint64_t MemoryOfHeader(std::uint64_t size_bytes) {
  constexpr std::uint64_t kUsualBytesMax = 32u << 10;
  return (size_bytes > kUsualBytesMax ? 20 : 2) * size_bytes;
}

std::uint64_t MemoryOfParts(const mail::MimePart& part) {
  std::uint64_t bytes = sizeof(part) + (2 * part.header.size);
  if (part.IsMessage()) bytes += MemoryOfHeader(part.children.front().header.size);
  for (const mail::MimePart& child : part.children) bytes += MemoryOfParts(child);
  return bytes;
}

bool ReadsTopHeader(const FetchItem& item) {
  const auto* const section = std::get_if<FetchSection>(&item);
  if (section == nullptr) return std::get<FetchField>(item) == FetchField::kEnvelope;
  return section->section.path.empty() && section->section.kind != mail::SectionKind::kWhole;
}

}  // namespace

async::Task<base::Result<>> FetchMemory::BeginBatch(const Messages* messages, store::MailPart part) {
  // The piece that is being read, and the output.
  constexpr std::uint64_t kPiecesBytesMax = 256u << 10;
  constexpr std::uint64_t kRemoteReadBytesMax = 1u << 20;
  std::uint64_t sum = 0;
  std::uint64_t largest = 0;
  for (const store::MessageState& message : *messages) {
    sum += message.size_bytes;
    largest = std::max<std::uint64_t>(largest, message.size_bytes);
  }
  batch_bytes_ = std::min(2 * sum, kPiecesBytesMax);
  if (part == store::MailPart::kWhole && c_->selected->mail.IsReadRemotely())
    batch_bytes_ += std::min(largest, kRemoteReadBytesMax);
  lease_.Release();
  return lease_.Hold(batch_bytes_);
}

async::Task<base::Result<std::vector<std::optional<std::string>>>> FetchMemory::ReadTogether(const Messages* messages,
                                                                                             store::MailPart part) {
  const std::uint64_t part_bytes_max = part == store::MailPart::kWhole ? 64u << 10 : 8u << 10;
  std::vector<std::uint32_t> uids;
  std::uint64_t expected_bytes = 0;
  for (const store::MessageState& message : *messages) {
    uids.push_back(message.uid);
    expected_bytes += std::min<std::uint64_t>(message.size_bytes, part_bytes_max);
  }
  if (co_await lease_.Hold(batch_bytes_ + expected_bytes, budget::Taking::kAtOnce)) {
    ASSIGN_OR_CO_RETURN(auto parts, co_await c_->selected->mail.ReadMany(std::move(uids), part));
    std::uint64_t bytes = batch_bytes_;
    for (const std::optional<std::string>& one : parts) bytes += one.has_value() ? one->size() : 0;
    if (co_await lease_.Hold(bytes, budget::Taking::kAtOnce)) {
      batch_bytes_ = bytes;
      co_return std::move(parts);
    }
  }
  co_return std::vector<std::optional<std::string>>(messages->size());
}

async::Task<base::Result<>> FetchMemory::BeginMessage(const std::vector<FetchItem>* items, std::uint32_t uid,
                                                      mailboxes::MessageReader* reader) {
  lease_.ShrinkTo(batch_bytes_);
  message_bytes_ = 0;
  if (std::ranges::any_of(*items, [this, uid](const FetchItem& item) { return NeedsStructure(item, uid); })) {
    if (reader->size_bytes() > search::kWholeMessageBytesMax)
      CO_RETURN_IF_ERROR(co_await lease_.Hold(batch_bytes_ + mailboxes::MemoryOfScan(reader->size_bytes())));
    ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await reader->Structure());
    message_bytes_ += MemoryOfParts(*root);
  }
  if (std::ranges::any_of(*items, ReadsTopHeader)) {
    ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader->Header());
    message_bytes_ += MemoryOfHeader(header.size());
  }
  // As with a short command, the usual ones are not worth counting.
  if (message_bytes_ <= budget::Lease::kRequestBytes) message_bytes_ = 0;
  // The scan's memory goes back before the client sets the pace.
  const std::uint64_t bytes = batch_bytes_ + message_bytes_;
  lease_.ShrinkTo(bytes);
  co_return lease_.Covers(bytes) ? base::Result<>() : co_await lease_.Hold(bytes);
}

async::Task<bool> FetchMemory::MayHoldBack(std::uint64_t bytes) {
  const base::Result<> held = co_await lease_.Hold(batch_bytes_ + message_bytes_ + bytes, budget::Taking::kAtOnce);
  co_return held.has_value();
}

// The session remembers where the last section lay, for clients that fetch it in pieces.
bool FetchMemory::NeedsStructure(const FetchItem& item, std::uint32_t uid) const {
  if (const auto* const field = std::get_if<FetchField>(&item))
    return *field == FetchField::kBody || *field == FetchField::kBodyStructure || *field == FetchField::kPreview;
  const auto& wanted = std::get<FetchSection>(item);
  if (wanted.section.path.empty()) return false;
  const Selected& selected = *c_->selected;
  if (wanted.form == FetchSection::Form::kAsStored)
    return !selected.last_found || selected.last_found->uid != uid || selected.last_found->section != wanted.section;
  const std::uint64_t offset = wanted.partial.has_value() ? wanted.partial->offset : 0;
  return !selected.last_decoded || !selected.last_decoded->LeadsTo({uid, wanted.section.path, offset});
}

}  // namespace imap
