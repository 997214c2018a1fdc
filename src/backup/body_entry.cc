#include "backup/body_entry.h"

#include <algorithm>
#include <bit>

#include "base/crc32c.h"
#include "mail/header/header.h"
#include "mail/header/trace.h"
#include "replog/format.h"
#include "replog/packing/packed_extent.h"

namespace backup {
namespace {

// The low bits of an entry's first field. The others count its references.
constexpr std::uint64_t kEntryIsQueued = 1;
constexpr std::uint64_t kEntryCountsExtents = 2;
constexpr int kEntryFlagBits = 2;

// The byte behind an extent's size is 0 for a missing one, and otherwise one more than the number of its chunks.
void EncodeExtentEntry(const ExtentEntry& extent, std::string& text) {
  base::Encoder out(text);
  const bool is_usual = extent.blob && extent.chunks.empty();
  out.Varint(std::uint64_t{extent.bytes} << 1 | (is_usual ? 0 : 1));
  if (!is_usual) out.U8(extent.blob ? static_cast<std::uint8_t>(1 + extent.chunks.size()) : 0);
  if (!extent.blob) return;
  text += extent.blob->view();
  for (const BlobId& chunk : extent.chunks) text += chunk.view();
}

bool DecodeExtentEntry(base::Decoder& in, ExtentEntry* extent) {
  const std::uint64_t first = in.Varint();
  const std::size_t blobs = (first & 1) == 0 ? 1 : in.U8();
  if (first >> 1 > replog::kExtentBytesMax || blobs > 1 + replog::Packing::kChunksMax) return false;
  extent->bytes = static_cast<std::uint32_t>(first >> 1);
  extent->blob = blobs == 0 ? std::nullopt : std::optional(BlobId::Read(in));
  extent->chunks.clear();
  for (std::size_t i = 1; i < blobs; ++i) extent->chunks.push_back(BlobId::Read(in));
  return in.ok();
}

}  // namespace

HeaderHashes HeaderHashes::Of(std::string_view header) {
  return {.message_id = HashOf(mail::Unfold(mail::FindHeader(header, "Message-ID").value_or(""))),
          .trace_id = HashOf(mail::MailIdOf(header))};
}

std::uint16_t HeaderHashes::HashOf(std::string_view text) {
  return text.empty() ? 0 : static_cast<std::uint16_t>(1 + base::Crc32c(base::AsBytes(text)) % UINT16_MAX);
}

std::uint64_t BodyEntry::size_bytes() const {
  std::uint64_t bytes = 0;
  for (const ExtentEntry& extent : extents) bytes += extent.bytes;
  return bytes;
}

bool BodyEntry::is_complete() const {
  return std::ranges::all_of(extents, [](const ExtentEntry& extent) { return extent.blob.has_value(); });
}

replog::BodyRef BodyEntry::ToRef() const {
  replog::BodyRef body{.id = id, .size_bytes = size_bytes(), .extents = {}, .extent_bytes = {}};
  body.extents.resize(extents.size());
  for (const ExtentEntry& extent : extents) body.extent_bytes.push_back(extent.bytes);
  return body;
}

void BodyEntry::EncodeTo(std::string& text) const {
  base::Encoder out(text);
  const bool is_queued = fingerprint != 0 || id.value() != number;
  out.Varint(std::uint64_t{references} << kEntryFlagBits | (is_queued ? kEntryIsQueued : 0) |
             (extents.size() != 1 ? kEntryCountsExtents : 0));
  if (is_queued) {
    out.Varint(id.value());
    out.U64(fingerprint);
  }
  out.U16(hashes.message_id);
  out.U16(hashes.trace_id);
  if (extents.size() != 1) out.Varint(extents.size());
  for (const ExtentEntry& extent : extents) EncodeExtentEntry(extent, text);
}

base::Result<> BodyEntry::DecodeFrom(const Row& row) {
  base::Decoder key(row.key);
  number = std::byteswap(key.U64());
  base::Decoder in(row.value);
  const std::uint64_t first = in.Varint();
  references = static_cast<std::uint32_t>(first >> kEntryFlagBits);
  const bool is_queued = (first & kEntryIsQueued) != 0;
  id = replog::BodyId(is_queued ? in.Varint() : number);
  fingerprint = is_queued ? in.U64() : 0;
  hashes = {.message_id = in.U16(), .trace_id = in.U16()};
  const std::uint64_t count = (first & kEntryCountsExtents) != 0 ? in.Varint() : 1;
  bool is_valid = key.AtEnd() && count <= in.remaining();
  extents.resize(is_valid ? count : 0);
  for (ExtentEntry& extent : extents) is_valid = is_valid && DecodeExtentEntry(in, &extent);
  if (!is_valid || !in.AtEnd()) return base::Error(base::Errc::kCorrupt, "a row of a body table cannot be decoded");
  return {};
}

std::string KeyOfNumber(std::uint64_t number) {
  std::string key;
  base::Encoder(key).U64(std::byteswap(number));
  return key;
}

}  // namespace backup
