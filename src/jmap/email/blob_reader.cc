#include "jmap/email/blob_reader.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "jmap/mime/body_parts.h"
#include "mail/header/content_fields.h"
#include "mailboxes/uploads.h"

namespace jmap {
namespace {

using base::Result;
using mailboxes::MessageReader;

base::Error NoSuchBlob() {
  return {base::Errc::kNotFound, "there is no such blob"};
}

// The decoded bytes of a part, at any offset. Borrows the reader of the message.
class PartBytes {
 public:
  PartBytes(MessageReader* message, const mail::MimePart& part)
      : message_(message), body_(part.body), is_encoded_(mail::IsEncoded(part)), marks_{{0, 0, DecoderOf(part)}} {}

  // Before the first Read(). It decodes the part once, and notes where a read can begin.
  async::Task<Result<std::uint64_t>> Measure() {
    if (!is_encoded_) co_return body_.size;
    for (Mark mark = marks_.back(); mark.stored < body_.size; marks_.push_back(mark)) {
      CO_RETURN_IF_ERROR(co_await Decode(&mark));
    }
    co_return marks_.back().decoded;
  }

  async::Task<Result<std::string>> Read(std::uint64_t offset, std::uint64_t size) {
    if (!is_encoded_) co_return co_await message_->Bytes({.offset = body_.offset + offset, .size = size});
    // Reads follow one another, and what the last one decoded beyond its end is still here.
    if (offset < held_offset_ || offset > next_.decoded) {
      next_ = *std::prev(std::ranges::upper_bound(marks_, offset, {}, &Mark::decoded));
      held_offset_ = next_.decoded;
      held_.clear();
    }
    while (next_.decoded < offset + size && next_.stored < body_.size) {
      ASSIGN_OR_CO_RETURN(const std::string bytes, co_await Decode(&next_));
      held_ += bytes;
    }
    held_.erase(0, offset - std::exchange(held_offset_, offset));
    co_return held_.substr(0, size);
  }

 private:
  struct Mark {
    std::uint64_t stored = 0;
    std::uint64_t decoded = 0;
    mail::TransferDecoder decoder;
  };

  async::Task<Result<std::string>> Decode(Mark* mark) {
    if (message_->turn()->IsOver()) co_await message_->turn()->Pass();
    ASSIGN_OR_CO_RETURN(const std::string stored,
                        co_await message_->Piece(body_.offset + mark->stored, body_.size - mark->stored));
    std::string bytes = mark->decoder.Add(stored);
    mark->stored += stored.size();
    mark->decoded += bytes.size();
    co_return bytes;
  }

  MessageReader* message_;
  const mail::Range body_;
  const bool is_encoded_;
  std::vector<Mark> marks_;
  Mark next_ = marks_.front();
  std::string held_;  // The decoded bytes from held_offset_ to next_.
  std::uint64_t held_offset_ = 0;
};

}  // namespace

async::Task<Outcome<MessageReader*>> BlobReader::Open(std::string blob_id) {
  const std::optional<BlobId> id = ParseBlobId(context_->ResolveId(blob_id).value_or(""));
  if (!id.has_value()) co_return NoSuchBlob();
  const auto shared = std::ranges::mismatch(open_.parts, id->parts).in1;
  open_.parts.erase(open_.root == id->root ? shared : open_.parts.begin(), open_.parts.end());
  while (levels_.size() > (open_.root == id->root ? open_.parts.size() + 1 : 0)) levels_.pop_back();
  open_.root = id->root;
  if (levels_.empty()) CO_RETURN_IF_ERROR(co_await OpenRoot());
  while (open_.parts.size() < id->parts.size()) CO_RETURN_IF_ERROR(co_await OpenPart(id->parts[open_.parts.size()]));
  CO_RETURN_IF_ERROR(co_await memory_.Resize(memory_bytes()));
  co_return &levels_.back();
}

std::uint64_t BlobReader::memory_bytes() const {
  std::uint64_t bytes = 0;
  for (const MessageReader& level : levels_) bytes += MemoryOfReader(level.size_bytes()) + level.unpacked_bytes();
  return bytes;
}

async::Task<Outcome<>> BlobReader::OpenRoot() {
  if (const auto* const number = std::get_if<std::uint64_t>(&open_.root)) {
    const mailboxes::Uploads uploads(&context_->mailboxes());
    ASSIGN_OR_CO_RETURN(const std::uint64_t size_bytes, co_await uploads.Find(*number));
    levels_.emplace_back(MessageReader::Source{.read = std::bind_front(&mailboxes::Uploads::Read, uploads, *number)},
                         &context_->turn(), size_bytes);
    co_return Outcome<>();
  }
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const view, co_await context_->View(account_));
  const std::optional<mailboxes::Email> email = view->Find(std::get<store::EmailId>(open_.root));
  if (!email.has_value()) co_return NoSuchBlob();
  levels_.push_back(email_.emplace(view, *email).NewReader(&context_->turn()));
  co_return Outcome<>();
}

async::Task<Result<>> BlobReader::OpenPart(std::uint32_t part_id) {
  async::TaskLock::Held turn = co_await context_->TakeTurnToScan();
  CO_RETURN_IF_ERROR(co_await memory_.Resize(memory_bytes() + MemoryOfScan(levels_.back().size_bytes())));
  ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await levels_.back().Structure());
  std::vector<LeafPart> leaves = LeafPartsOf(*root);
  if (part_id > leaves.size()) {
    CO_RETURN_IF_ERROR(co_await memory_.Resize(memory_bytes() + mail::MemoryOfUnpacking(*root)));
    ASSIGN_OR_CO_RETURN(const mail::MimePart* const unpacked, co_await levels_.back().UnpackedStructure());
    leaves = LeafPartsOf(*unpacked);
  }
  CO_RETURN_IF_ERROR(co_await memory_.Resize(memory_bytes()));
  turn.reset();
  const auto leaf = std::ranges::find(leaves, std::size_t{part_id}, &LeafPart::number);
  if (leaf == leaves.end()) co_return NoSuchBlob();
  // Shared by the copies of the function below.
  const auto bytes = std::make_shared<PartBytes>(&levels_.back(), *leaf->part);
  ASSIGN_OR_CO_RETURN(const std::uint64_t size_bytes, co_await bytes->Measure());
  levels_.emplace_back(MessageReader::Source{.read = std::bind_front(&PartBytes::Read, bytes)}, &context_->turn(),
                       size_bytes);
  open_.parts.push_back(part_id);
  co_return Result<>();
}

bool IsMissingBlob(const base::Error& error) {
  return error.code() == base::Errc::kNotFound;
}

bool IsMissingBlob(const Failure& failure) {
  return failure.cause().has_value() && IsMissingBlob(*failure.cause());
}

}  // namespace jmap
