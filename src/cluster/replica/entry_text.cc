#include "cluster/replica/entry_text.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/bytes.h"
#include "raft/wire.h"
#include "replog/body.h"

namespace cluster::replica {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint64_t kChangesMax = 64;

Error Damaged() {
  return Error(Errc::kCorrupt, "another node sent an entry that cannot be read");
}

enum class ExtentForm : std::uint8_t { kPlain, kPacked };

void PutDigest(const replog::ChunkDigest& digest, std::string& out) {
  out.append(digest.begin(), digest.end());
}

replog::ChunkDigest GetDigest(base::Decoder& in) {
  replog::ChunkDigest digest{};
  std::ranges::copy(in.Raw(digest.size()), digest.begin());
  return digest;
}

void PutSharedName(const std::optional<replog::SharedName>& name, std::string& out) {
  base::Encoder e(out);
  e.U8(name.has_value() ? 1 : 0);
  if (!name.has_value()) return;
  PutDigest(name->sha256, out);
  e.U32(name->queue.value());
  e.U64(name->body.value());
}

std::optional<replog::SharedName> GetSharedName(base::Decoder& in, std::uint64_t size_bytes) {
  if (in.U8() == 0) return std::nullopt;
  return replog::SharedName{.sha256 = GetDigest(in),
                            .size_bytes = size_bytes,
                            .queue = replog::PartitionId(in.U32()),
                            .body = replog::BodyId(in.U64())};
}

}  // namespace

void AppendBlock(std::string_view block, std::string& out) {
  base::Encoder(out).U32(static_cast<std::uint32_t>(block.size()));
  out += block;
}

std::string Encode(const EntryText& text) {
  constexpr std::size_t kUsualBytesBeforeMeta = 32;
  std::string out;
  out.reserve(kUsualBytesBeforeMeta + text.meta.size());
  base::Encoder e(out);
  e.U8(static_cast<std::uint8_t>(text.state));
  if (text.state == EntryText::State::kGone) return out;
  e.U8(text.type);
  e.U8(static_cast<std::uint8_t>(text.cls));
  e.U8(static_cast<std::uint8_t>(text.stream));
  e.U64(text.body.value());
  e.U64(text.mail_bytes);
  e.U32(text.mail_digest);
  e.Varint(text.parts.size());
  for (const EntryText::Part& part : text.parts) {
    e.U32(part.bytes);
    e.U32(part.checksum);
  }
  e.Text(text.meta);
  if (text.state == EntryText::State::kPacked) PutSharedName(text.shared, out);
  return out;
}

Result<EntryText> DecodeText(std::string_view in) {
  base::Decoder d(in);
  EntryText text;
  const std::uint8_t state = d.U8();
  if (!d.ok() || state > static_cast<std::uint8_t>(EntryText::State::kPacked)) return Damaged();
  text.state = static_cast<EntryText::State>(state);
  if (text.state == EntryText::State::kGone) return text;
  text.type = d.U8();
  text.cls = static_cast<mail::Class>(d.U8());
  const std::uint8_t stream = d.U8();
  if (stream >= mffs::kStreamCount || text.type == 0) return Damaged();
  text.stream = static_cast<mffs::Stream>(stream);
  text.body = replog::BodyId(d.U64());
  text.mail_bytes = d.U64();
  text.mail_digest = d.U32();
  const std::uint64_t parts = d.Varint();
  if (parts > TextLimits::kPartsMax) return Damaged();
  for (std::uint64_t i = 0; i < parts && d.ok(); ++i) text.parts.push_back({.bytes = d.U32(), .checksum = d.U32()});
  text.meta = d.Text();
  if (text.state == EntryText::State::kPacked) text.shared = GetSharedName(d, text.mail_bytes);
  if (!d.AtEnd() || (text.state == EntryText::State::kWithoutMail) != !text.parts.empty()) return Damaged();
  return text;
}

std::string Encode(const replog::PackedExtent& extent) {
  std::string out;
  out.reserve(extent.record_bytes() + 2 * sizeof(std::uint32_t));
  base::Encoder e(out);
  e.U8(static_cast<std::uint8_t>(ExtentForm::kPacked));
  e.U32(extent.bytes);
  e.U32(extent.checksum);
  e.U8(static_cast<std::uint8_t>(extent.chunks.size()));
  for (const replog::ChunkDigest& digest : extent.chunks) PutDigest(digest, out);
  out += extent.stored;
  return out;
}

std::string Encode(const replog::StoredExtent& extent) {
  if (const auto* const packed = std::get_if<replog::PackedExtent>(&extent)) return Encode(*packed);
  return static_cast<char>(ExtentForm::kPlain) + std::get<std::string>(extent);
}

Result<replog::StoredExtent> DecodeExtent(std::string_view in) {
  // Beside its literals a packed extent has a short table of pieces.
  constexpr std::size_t kStoredBytesMax = replog::kExtentBytesMax + (16u << 10);
  base::Decoder d(in);
  const auto form = static_cast<ExtentForm>(d.U8());
  if (form == ExtentForm::kPlain) {
    if (d.remaining() == 0 || d.remaining() > replog::kExtentBytesMax) return Damaged();
    return replog::StoredExtent(std::string(d.Rest()));
  }
  replog::PackedExtent packed{.stored = {}, .chunks = {}, .bytes = d.U32(), .checksum = d.U32()};
  const std::size_t chunks = d.U8();
  if (form != ExtentForm::kPacked || chunks > replog::Packing::kChunksMax) return Damaged();
  for (std::size_t i = 0; i < chunks; ++i) packed.chunks.push_back(GetDigest(d));
  if (!d.ok() || d.remaining() == 0 || d.remaining() > kStoredBytesMax) return Damaged();
  if (packed.bytes == 0 || packed.bytes > replog::kExtentBytesMax) return Damaged();
  packed.stored = d.Rest();
  return replog::StoredExtent(std::move(packed));
}

std::string Encode(const EntriesWanted& wanted) {
  std::string out;
  base::Encoder e(out);
  e.U32(wanted.group.value());
  e.U64(wanted.after.value());
  e.U64(wanted.upto.value());
  e.U64(wanted.part.snapshot);
  e.U64(wanted.part.piece);
  for (const replog::BodyId mail : wanted.part.mails) e.U64(mail.value());
  return out;
}

Result<EntriesWanted> DecodePartWanted(std::string_view in) {
  base::Decoder d(in);
  EntriesWanted wanted{.group = raft::GroupId(d.U32()), .after = raft::Index(d.U64()), .upto = raft::Index(d.U64())};
  StatePart part{.snapshot = d.U64(), .piece = d.U64()};
  while (d.ok() && d.remaining() > 0 && part.mails.size() < StatePart::kMailsMax) part.mails.emplace_back(d.U64());
  if (!d.AtEnd() || !std::ranges::is_sorted(part.mails)) {
    return Error(Errc::kCorrupt, "a request for a part of a snapshot cannot be read");
  }
  wanted.part = std::move(part);
  return wanted;
}

std::string Encode(const ChunkWanted& wanted) {
  std::string out;
  PutDigest(wanted.digest, out);
  return out;
}

std::string Encode(const ChunkLent& lent) {
  std::string out;
  PutDigest(lent.digest, out);
  base::Encoder(out).Text(lent.head);
  out += lent.body;
  return out;
}

Result<ChunkWanted> DecodeChunkWanted(std::string_view in) {
  base::Decoder d(in);
  const ChunkWanted wanted{.digest = GetDigest(d)};
  if (d.AtEnd()) return wanted;
  return Error(Errc::kCorrupt, "a request for a chunk cannot be read");
}

Result<ChunkLent> DecodeChunkLent(std::string_view in) {
  base::Decoder d(in);
  ChunkLent lent{.digest = GetDigest(d), .head = std::string(d.Text()), .body = std::string(d.Rest())};
  if (d.ok() && lent.head.size() <= mffs::kHeadBytesMax && lent.body.size() <= mffs::kBodyBytesMax) return lent;
  return Error(Errc::kCorrupt, "a chunk from another node cannot be read");
}

std::string Encode(const PieceWanted& wanted) {
  std::string out;
  base::Encoder e(out);
  e.U64(wanted.token);
  e.U32(wanted.piece.partition.value());
  e.U64(wanted.piece.body.value());
  e.U64(wanted.piece.offset);
  e.U32(wanted.piece.size_bytes);
  return out;
}

std::string Encode(const PieceLent& lent) {
  std::string out;
  base::Encoder e(out);
  e.U64(lent.token);
  e.Text(lent.bytes);
  return out;
}

base::Result<PieceWanted> DecodePieceWanted(std::string_view in) {
  base::Decoder d(in);
  const PieceWanted wanted{.token = d.U64(),
                           .piece = {.partition = replog::PartitionId(d.U32()),
                                     .body = replog::BodyId(d.U64()),
                                     .offset = d.U64(),
                                     .size_bytes = d.U32()}};
  if (d.AtEnd() && wanted.piece.size_bytes <= replog::BodyWriter::kPartBytes) return wanted;
  return base::Error(base::Errc::kCorrupt, "a request for a piece of a mail cannot be read");
}

base::Result<PieceLent> DecodePieceLent(std::string_view in) {
  base::Decoder d(in);
  PieceLent lent{.token = d.U64(), .bytes = std::string(d.Text())};
  if (d.AtEnd()) return lent;
  return base::Error(base::Errc::kCorrupt, "a piece of a mail cannot be read");
}

void Encode(const raft::Packet& packet, std::string& out) {
  base::Encoder(out).U32(packet.group.value());
  raft::Encode(packet.message, out);
}

Result<std::vector<raft::Packet>> DecodePackets(std::string_view in) {
  base::Decoder d(in);
  std::vector<raft::Packet> packets;
  while (d.remaining() > 0) {
    const raft::GroupId group(d.U32());
    ASSIGN_OR_RETURN(raft::Message message, raft::DecodeMessage(d));
    packets.push_back({group, std::move(message)});
  }
  if (!d.ok()) return Damaged();
  return packets;
}

std::string EncodeChanges(const raft::Entry& entry) {
  std::string meta;
  if (entry.kind == raft::Entry::Kind::kEmpty) return meta;
  base::Encoder e(meta);
  e.Varint(entry.changes.size());
  for (const raft::MemberChange& change : entry.changes) {
    e.U8(static_cast<std::uint8_t>(change.kind));
    e.U64(change.member.value());
  }
  return meta;
}

Result<raft::Entry> DecodeChanges(raft::Term term, std::string_view meta) {
  raft::Entry entry{.kind = raft::Entry::Kind::kEmpty, .term = term, .changes = {}};
  if (meta.empty()) return entry;
  entry.kind = raft::Entry::Kind::kMembers;
  base::Decoder d(meta);
  const std::uint64_t count = d.Varint();
  if (count > kChangesMax) return Damaged();
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::uint8_t kind = d.U8();
    if (kind > static_cast<std::uint8_t>(raft::MemberChange::Kind::kLearner)) return Damaged();
    entry.changes.push_back({static_cast<raft::MemberChange::Kind>(kind), raft::MemberId::FromValue(d.U64())});
  }
  if (!d.AtEnd()) return Damaged();
  return entry;
}

}  // namespace cluster::replica
